#include "dialect/oracle/procedural/internal/runner.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/base/bounded_result.h"
#include "common/base/stack.h"
#include "dialect/oracle/errors/errors.h"
#include "dialect/oracle/procedural/internal/frame.h"
#include "query/session/program_support.h"
#include "query/sql/lexer/lexer.h"

namespace helios::oracle {
namespace {

using RequestKind = plsql::Request::Kind;
using sql::dialect::SwapCase;
using sql::dialect::oracle::Numbered;

constexpr size_t kCachedCountMax = 64;
constexpr int kNestingMax = 200;

}  // namespace

ReadStatement::ReadStatement(std::string text, plsql::Request request)
    : text_(std::move(text)),
      request_kind_(request.kind),
      definition_(std::move(request.definition)),
      unit_(std::move(request.program)) {
  const plsql::Program& program = unit_.program;
  const size_t returning_count = program.body.targets.size();
  for (size_t i = 0; i < program.binds.size(); ++i) {
    placeholders_.push_back({SwapCase(program.variables[program.binds[i]].name),
                             i + returning_count >= program.binds.size()});
  }
}

StatementKind ReadStatement::kind() const {
  if (request_kind_ == RequestKind::kBlock) return StatementKind::kBlock;
  if (request_kind_ == RequestKind::kDefinition) return StatementKind::kOther;
  switch (unit_.program.sqls[unit_.program.body.value].kind) {
    case plsql::SqlKind::kQuery:
      return StatementKind::kQuery;
    case plsql::SqlKind::kInsert:
      return StatementKind::kInsert;
    case plsql::SqlKind::kUpdate:
      return StatementKind::kUpdate;
    case plsql::SqlKind::kDelete:
      return StatementKind::kDelete;
    case plsql::SqlKind::kMerge:
      return StatementKind::kMerge;
    default:
      return StatementKind::kOther;
  }
}

Result<Value> FitToBind(EngineSession& engine_session, Value value, const Bind& bind) {
  HELIOS_TRY(value, engine_session.Convert(std::move(value), bind.value.type()));
  const bool has_length = IsText(value.type().oid) || value.type().oid == type_oid::kBytea;
  if (has_length && !value.is_null() && bind.bytes_max > 0 &&
      value.bytes().size() > bind.bytes_max) {
    return ValueError("character string buffer too small");
  }
  return value;
}

Result<std::unique_ptr<ReadStatement>> Runner::Read(std::string_view text) {
  HELIOS_TRY(plsql::Request request, ComputeBounded({}, [&] { return plsql::ReadRequest(text); }));
  return std::make_unique<ReadStatement>(std::string(text), std::move(request));
}

Result<std::vector<Column>> Runner::Describe(ReadStatement& statement) {
  if (statement.kind() >= StatementKind::kBlock) return std::vector<Column>();
  Unit& unit = statement.unit();
  const plsql::SqlId id = unit.program.body.value;
  const plsql::Sql& sql = unit.program.sqls[id];
  HELIOS_TRY(
      const std::vector<compute::FieldDescription> fields,
      engine_session_.Describe({sql, unit.plans[id], Row(sql.inputs.size(), TextOrNull(""))}));
  if (statement.kind() != StatementKind::kQuery) return std::vector<Column>();
  return ColumnsOf(engine_session_.transaction().session(), fields);
}

Result<Outcome> Runner::ExecuteSql(Unit& unit, std::span<Bind> binds) {
  const plsql::SqlId id = unit.program.body.value;
  Call call{unit.program.sqls[id], unit.plans[id]};
  const std::span<Bind> outputs = binds.subspan(call.sql.inputs.size());
  for (const Bind& bind : binds.first(call.sql.inputs.size())) {
    if (bind.is_cursor) return Numbered(932, "inconsistent datatypes: SQL takes no REF CURSOR");
    call.values.push_back(bind.value);
  }
  if (call.sql.kind == plsql::SqlKind::kQuery) {
    HELIOS_TRY(std::shared_ptr<Rows> rows, engine_session_.Open(std::move(call)));
    return Outcome{.cursor = std::move(rows)};
  }
  if (call.sql.kind >= plsql::SqlKind::kOfSession) found_.clear();
  std::vector<Row> returned;
  Outcome outcome;
  const auto change = [&]() -> Status {
    HELIOS_TRY(outcome.row_count, engine_session_.Change(std::move(call), &returned));
    for (Row& row : returned) {
      HELIOS_TRY(CheckValueCount(row.size(), outputs.size()));
      for (size_t i = 0; i < row.size(); ++i) {
        HELIOS_TRY(Value value, FitToBind(engine_session_, std::move(row[i]), outputs[i]));
        outputs[i].returned.push_back(std::move(value));
      }
    }
    return Status::Ok();
  };
  // A value that does not fit its bind undoes the write.
  HELIOS_TRY(outputs.empty() ? change() : engine_session_.transaction().Atomically(change));
  return outcome;
}

Status Runner::ExecuteBlock(ReadStatement& statement, std::span<Bind> binds) {
  return engine_session_.transaction().Atomically([&] {
    Frame frame(*this, statement.unit(), statement.text());
    if (run_.has_value()) return frame.RunAnonymous(binds);
    run_.emplace(engine_session_.transaction().session(), statement.text());
    Status status = frame.RunAnonymous(binds);
    run_.reset();
    return status;
  });
}

Result<Outcome> Runner::Execute(ReadStatement& statement, std::span<Bind> binds) {
  if (depth_ == 0) found_.clear();
  if (binds.size() != statement.placeholders().size()) {
    return binds.size() < statement.placeholders().size()
               ? Numbered(1008, "not all variables bound")
               : Numbered(1006, "bind variable does not exist");
  }
  for (Bind& bind : binds) {
    const Oid type = bind.value.type().oid;
    const bool has_length = IsText(type) || type == type_oid::kBytea;
    if (type == kInvalidOid) bind.value = TextOrNull("");
    if (has_length && !bind.value.is_null() && bind.value.bytes().empty()) {
      bind.value = Value::Null(bind.value.type());
    }
    bind.is_output = false;
    bind.returned.clear();
  }
  switch (statement.request_kind()) {
    case RequestKind::kSql:
      return ExecuteSql(statement.unit(), binds);
    case RequestKind::kBlock:
      HELIOS_TRY(ExecuteBlock(statement, binds));
      return Outcome{.row_count = 1};
    case RequestKind::kDefinition:
      found_.clear();
      HELIOS_TRY(RunDefinition(engine_session_, statement.definition(), statement.text()));
  }
  return Outcome();
}

Status Runner::CheckInterrupts() {
  HELIOS_TRY(run_->CheckCanceled());
  HELIOS_TRY(run_->Hold(static_cast<size_t>(held_bytes_)));
  if (!is_interrupted_ || !is_interrupted_()) return Status::Ok();
  return Error(ErrorCode::kQueryCanceled).Message("canceling statement due to user request");
}

Result<std::optional<Routine>> Runner::FindRoutine(const ast::NameList& names) {
  if (names.empty() || names.size() > 2) return std::optional<Routine>();
  ast::NameList key = names;
  key.push_back(engine_session_.transaction().session().GetSetting("search_path"));
  if (const auto known = found_.find(key); known != found_.end()) return known->second;
  HELIOS_TRY(const std::optional<compute::RoutineSource> source,
             compute::FindRoutineSource(engine_session_.transaction().session(),
                                        names.size() == 2 ? names[0] : "", names.back()));
  if (!source.has_value()) return found_[key];
  const auto& [schema, body, is_in_current_schema] = *source;
  const std::string name = SwapCase(schema) + "." + SwapCase(names.back());
  if (routines_.size() == kCachedCountMax) routines_.clear();
  std::shared_ptr<Unit>& unit = routines_[name + '\0' + body];
  if (unit == nullptr) {
    HELIOS_TRY(std::optional<plsql::Program> program, plsql::ReadStoredRoutine(body));
    if (program.has_value()) {
      unit = std::make_shared<Unit>(std::move(*program));
      unit->name = name;
    }
  }
  return found_[key] = Routine{unit, is_in_current_schema ? "" : schema};
}

Result<std::shared_ptr<ReadStatement>> Runner::ReadDynamic(const std::string& text) {
  constexpr size_t kCachedBytesMax = 16 << 10;
  if (const auto known = dynamic_.find(text); known != dynamic_.end()) return known->second;
  HELIOS_TRY(std::shared_ptr<ReadStatement> statement, Read(text));
  if (dynamic_.size() == kCachedCountMax) dynamic_.clear();
  if (text.size() <= kCachedBytesMax) dynamic_[text] = statement;
  return statement;
}

Status Runner::Nest(const std::function<Status()>& run) {
  if (depth_ == kNestingMax || StackIsLow()) {
    return Numbered(
        36, fmt::format("maximum number of recursive SQL levels ({}) exceeded", kNestingMax));
  }
  ++depth_;
  Status status = run();
  --depth_;
  return status;
}

}  // namespace helios::oracle
