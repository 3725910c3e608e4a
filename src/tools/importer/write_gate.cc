#include "tools/importer/internal/write_gate.h"

#include <fmt/format.h>

#include "cdc/pgclient/quote.h"
#include "common/sys/clock.h"
#include "tools/importer/internal/console.h"

namespace helios::importer {
namespace {

// A user without pg_read_all_stats sees NULL for the type and the start of others' sessions.
std::string ClientSessions(const std::vector<int>& spared) {
  return fmt::format(
      "FROM pg_stat_activity WHERE datname = current_database() AND usesysid IS NOT NULL AND "
      "coalesce(backend_type, 'client backend') = 'client backend' AND pid <> pg_backend_pid() AND "
      "pid <> ALL ('{{{}}}'::int[]) AND pid NOT IN (SELECT active_pid FROM pg_replication_slots "
      "WHERE active_pid IS NOT NULL)",
      fmt::join(spared, ","));
}

}  // namespace

Result<bool> AreWritesStopped(Site& site) {
  return site.Finds(fmt::format(
      "SELECT FROM pg_db_role_setting, unnest(setconfig) AS s WHERE setrole = 0 AND setdatabase = "
      "(SELECT oid {}) AND s ~* '^default_transaction_read_only=(on|t|y|1)'",
      kThisDatabase));
}

std::string StopWritesStatement(const Site& site) {
  return fmt::format("ALTER DATABASE {} SET default_transaction_read_only = on",
                     pgclient::QuoteName(site.database()));
}

std::string AllowWritesStatement(const Site& site) {
  return fmt::format("ALTER DATABASE {} RESET default_transaction_read_only",
                     pgclient::QuoteName(site.database()));
}

Status CheckWritesCanStop(Site& site) {
  HELIOS_TRY(const std::vector<std::string> prepared,
             site.Column("SELECT gid FROM pg_prepared_xacts WHERE database = current_database()"));
  if (!prepared.empty()) {
    return Obstacle()
        .Message("at the {}: prepared transactions could commit after the switch: {}", site.role(),
                 Listed(prepared))
        .Hint("Commit them, or roll them back.");
  }
  if (site.is_superuser()) return Status::Ok();
  HELIOS_TRY(const std::vector<std::string> superusers,
             site.Column("SELECT DISTINCT usename " + ClientSessions({}) +
                         " AND usesysid IN (SELECT oid FROM pg_roles WHERE rolsuper)"));
  if (superusers.empty()) return Status::Ok();
  return Obstacle()
      .Message("at the {}: only a superuser can end the sessions of {}", site.role(),
               Listed(superusers))
      .Hint("End them, or switch as a superuser.");
}

Status EndWriters(Site& site, const std::vector<int>& spared, int64_t deadline_us) {
  if (!site.is_heliosdb()) {
    // A session that is starting may have read the old setting, and is not in pg_stat_activity yet.
    // Until it is, it holds a lock on its database.
    HELIOS_TRY(site.Run(fmt::format(
        "SELECT pg_terminate_backend(pid) FROM pg_locks WHERE locktype = 'object' AND classid = "
        "'pg_database'::regclass AND objid = (SELECT oid {}) AND pid <> pg_backend_pid()",
        kThisDatabase)));
  }
  HELIOS_TRY(const std::vector<std::string> ended,
             site.Column("SELECT pid, pg_terminate_backend(pid) " + ClientSessions(spared)));
  while (!ended.empty()) {
    HELIOS_TRY(
        const std::vector<std::string> left,
        site.Column(fmt::format("SELECT pid FROM pg_stat_activity WHERE pid = ANY ({}::int[])",
                                pgclient::QuoteText("{" + Joined(ended, ",") + "}"))));
    if (left.empty()) break;
    if (NowUs() > deadline_us) {
      return Obstacle().Message("at the {}: these sessions do not end: {}", site.role(),
                                Listed(left));
    }
    HELIOS_TRY(Wait(sys::kMicrosPerMilli));
  }
  return Status::Ok();
}

Status EndReaders(Site& site, const std::vector<int>& spared) {
  return site.Run(fmt::format(
      "SELECT pg_terminate_backend(pid) {} AND coalesce(backend_start < now(), true) AND ({} OR "
      "usesysid NOT IN (SELECT oid FROM pg_roles WHERE rolsuper))",
      ClientSessions(spared), site.is_superuser()));
}

}  // namespace helios::importer
