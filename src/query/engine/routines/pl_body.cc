// Bodies in PL/pgSQL.

#include <algorithm>
#include <map>

#include "common/catalog/event_trigger.h"
#include "common/catalog/view_triggers.h"
#include "common/types/record.h"
#include "common/types/record_field.h"
#include "query/engine/routines/pl_host.h"
#include "query/engine/routines/pl_query.h"
#include "query/engine/routines/routine_body.h"
#include "query/engine/routines/routine_runner.h"
#include "query/engine/session_impl.h"
#include "query/engine/statements/handlers.h"
#include "query/pl/program.h"
#include "query/pl/routine.h"
#include "query/sql/dialect_registry.h"
#include "query/sql/plan/write_nodes.h"

namespace helios::compute {

namespace {

// Calls have the types below domains, but a parameter or a result must pass the conditions of the
// domain that the routine declares, also where its values are elements of an array.
SqlType DomainOr(const catalog::Snapshot& snapshot, SqlType declared, SqlType called) {
  using Kind = catalog::UserType::TypeKind;
  const catalog::UserType* const domain = snapshot.FindUserType(declared.oid);
  if (domain == nullptr || domain->type_kind != Kind::kDomain) return called;
  const catalog::UserType* const below = snapshot.FindUserType(called.oid);
  const bool is_row =
      below != nullptr && below->oid == called.oid && below->type_kind == Kind::kComposite;
  return is_row ? called : declared;
}

pl::NameConflict ConflictOf(SessionImpl& session) {
  const std::string& choice = session.state().settings().Raw("plpgsql.variable_conflict");
  if (choice == "use_column") return pl::NameConflict::kColumn;
  return choice == "use_variable" ? pl::NameConflict::kVariable : pl::NameConflict::kError;
}

pl::Signature SignatureOf(SessionImpl& session, const RoutineShape& shape) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = session.catalog().Current();
  const catalog::Routine& routine = shape.routine();
  pl::Signature signature;
  signature.conflict = ConflictOf(session);
  signature.kind = routine.is_procedure()                     ? pl::RoutineKind::kProcedure
                   : routine.result.oid == type_oid::kTrigger ? pl::RoutineKind::kTrigger
                                                              : pl::RoutineKind::kFunction;
  signature.name = routine.name;
  signature.description = session.catalog()
                              .Lookup()
                              .NameOf(type_oid::kRegprocedure, routine.oid)
                              .value_or(routine.name);
  size_t input = 0;
  size_t output = 0;
  for (const catalog::RoutineArgument& declared : routine.arguments) {
    pl::Argument argument;
    argument.name = declared.name;
    using Mode = catalog::RoutineArgument::Mode;
    argument.mode = declared.mode == Mode::kIn      ? pl::ArgumentMode::kIn
                    : declared.mode == Mode::kOut   ? pl::ArgumentMode::kOut
                    : declared.mode == Mode::kInOut ? pl::ArgumentMode::kInOut
                    : declared.mode == Mode::kTable ? pl::ArgumentMode::kTable
                                                    : pl::ArgumentMode::kVariadic;
    argument.type = declared.type;
    if (declared.is_output() && output < shape.columns.size()) {
      argument.type = shape.columns[output++].second;
    }
    if (declared.is_input()) argument.type = shape.arguments[input++];
    // The columns of a set must be of the types that the call expects.
    if (!routine.returns_set) argument.type = DomainOr(*snapshot, declared.type, argument.type);
    signature.arguments.push_back(std::move(argument));
  }
  signature.result =
      routine.returns_set ? shape.result : DomainOr(*snapshot, routine.result, shape.result);
  signature.returns_set = routine.returns_set;
  signature.collation = shape.collation;
  if (routine.result.oid == catalog::kEventTriggerType) {
    // What it is told are arguments that only RoutineRunner::FireEvent gives.
    signature.arguments = {{"tg_event", {type_oid::kText}}, {"tg_tag", {type_oid::kText}}};
    signature.result = {type_oid::kVoid};
  }
  return signature;
}

// Takes the rows of a set.
class Rows : public pl::RowSink {
 public:
  // `record`: the type of values that have a row's columns as fields; invalid: they stay columns.
  Rows(KeptRows& kept, SqlType record) : kept_(kept), record_(record) {}

  Status Add(const Chunk& rows) override {
    if (!record_.valid()) return kept_.rows().Append(rows);
    Vector records(record_, PhysicalType::kVarlen, rows.row_count());
    for (size_t row = 0; row < rows.row_count(); ++row) {
      RecordBuilder record(static_cast<uint16_t>(rows.column_count()));
      for (const Vector& column : rows.columns()) record.AddFrom(column, row);
      records.SetString(row, std::move(record).Finish());
    }
    Chunk chunk;
    chunk.AddColumn(std::move(records));
    chunk.SetRowCount(rows.row_count());
    return kept_.rows().Append(chunk);
  }

 private:
  KeptRows& kept_;
  const SqlType record_;
};

class PlBody : public RoutineBody {
 public:
  PlBody(SessionImpl& session, RoutineShape shape, std::shared_ptr<const pl::Program> program)
      : session_(session), shape_(std::move(shape)), program_(std::move(program)) {}

  Result<Value> Call(std::span<const Value> arguments) override {
    pl::Call call;
    call.arguments = arguments;
    return Run(call);
  }

  Status CallSet(std::span<const Value> arguments, KeptRows& kept) override {
    const SqlType type = shape_.columns[0].second;
    const catalog::UserType* user = session_.catalog().Current()->FindUserType(type.oid);
    const bool is_composite =
        type.oid == type_oid::kRecord ||
        (user != nullptr && user->type_kind == catalog::UserType::TypeKind::kComposite &&
         user->array_oid != type.oid);
    const bool is_record = shape_.columns.size() == 1 && is_composite;
    Rows rows(kept, is_record ? type : SqlType{});
    pl::Call call;
    call.arguments = arguments;
    call.rows = &rows;
    if (shape_.routine().result.oid == type_oid::kRecord && !is_record) {
      auto expected = std::make_shared<pl::RowShape>();
      for (const auto& [name, column] : shape_.columns) {
        expected->names.push_back(name);
        expected->types.push_back(column);
      }
      call.result_shape = std::move(expected);
    }
    return Run(call).status();
  }

  Result<Value> Fire(const exec::TriggerCall& fired) override {
    const std::shared_ptr<const KnownEvent> known = EventOf(fired);
    pl::Call call;
    call.event = &known->event;
    call.new_row = fired.new_row;
    call.old_row = fired.old_row;
    HELIOS_TRY(Value answer, Run(call));
    return CheckDomains(*known, fired, std::move(answer));
  }

 private:
  // What a trigger is told for all rows of a statement.
  struct KnownEvent {
    // Of the statement's table: held, so that no other one can have its address.
    std::shared_ptr<const hidb::TableLayout> layout;
    Oid trigger = kInvalidOid;
    uint8_t bits = 0;
    pl::TriggerEvent event;
    std::vector<std::pair<size_t, SqlType>> domains;  // Of columns, by position.
  };

  // Rows have the types below the domains of their columns.
  Result<Value> CheckDomains(const KnownEvent& known, const exec::TriggerCall& fired,
                             Value answer) {
    const bool is_changed =
        !answer.is_null() && !fired.new_row.is_null() && answer.bytes() != fired.new_row.bytes();
    if (known.domains.empty() || !is_changed) return answer;
    const std::vector<hidb::ColumnLayout>& columns = fired.table.layout->columns;
    // The writer of the rows says so.
    if (RecordReader(answer.bytes()).field_count() != columns.size()) return answer;
    for (const auto& [position, domain] : known.domains) {
      const hidb::ColumnLayout& column = columns[position];
      Value value = RecordField(answer.bytes(), position, column.type, column.physical);
      HELIOS_TRY(session_.routines().pl_host().Cast(domain, &value));
    }
    return answer;
  }

  std::shared_ptr<const KnownEvent> EventOf(const exec::TriggerCall& fired) {
    using catalog::Trigger;
    const Trigger& trigger = fired.trigger;
    if (event_ != nullptr && event_->layout == fired.table.layout &&
        event_->trigger == trigger.oid && event_->bits == fired.event) {
      return event_;
    }
    auto known = std::make_shared<KnownEvent>();
    known->layout = fired.table.layout;
    known->trigger = trigger.oid;
    known->bits = fired.event;
    pl::TriggerEvent& event = known->event;
    event.name = trigger.name;
    event.when = trigger.Is(catalog::kInsteadOf) ? "INSTEAD OF"
                 : trigger.Is(Trigger::kBefore)  ? "BEFORE"
                                                 : "AFTER";
    event.level = trigger.Is(Trigger::kEachRow) ? "ROW" : "STATEMENT";
    event.operation = fired.event == Trigger::kInsert     ? "INSERT"
                      : fired.event == Trigger::kDelete   ? "DELETE"
                      : fired.event == Trigger::kTruncate ? "TRUNCATE"
                                                          : "UPDATE";
    event.table = fired.table.table;
    event.table_name = fired.table.table_name;
    event.table_schema = fired.table.schema_name;
    event.arguments = trigger.arguments;
    event.shape = RowShapeOf(fired.table);
    known->domains = DomainsOf(fired.table);
    event_ = known;
    return known;
  }

  std::vector<std::pair<size_t, SqlType>> DomainsOf(const sql::plan::WriteTarget& target) {
    std::vector<std::pair<size_t, SqlType>> domains;
    const std::shared_ptr<const catalog::Snapshot> snapshot = session_.catalog().Current();
    const catalog::Table* table = snapshot->FindTable(target.table);
    for (size_t i = 0; table != nullptr && i < target.layout->columns.size(); ++i) {
      const hidb::ColumnLayout& layout = target.layout->columns[i];
      const catalog::Column* column = table->FindColumn(static_cast<int16_t>(layout.id));
      if (column != nullptr && column->type.oid != layout.type.oid) {
        domains.emplace_back(i, column->type);
      }
    }
    return domains;
  }

  // What the columns have beside their types.
  void AddDeclarations(const sql::plan::WriteTarget& target, pl::RowShape* shape) {
    const std::shared_ptr<const catalog::Snapshot> snapshot = session_.catalog().Current();
    const catalog::Table* table = snapshot->FindTable(target.table);
    const size_t count = target.layout->columns.size();
    for (size_t i = 0; table != nullptr && i < count; ++i) {
      const auto id = static_cast<int16_t>(target.layout->columns[i].id);
      const catalog::Column* column = table->FindColumn(id);
      if (column != nullptr && column->collation != kInvalidOid) {
        shape->collations.resize(count);
        shape->collations[i] = column->collation;
      }
      if (column != nullptr && !column->declared_type.empty()) {
        shape->declared_types.resize(count);
        shape->declared_types[i] = column->declared_type;
      }
    }
  }

  // The same object as long as the table is the same, so that what was prepared for it stays good.
  pl::RowShapePtr RowShapeOf(const sql::plan::WriteTarget& table) {
    pl::RowShape shape;
    shape.names = table.column_names;
    for (const hidb::ColumnLayout& column : table.layout->columns) {
      shape.types.push_back(column.type);
    }
    // In SQL/PSM a field reads and takes values as its column does.
    if (sql::IsPsmLanguage(shape_.routine().language)) {
      for (const auto& [position, domain] : DomainsOf(table)) shape.types[position] = domain;
    }
    AddDeclarations(table, &shape);
    pl::RowShapePtr& known = row_shapes_[table.table];
    if (known == nullptr || *known != shape)
      known = std::make_shared<pl::RowShape>(std::move(shape));
    return known;
  }

  Result<Value> Run(const pl::Call& call) {
    // A call that is under way keeps its routine when a type changes below it.
    const std::shared_ptr<pl::Routine> routine = CurrentRoutine();
    PlHost& host = session_.routines().pl_host();
    PlHost::UsedObjects* const outer = host.NoteUsedObjects(&used_);
    Result<Value> result = routine->Run(call);
    host.NoteUsedObjects(outer);
    return result;
  }

  // Made anew when the declared types have changed.
  std::shared_ptr<pl::Routine> CurrentRoutine() {
    const std::shared_ptr<const catalog::Snapshot> snapshot = session_.catalog().Current();
    const bool is_current = std::ranges::all_of(
        used_, [&snapshot](const auto& one) { return snapshot->Find(one.first) == one.second; });
    if (routine_ == nullptr || !is_current) {
      used_.clear();
      routine_ = std::make_shared<pl::Routine>(program_, session_.routines().pl_host());
    }
    return routine_;
  }

  SessionImpl& session_;
  const RoutineShape shape_;
  const std::shared_ptr<const pl::Program> program_;
  std::shared_ptr<pl::Routine> routine_;  // Shared with its calls.
  PlHost::UsedObjects used_;
  std::map<Oid, pl::RowShapePtr> row_shapes_;  // By table; shared with running calls.
  // The last one. Shared with its calls: a trigger may fire others of the same function.
  std::shared_ptr<const KnownEvent> event_;
};

}  // namespace

Result<std::unique_ptr<RoutineBody>> MakePlBody(SessionImpl& session, RoutineShape shape) {
  const sql::DialectParts* const parts = sql::DialectOfRoutine(shape.routine());
  if (parts != nullptr) HELIOS_TRY(parts->CheckBuilt());
  std::shared_ptr<const pl::Program> program;
  sql::Modes modes;
  if (parts != nullptr && parts->read_program != nullptr) {
    HELIOS_TRY(const sql::psm::Program written, parts->read_program(shape.routine()));
    HELIOS_TRY(program, pl::FromPsm(written, SignatureOf(session, shape)));
    modes = written.modes;
  } else {
    HELIOS_TRY(program, pl::Parse(shape.routine().body, SignatureOf(session, shape)));
  }
  auto body = std::make_unique<PlBody>(session, std::move(shape), std::move(program));
  if (parts != nullptr) body->dialect = &parts->routine_parser();
  body->modes = modes;
  return body;
}

namespace {

// Triggers of tables have TG_ARGV, and event triggers are told nothing of the user's.
Status CheckArguments(const catalog::Routine& routine) {
  const bool is_event = routine.result.oid == catalog::kEventTriggerType;
  if (routine.arguments.empty() || (!is_event && routine.result.oid != type_oid::kTrigger)) {
    return Status::Ok();
  }
  Error error(ErrorCode::kInvalidFunctionDefinition);
  if (is_event) {
    return std::move(error).Message("event trigger functions cannot have declared arguments");
  }
  return std::move(error)
      .Message("trigger functions cannot have declared arguments")
      .Hint("The arguments of the trigger can be accessed through TG_NARGS and TG_ARGV instead.");
}

}  // namespace

Status CheckPlBody(SessionImpl& session, const RoutineShape& shape) {
  HELIOS_TRY(CheckArguments(shape.routine()));
  if (sql::IsPsmLanguage(shape.routine().language)) {
    return MakePlBody(session, shape).status();
  }
  HELIOS_TRY(std::shared_ptr<const pl::Program> program,
             pl::Parse(shape.routine().body, SignatureOf(session, shape)));
  for (const pl::QueryText& query : program->queries()) HELIOS_TRY(PlQuery::CheckSyntax(query));
  return pl::Routine(std::move(program), session.routines().pl_host()).Prepare();
}

Status RunPlBlock(SessionImpl& session, std::string_view code) {
  pl::Signature signature;
  signature.conflict = ConflictOf(session);
  signature.kind = pl::RoutineKind::kBlock;
  HELIOS_TRY(std::shared_ptr<const pl::Program> program, pl::Parse(code, signature));
  pl::Routine routine(std::move(program), session.routines().pl_host());
  return routine.Run({}).status();
}

}  // namespace helios::compute
