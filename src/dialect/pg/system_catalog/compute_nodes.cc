#include "dialect/pg/system_catalog/compute_nodes.h"

#include <vector>

#include "session/access/predefined_roles.h"
#include "session/servers/all_servers.h"
#include "session/servers/session_coordinator.h"
#include "types/datetime/epoch.h"

namespace helios::compute {

Status FillComputeNodes(SessionCatalog& catalog, SystemRowBuilder& rows) {
  if (!HasPredefinedRole(*catalog.Current(), catalog.role(), kPgReadAllStats)) {
    return Error(ErrorCode::kInsufficientPrivilege)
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
