// What a replication connection sends: a command of its own, or SQL.

#include <optional>

#include "query/engine/replication_commands.h"
#include "query/engine/session_impl.h"
#include "query/session/monitoring/audit_events.h"

namespace helios::compute {

Status SessionImpl::ExecuteReplication(std::string_view text, ResultSink& sink,
                                       ReplicationClient& client) {
  if (replication_ == nullptr) return ExecuteSimple(text, sink);
  replication_->EndExport();
  const Result<std::optional<publisher::Command>> command = publisher::ParseCommand(text);
  if (command.ok() && !command->has_value()) return ExecuteSimple(text, sink);
  BeginActivity(text, &sink);
  Status status = command.status();
  if (status.ok())
    status = state_.cancellation().Explain(replication_->Run(**command, sink, client));
  if (!status.ok()) {
    block_.FailStatement(status);
    LogError(status, text);
    AuditError(state_, status, text);
  }
  state_.EndStatement(block_.status());
  return status;
}

}  // namespace helios::compute
