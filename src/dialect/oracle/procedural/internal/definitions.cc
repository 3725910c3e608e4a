// CREATE, ALTER and DROP of procedures, functions and triggers. Oracle has one routine for each
// name, and names a trigger without its table. So the catalog is asked what there is.
#include <fmt/format.h>

#include <utility>

#include "common/types/text.h"
#include "dialect/oracle/errors/errors.h"
#include "dialect/oracle/procedural/internal/runner.h"
#include "query/sql/deparse/deparse.h"
#include "query/sql/lexer/lexer.h"

namespace helios::oracle {
namespace {

using Action = plsql::Definition::Action;
using Object = plsql::Definition::Object;

// Of the routines with the name $2 in the schema $1, or else in the current one: what DROP calls
// it, whether it is a procedure, and the table of its trigger.
constexpr char kExistingQuery[] =
    "SELECT p.oid::regprocedure::text, p.prokind = 'p',"
    " (SELECT min(t.tgrelid::regclass::text) FROM pg_trigger t WHERE t.tgfoid = p.oid)"
    " FROM pg_proc p JOIN pg_namespace n ON n.oid = p.pronamespace"
    " WHERE p.proname = $2::name AND n.nspname = COALESCE(NULLIF($1, ''), current_schema())";

class Definer {
 public:
  Definer(EngineSession& engine_session, const plsql::Definition& definition, std::string_view text)
      : engine_session_(engine_session),
        definition_(definition),
        text_(text),
        is_trigger_(definition.object == Object::kTrigger),
        routine_name_(definition.name.name +
                      std::string(is_trigger_ ? plsql::kTriggerSuffix : "")) {}

  Status Run() {
    if (TruncateName(routine_name_).size() != routine_name_.size()) {
      return sql::dialect::oracle::Numbered(972, "identifier is too long");
    }
    HELIOS_TRY(existing_, FindExisting());
    if (definition_.action == Action::kCreate || definition_.action == Action::kReplace) {
      return is_trigger_ ? CreateTrigger() : CreateRoutine();
    }
    if (!IsThere()) {
      if (definition_.may_be_missing) return Status::Ok();
      return is_trigger_ ? Complain(4080, "trigger '{}' does not exist")
                         : Complain(4043, "object {} does not exist");
    }
    if (definition_.action == Action::kDrop) return DropExisting();
    // A routine is read when it is called, so there is nothing to compile.
    if (definition_.action == Action::kCompile) return Status::Ok();
    return Switch(existing_[0][2].bytes(), definition_.action == Action::kEnable);
  }

 private:
  Result<std::vector<Row>> FindExisting() {
    return engine_session_.Query(kExistingQuery, {definition_.name.schema, routine_name_});
  }

  // The function of a trigger stays behind when its table is dropped.
  bool IsThere() const {
    if (existing_.empty()) return false;
    if (is_trigger_) return !existing_[0][2].is_null();
    return (existing_[0][1].As<uint8_t>() != 0) == (definition_.object == Object::kProcedure);
  }

  Status Complain(int32_t number, fmt::format_string<std::string> text) const {
    return sql::dialect::oracle::Numbered(
        number, fmt::format(text, sql::dialect::SwapCase(definition_.name.name)));
  }

  std::string QuotedRoutine() const {
    const std::string& schema = definition_.name.schema;
    return (schema.empty() ? "" : QuoteIdentifier(schema) + ".") + QuoteIdentifier(routine_name_);
  }

  Status DropExisting() {
    for (const Row& routine : existing_) {
      HELIOS_TRY(engine_session_.RunScript(
          fmt::format("DROP ROUTINE {}{}", routine[0].bytes(), is_trigger_ ? " CASCADE" : ""),
          text_));
    }
    return Status::Ok();
  }

  Status Switch(std::string_view table, bool enables) {
    return engine_session_.RunScript(
        fmt::format("ALTER TABLE {} {} TRIGGER {}", table, enables ? "ENABLE" : "DISABLE",
                    QuoteIdentifier(definition_.name.name)),
        text_);
  }

  Status CreateRoutine() {
    if (!existing_.empty() && (definition_.action == Action::kCreate || !IsThere())) {
      return sql::dialect::oracle::Numbered(955, "name is already used by an existing object");
    }
    const std::string script =
        fmt::format("CREATE OR REPLACE {} {}{}",
                    definition_.object == Object::kProcedure ? "PROCEDURE" : "FUNCTION",
                    QuotedRoutine(), definition_.routine);
    return engine_session_.RunScript(script, text_);
  }

  Status CreateTrigger() {
    if (IsThere() && definition_.action == Action::kCreate) {
      return Complain(4081, "trigger '{}' already exists");
    }
    HELIOS_TRY(DropExisting());
    HELIOS_TRY(engine_session_.RunScript(
        fmt::format("CREATE FUNCTION {0}{1}; CREATE TRIGGER {2} {3} EXECUTE FUNCTION {0}()",
                    QuotedRoutine(), definition_.routine, QuoteIdentifier(definition_.name.name),
                    definition_.trigger),
        text_));
    if (!definition_.is_disabled) return Status::Ok();
    HELIOS_TRY(existing_, FindExisting());
    return IsThere() ? Switch(existing_[0][2].bytes(), /*enables=*/false) : Status::Ok();
  }

  EngineSession& engine_session_;
  const plsql::Definition& definition_;
  const std::string_view text_;
  const bool is_trigger_;
  const std::string routine_name_;
  std::vector<Row> existing_;
};

}  // namespace

Status RunDefinition(EngineSession& engine_session, const plsql::Definition& definition,
                     std::string_view text) {
  Status status =
      engine_session.Define([&] { return Definer(engine_session, definition, text).Run(); });
  // It would be one in the text that was written for the engine.
  if (!status.ok()) status.mutable_info().position = 0;
  return status;
}

}  // namespace helios::oracle
