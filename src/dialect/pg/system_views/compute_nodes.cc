#include "dialect/pg/system_views/compute_nodes.h"

#include <vector>

#include "common/base/error_reasons.h"
#include "common/types/datetime/epoch.h"
#include "query/session/access/predefined_roles.h"
#include "query/session/compute_nodes/all_servers.h"
#include "query/session/compute_nodes/session_coordinator.h"

namespace helios::compute {

Status FillComputeNodes(SessionCatalog& catalog, SystemRowBuilder& rows) {
  if (!HasPredefinedRole(*catalog.Current(), catalog.role(), kPgReadAllStats)) {
    return Error(ErrorCode::kInsufficientPrivilege, ErrorReason::kTableDenied)
        .Message("permission denied for view {}", rows.table().name)
        .Hint("Members of pg_monitor and pg_read_all_stats may read it.");
  }
  EngineCore& core = catalog.state().core();
  HELIOS_TRY(const std::vector<ServerRow> servers, ListServers(core));
  for (const ServerRow& server : servers) {
    const bool is_current = server.server == core.coordinator->server();
    if (server.address.empty() && !is_current) continue;
    rows.Set("server", server.server);
    rows.SetOrNull("address", server.address);
    rows.Set("is_current", is_current);
    rows.Set("version", server.version);
    rows.Set("started", server.start_unix_us - kSqlEpochUnixMicros);
    rows.Set("sessions", server.session_count);
    rows.Set("statements", server.statement_count);
    rows.End();
  }
  return Status::Ok();
}

}  // namespace helios::compute
