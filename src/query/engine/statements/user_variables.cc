// Statements that take values from the variables of a session, or leave them there.
#include "query/session/user_variables.h"

#include "common/base/error_reasons.h"
#include "query/engine/session_impl.h"
#include "query/engine/statements/cursor.h"
#include "query/engine/statements/handlers.h"
#include "query/session/queries/portal_rows.h"
#include "query/sql/ast/util.h"
#include "query/sql/dialect_registry.h"

namespace helios::compute {

Status RunPerform(QueryRunner& runner, const ast::PerformStatement& statement, const Portal& portal,
                  UtilityResult* result) {
  const PreparedStatement& prepared = *portal.prepared;
  const std::vector<Oid>& types =
      prepared.declared_types.empty() || !prepared.description.parameter_types.empty()
          ? prepared.description.parameter_types
          : prepared.declared_types;
  HELIOS_TRY(const QueryRunner::PlanPtr plan, runner.PlanLocked(*statement.query, types));
  HELIOS_TRY(runner.CheckReadOnly(*statement.query, *plan));
  if (statement.into.empty()) return runner.Measure(plan, portal.parameters).status();

  for (const std::string& name : statement.into) {
    if (name.starts_with('@')) continue;
    return Error(ErrorCode::kUndefinedObject).Message("Undeclared variable: {}", name);
  }
  if (plan->output.size() != statement.into.size()) return sql::psm::WrongColumnCount();
  Portal query;
  HELIOS_TRY(query.rows, runner.Start(plan, portal.parameters));
  SessionState& state = runner.state();
  std::vector<Value> row;
  HELIOS_TRY(const uint64_t count, PumpRows(runner, query, 2, [&row](const Chunk& rows) {
               if (!row.empty()) return Status::Ok();
               for (const Vector& column : rows.columns()) {
                 row.push_back(Value::FromVector(column, 0));
               }
               return Status::Ok();
             }));
  for (size_t i = 0; i < statement.into.size() && count > 0; ++i) {
    HELIOS_TRY(state.user_variables().Set(statement.into[i].substr(1), std::move(row[i]),
                                          state.settings().text_format()));
  }
  if (count > 1) return sql::psm::MoreThanOneRow();
  if (count == 0) {
    state.SendNotice({.severity = Notice::Severity::kWarning,
                      .sqlstate = "02000",
                      .info = {.message = sql::psm::kNoData, .reason = ErrorReason::kNoRowFound}});
  }
  result->facts.affected_rows = count;
  return Status::Ok();
}

Status BindUserVariables(SessionImpl& session, const ast::ExecuteStatement& statement,
                         Portal* portal) {
  const PreparedStatement& prepared = *portal->prepared;
  if (statement.args.size() != prepared.description.parameter_types.size()) {
    return Error(ErrorCode::kInvalidBindArgument).Message("Incorrect arguments to EXECUTE");
  }
  std::vector<Oid> types;
  types.reserve(statement.args.size());
  for (const ast::ExprPtr& argument : statement.args) {
    const std::string* const name = sql::UserVariableOf(*argument);
    HELIOS_CHECK(name != nullptr);
    portal->parameters.push_back(session.state().user_variables().Get(*name));
    types.push_back(portal->parameters.back().type().oid);
  }
  HELIOS_TRY(portal->prepared,
             session.MakePrepared(prepared.text, ast::Clone(*prepared.statement), types));
  return Status::Ok();
}

}  // namespace helios::compute
