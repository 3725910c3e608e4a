// Bodies in SQL: statements that run one after the other. The last one gives the result.

#include <algorithm>
#include <functional>

#include "common/types/io.h"
#include "common/types/record.h"
#include "query/engine/routines/no_client.h"
#include "query/engine/routines/routine_body.h"
#include "query/engine/session_impl.h"
#include "query/session/access/schema_usage.h"
#include "query/session/statement_names.h"
#include "query/sql/definition/load.h"
#include "query/sql/parser/parser.h"

namespace helios::compute {

namespace {

using PreparedPtr = std::shared_ptr<PreparedStatement>;

bool GivesNothing(const RoutineShape& shape) { return shape.columns.empty(); }

Status WithoutPosition(Status status) {
  if (!status.ok()) status.mutable_info().position = 0;  // Of the body, not of what the user sent.
  return status;
}

class SqlBody : public RoutineBody {
 public:
  SqlBody(SessionImpl& session, RoutineShape shape) : session_(session), shape_(std::move(shape)) {}

  Status Parse() {
    const catalog::Routine& routine = shape_.routine();
    const std::string& text =
        routine.analyzed_body.empty() ? routine.body : routine.analyzed_body.text;
    HELIOS_TRY(std::vector<sql::ast::StatementPtr> loaded,
               sql::LoadBody(routine, session_.catalog().Current()));
    HELIOS_TRY(const sql::binder::Rules* const rules, sql::RulesOfBody(routine));
    for (sql::ast::StatementPtr& statement : loaded) {
      auto prepared = std::make_shared<PreparedStatement>();
      prepared->rules = rules;
      prepared->text = text;
      auto names = std::make_shared<sql::VariableNames>(
          sql::ArgumentNames(routine, shape_.arguments, *statement));
      // The standard's bodies were bound when they were made, before any call.
      names->is_stored = !routine.analyzed_body.empty() && !routine.binds_late;
      if (!names->is_stored) names->collation = shape_.collation;
      prepared->variables = std::move(names);
      for (const SqlType& type : shape_.arguments) prepared->declared_types.push_back(type.oid);
      prepared->statement = std::move(statement);
      statements_.push_back(std::move(prepared));
    }
    const bool is_any_row =
        shape_.columns.size() == 1 && shape_.columns[0].second.oid == type_oid::kRecord;
    for (const auto& [name, type] : shape_.columns) {
      if (is_any_row || statements_.empty()) break;
      statements_.back()->result_types.push_back(type);
    }
    return Status::Ok();
  }

  // Plans every statement as it will run.
  Status Check() {
    for (const PreparedPtr& prepared : statements_) {
      const bool is_last = prepared == statements_.back();
      if (is_last && !GivesNothing(shape_)) {
        HELIOS_TRY(PlanResult());
      } else if (IsPlannable(*prepared->statement)) {
        HELIOS_TRY(session_.runner().EnsurePlan(*prepared));
      }
      if (prepared->plan != nullptr) {
        HELIOS_TRY(CheckSchemas(session_.catalog(), prepared->plan->privileges));
      }
    }
    return GivesNothing(shape_) || !statements_.empty() ? Status::Ok() : NoResult();
  }

  Result<Value> Call(std::span<const Value> arguments) override {
    Value value = Value::Null(shape_.result);
    value.SetPhysical(PhysicalTypeOf(shape_.result.oid, &session_.catalog().Lookup()));
    bool has_row = false;
    HELIOS_TRY(Run(arguments, [&](const Chunk& rows) -> Result<bool> {
      has_row = true;
      value = GivesFields() ? MakeRecord(rows, 0) : Value::FromVector(rows.column(0), 0);
      value.SetType(shape_.result);
      return false;
    }));
    return value;
  }

  Status CallSet(std::span<const Value> arguments, KeptRows& kept) override {
    return Run(arguments, [&](const Chunk& rows) -> Result<bool> {
      if (!GivesFields()) {
        HELIOS_TRY(kept.rows().Append(rows));
        return true;
      }
      Vector records(shape_.columns[0].second, PhysicalType::kVarlen);
      for (size_t row = 0; row < rows.row_count(); ++row) {
        records.SetString(row, MakeRecord(rows, row).bytes());
      }
      Chunk chunk;
      chunk.AddColumn(std::move(records));
      chunk.SetRowCount(rows.row_count());
      HELIOS_TRY(kept.rows().Append(chunk));
      return true;
    });
  }

  Result<Value> Fire(const exec::TriggerCall&) override {
    return Error(ErrorCode::kInvalidFunctionDefinition)
        .Message("SQL functions cannot return type trigger");
  }

 private:
  // Takes rows of the result; false: no more are wanted.
  using Take = std::function<Result<bool>(const Chunk&)>;

  Status Run(std::span<const Value> arguments, const Take& take) {
    for (const PreparedPtr& prepared : statements_) {
      HELIOS_TRY(CheckAllowed(*prepared->statement));
      const bool is_result = prepared == statements_.back() && !GivesNothing(shape_);
      if (is_result) {
        Status planned = PlanResult();
        if (!planned.ok()) return Placed(std::move(planned), prepared);
      }
      const Status status = RunOne(prepared, arguments, is_result ? take : DropRows);
      if (!status.ok()) return Placed(status, prepared);
    }
    return Status::Ok();
  }

  static Result<bool> DropRows(const Chunk&) { return true; }

  Status RunOne(const PreparedPtr& prepared, std::span<const Value> arguments, const Take& take) {
    NoClient client("an SQL function");
    Portal portal;
    portal.prepared = prepared;
    portal.parameters.assign(arguments.begin(), arguments.end());
    HELIOS_TRY(session_.StartPortal(portal, client));
    while (portal.rows != nullptr) {
      Chunk rows;
      HELIOS_TRY(portal.rows->Next(&rows));
      if (rows.row_count() == 0) break;
      HELIOS_TRY(const bool more, take(rows));
      if (!more) break;
    }
    return Status::Ok();
  }

  // The error with the place where it happened.
  Status Placed(Status status, const PreparedPtr& prepared) const {
    const auto number = std::ranges::find(statements_, prepared) - statements_.begin() + 1;
    std::string& context = status.mutable_info().context;
    if (!context.empty()) context += "\n";
    context += fmt::format("SQL function \"{}\" statement {}", shape_.routine().name, number);
    return WithoutPosition(std::move(status));
  }

  static Status CheckAllowed(const sql::ast::Statement& statement) {
    if (statement.kind != sql::ast::StatementKind::kTransaction) return Status::Ok();
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("{} is not allowed in an SQL function", StatementName(statement));
  }

  Status NoResult() const {
    return Error(ErrorCode::kInvalidFunctionDefinition)
        .Message("return type mismatch in function declared to return {}",
                 FormatType(shape_.result, &session_.catalog().Lookup()))
        .Detail("Function's final statement must be SELECT or INSERT/UPDATE/DELETE RETURNING.");
  }

  // Plans the last statement, whose columns become the result.
  Status PlanResult() {
    PreparedStatement& last = *statements_.back();
    if (!IsPlannable(*last.statement)) return NoResult();
    HELIOS_TRY(session_.runner().EnsurePlan(last));
    if (!last.plan->returns_rows) return NoResult();
    // The output arguments of a procedure are columns, also where there is but one of a row type.
    const bool is_open_row =
        shape_.routine().is_procedure() && last.plan->output.size() != shape_.columns.size();
    if (!is_open_row) return Status::Ok();
    return Error(ErrorCode::kInvalidFunctionDefinition)
        .Message("return type mismatch in function declared to return record")
        .Detail("Final statement does not return one column for each output argument.");
  }

  // Whether the columns of the last statement, as it is planned now, are fields of one value.
  bool GivesFields() const {
    if (shape_.columns.size() > 1) return !shape_.routine().returns_set;
    if (shape_.routine().is_procedure()) return true;
    const std::vector<sql::plan::OutputColumn>& output = statements_.back()->plan->output;
    const Oid type = shape_.columns[0].second.oid;
    if (output.size() == 1 && output[0].type.oid == type) return false;
    return type == type_oid::kRecord || IsComposite(type);
  }

  bool IsComposite(Oid type) const {
    const TypeLookup::UserType* user = session_.catalog().Lookup().FindUserType(type);
    return user != nullptr && user->kind == TypeLookup::UserKind::kComposite;
  }

  Value MakeRecord(const Chunk& rows, size_t row) const {
    RecordBuilder record(static_cast<uint16_t>(rows.column_count()));
    for (const Vector& column : rows.columns()) record.AddFrom(column, row);
    if (shape_.result.oid == type_oid::kRecord) {
      std::vector<std::string> names;
      for (const sql::plan::OutputColumn& output : statements_.back()->plan->output) {
        names.push_back(output.name);
      }
      for (size_t i = 0; i < shape_.columns.size() && shape_.columns.size() > 1; ++i) {
        names[i] = shape_.columns[i].first;
      }
      record.AddNames(EncodeFieldNames(names));
    }
    return Value::Bytes(shape_.result, std::move(record).Finish());
  }

  SessionImpl& session_;
  const RoutineShape shape_;
  std::vector<PreparedPtr> statements_;
};

}  // namespace

Result<std::unique_ptr<RoutineBody>> MakeSqlBody(SessionImpl& session, RoutineShape shape) {
  auto body = std::make_unique<SqlBody>(session, std::move(shape));
  HELIOS_TRY(WithoutPosition(body->Parse()));
  return body;
}

Status CheckSqlBody(SessionImpl& session, const RoutineShape& shape) {
  SqlBody body(session, shape);
  HELIOS_TRY(body.Parse());
  return body.Check();
}

}  // namespace helios::compute
