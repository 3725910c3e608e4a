// What sessions do now: pg_stat_activity, prepared statements and cursors.

#include <algorithm>
#include <vector>

#include "common/types/array.h"
#include "common/types/net.h"
#include "dialect/pg/system_views/subscriptions.h"
#include "dialect/pg/system_views/system_catalog.h"
#include "query/engine/session_impl.h"
#include "query/session/access/predefined_roles.h"
#include "query/session/access/privileges.h"
#include "query/session/compute_nodes/all_servers.h"

namespace helios::compute {

namespace {

constexpr int64_t kSqlEpochUnixMicros = 946684800ll * 1000000;

int64_t SqlTime(int64_t unix_us) { return unix_us == 0 ? 0 : unix_us - kSqlEpochUnixMicros; }

}  // namespace

// Who does not have the rights of a session's role learns no more than that it is there.
Status FillPgStatActivity(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  const std::set<Oid> own = EffectiveRoles(*snapshot, catalog.role());
  const bool sees_all = HasPredefinedRole(*snapshot, catalog.role(), kPgReadAllStats);
  HELIOS_TRY(const std::vector<Activity> sessions, ListActivities(catalog.state().core()));
  HELIOS_TRY(const std::set<int32_t> workers, FindSubscriptionWorkers(catalog));
  for (const Activity& activity : sessions) {
    rows.Set("datid", activity.database_oid);
    rows.Set("datname", activity.database);
    rows.Set("pid", activity.process_id);
    if (!activity.user.empty()) {
      rows.Set("usesysid", activity.role);
      rows.Set("usename", activity.user);
    }
    rows.Set("application_name", activity.application_name);
    if (!sees_all && !own.contains(activity.role)) {
      rows.Set("query", "<insufficient privilege>");
      rows.End();
      continue;
    }
    const auto client = ParseNetAddress(activity.client_host, false);
    if (client.ok()) {
      rows.Set("client_addr", EncodeNetAddress(*client));
      rows.Set("client_port", activity.client_port);
    } else {
      rows.Set("client_port", -1);
    }
    rows.SetOrNull("backend_start", SqlTime(activity.start_us));
    rows.SetOrNull("xact_start", SqlTime(activity.transaction_us));
    rows.SetOrNull("query_start", SqlTime(activity.query_us));
    rows.SetOrNull("state_change", SqlTime(activity.state_us));
    rows.Set("state", activity.state);
    rows.Set("query", activity.query);
    // Of PostgreSQL's names, that of what analyses tables by itself.
    rows.Set("backend_type", activity.sender != nullptr ? "walsender"
                             : activity.user.empty()    ? "autovacuum worker"
                                                        : "client backend");
    if (workers.contains(activity.process_id)) {
      rows.Set("backend_type", "logical replication worker");
    }
    rows.End();
  }
  return Status::Ok();
}

// As PostgreSQL, it leaves out the sessions whose client is not shown in pg_stat_activity. Clients
// have no certificates.
Status FillPgStatSsl(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  const std::set<Oid> own = EffectiveRoles(*snapshot, catalog.role());
  const bool sees_all = HasPredefinedRole(*snapshot, catalog.role(), kPgReadAllStats);
  HELIOS_TRY(const std::vector<EncryptionRow> clients, ListEncryptions(catalog.state().core()));
  for (const EncryptionRow& encryption : clients) {
    if (!sees_all && !own.contains(encryption.role)) continue;
    rows.Set("pid", encryption.process_id);
    rows.Set("ssl", !encryption.version.empty());
    if (!encryption.version.empty()) {
      rows.Set("version", encryption.version);
      rows.Set("cipher", encryption.cipher);
      rows.Set("bits", encryption.key_bits);
    }
    if (encryption.subject.has_value()) {
      rows.Set("client_dn", *encryption.subject);
      rows.Set("issuer_dn", encryption.issuer);
    }
    rows.End();
  }
  return Status::Ok();
}

Status FillPgStatProgressCreateIndex(SessionCatalog& catalog, SystemRowBuilder& rows) {
  HELIOS_TRY(const std::vector<IndexBuildRow> builds, ListIndexBuilds(catalog.state().core()));
  rows.CountFromZero();
  for (const IndexBuildRow& build : builds) {
    rows.Set("pid", build.process_id);
    rows.Set("datid", build.database_oid);
    rows.Set("datname", build.database);
    rows.Set("relid", build.table);
    rows.Set("index_relid", build.index);
    rows.Set("command", build.command);
    rows.Set("phase", build.phase);
    rows.Set("tuples_total", std::max(build.row_count, build.done_count));
    rows.Set("tuples_done", build.done_count);
    rows.End();
  }
  return Status::Ok();
}

Status FillPgPreparedStatements(SessionImpl& session, SystemRowBuilder& rows) {
  for (const auto& [name, named] : session.statements()) {
    rows.Set("name", name);
    rows.Set("statement", named.statement->text);
    rows.Set("prepare_time", named.prepared_us);
    ArrayBuilder types(type_oid::kRegtype);
    for (const Oid type : named.statement->description.parameter_types) types.AddFixed(type);
    rows.Set("parameter_types", types.Finish());
    rows.Set("from_sql", named.from_sql);
    rows.Set("generic_plans", 0);
    rows.Set("custom_plans", 0);
    rows.End();
  }
  return Status::Ok();
}

Status FillPgCursors(SessionImpl& session, SystemRowBuilder& rows) {
  for (const auto& [name, open] : session.portals().named()) {
    const Portal& portal = open->portal();
    if (!portal.is_cursor) continue;
    rows.Set("name", name);
    rows.Set("statement", portal.declaration);
    rows.Set("is_holdable", portal.with_hold);
    rows.Set("is_binary", portal.binary);
    rows.Set("is_scrollable", !portal.no_scroll);
    rows.Set("creation_time", portal.created_us);
    rows.End();
  }
  return Status::Ok();
}

}  // namespace helios::compute
