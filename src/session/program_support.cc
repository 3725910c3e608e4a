#include "session/program_support.h"

#include <memory>
#include <utility>

#include "session/access/schema_usage.h"
#include "session/session_parts.h"
#include "session/watching/audit_events.h"

namespace helios::compute {

Result<PreparedPtr> PrepareInProgram(Session& session, sql::ast::StatementPtr statement,
                                     std::string text, std::span<const Oid> parameter_types,
                                     ProgramNames names) {
  auto& parts = dynamic_cast<SessionParts&>(session);
  // An empty query sees to the transaction and its catalog, and counts the statement's memory.
  HELIOS_TRY(PreparedPtr handle,
             session.Prepare(std::make_unique<sql::ast::SelectStatement>(), std::move(text), {}));
  auto& prepared = static_cast<PreparedStatement&>(*handle);
  prepared.plan = nullptr;
  prepared.statement = std::move(statement);
  prepared.variables = std::make_shared<const sql::VariableNames>(std::move(names.variables));
  prepared.result_types = std::move(names.result_types);
  prepared.declared_types.assign(parameter_types.begin(), parameter_types.end());
  prepared.description.parameter_types = prepared.declared_types;
  Status status = parts.runner().EnsurePlan(prepared, /*may_change_result=*/true);
  if (status.ok()) status = CheckSchemas(parts.catalog(), prepared.plan->privileges);
  if (status.ok()) return handle;
  AuditError(parts.state(), status, prepared.text);
  session.LogError(status, prepared.text);
  session.AbortStatement();
  return status;
}

bool HasWritten(Session& session) {
  SessionState& state = dynamic_cast<SessionParts&>(session).state();
  return state.has_txn() && state.txn().MayHoldUpOthers();
}

}  // namespace helios::compute
