#include "query/session/access/predefined_roles.h"

#include "common/catalog/objects.h"
#include "query/session/access/privileges.h"

namespace helios::compute {

std::vector<std::shared_ptr<const catalog::Role>> PredefinedRoles() {
  struct Row {
    Oid oid;
    const char* name;
    std::vector<Oid> member_of;
  };
  const Row rows[] = {
      {kPgMonitor, "pg_monitor", {kPgReadAllSettings, kPgReadAllStats, kPgStatScanTables}},
      {kPgReadAllSettings, "pg_read_all_settings", {}},
      {kPgReadAllStats, "pg_read_all_stats", {}},
      {kPgStatScanTables, "pg_stat_scan_tables", {}},
      {kPgSignalBackend, "pg_signal_backend", {}},
      {kPgCheckpoint, "pg_checkpoint", {}},
      {kPgReadServerFiles, "pg_read_server_files", {}},
      {kPgWriteServerFiles, "pg_write_server_files", {}},
      {kPgExecuteServerProgram, "pg_execute_server_program", {}},
      {kPgDatabaseOwner, "pg_database_owner", {}},
      {kPgReadAllData, "pg_read_all_data", {}},
      {kPgWriteAllData, "pg_write_all_data", {}},
      {kPgMaintain, "pg_maintain", {}},
  };
  std::vector<std::shared_ptr<const catalog::Role>> roles;
  for (const Row& row : rows) {
    auto role = std::make_shared<catalog::Role>();
    role->oid = row.oid;
    role->name = row.name;
    role->owner = catalog::kBootstrapRole;
    role->member_of = row.member_of;
    roles.push_back(std::move(role));
  }
  return roles;
}

// Roles of users have OIDs far above, and the bootstrap role has none of PostgreSQL's names.
bool IsPredefined(Oid role) { return role >= kPgMonitor && role <= kPgMaintain; }

Status RefuseReserved(const catalog::Role& role, std::string_view detail) {
  if (!IsPredefined(role.oid)) return Status::Ok();
  return Error(ErrorCode::kReservedName)
      .Message("role name \"{}\" is reserved", role.name)
      .Detail("{}", detail);
}

bool HasPredefinedRole(const catalog::Snapshot& snapshot, Oid role, Oid predefined) {
  return RoleOrNobody(snapshot, role).superuser ||
         EffectiveRoles(snapshot, role).contains(predefined);
}

}  // namespace helios::compute
