#include "dialect/pg/system_views/statement_views.h"

#include <algorithm>
#include <cmath>
#include <vector>

#include "common/types/datetime/epoch.h"
#include "common/types/io.h"
#include "query/session/access/predefined_roles.h"
#include "query/session/access/privileges.h"
#include "query/session/compute_nodes/all_servers.h"
#include "query/session/monitoring/statement_statistics.h"

namespace helios::compute {
namespace {

double MillisecondsOf(int64_t us) { return static_cast<double>(us) / 1000; }

// Whose statements the current role may read: as in pg_stat_activity.
class VisibleRoles {
 public:
  VisibleRoles(const catalog::Snapshot& snapshot, Oid role)
      : own_(EffectiveRoles(snapshot, role)),
        sees_all_(HasPredefinedRole(snapshot, role, kPgReadAllStats)) {}
  bool Has(Oid role) const { return sees_all_ || own_.contains(role); }

 private:
  const std::set<Oid> own_;
  const bool sees_all_;
};

}  // namespace

// There are no blocks, no log of pages and no compiled expressions: those columns are 0.
Status FillPgStatStatements(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const VisibleRoles visible(*catalog.Current(), catalog.role());
  HELIOS_TRY(const Value zero, ParseTextValue({type_oid::kNumeric}, "0", {}));
  const auto& columns = rows.table().columns;
  const auto wal_bytes = std::ranges::find(columns, "wal_bytes", &catalog::SystemColumn::name);
  rows.CountFromZero();
  HELIOS_TRY(const std::vector<StatementRow> statements, SumStatements(catalog.state().core()));
  for (const auto& [key, text, sums] : statements) {
    rows.Set("userid", key.role);
    rows.Set("dbid", key.database);
    rows.Set("toplevel", key.is_top_level);
    if (visible.Has(key.role)) {
      rows.Set("queryid", key.shape_id);
      rows.Set("query", text);
    } else {
      rows.SetNull("queryid");
      rows.Set("query", "<insufficient privilege>");
    }
    const auto count = static_cast<double>(sums.call_count);
    const double mean_us = static_cast<double>(sums.total_us) / count;
    rows.Set("calls", sums.call_count);
    rows.Set("total_exec_time", MillisecondsOf(sums.total_us));
    rows.Set("min_exec_time", MillisecondsOf(sums.shortest_us));
    rows.Set("max_exec_time", MillisecondsOf(sums.longest_us));
    rows.Set("mean_exec_time", mean_us / 1000);
    rows.Set("stddev_exec_time",
             std::sqrt(std::max(sums.squares / count - mean_us * mean_us, 0.0)) / 1000);
    rows.Set("rows", sums.row_count);
    rows.SetValue(static_cast<size_t>(wal_bytes - columns.begin()), zero);
    rows.End();
  }
  return Status::Ok();
}

Status FillPgStatStatementsInfo(SessionCatalog& catalog, SystemRowBuilder& rows) {
  HELIOS_TRY(const StatementStatistics::Facts facts, SumStatementFacts(catalog.state().core()));
  rows.Set("dealloc", facts.round_count);
  rows.Set("stats_reset", facts.reset_unix_us - kSqlEpochUnixMicros);
  rows.Set("dropped", facts.dropped_count);
  rows.End();
  return Status::Ok();
}

Status FillSlowStatements(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  const VisibleRoles visible(*snapshot, catalog.role());
  HELIOS_TRY(const std::vector<SlowStatement> runs, ListSlowStatements(catalog.state().core()));
  for (const SlowStatement& run : runs) {
    if (!visible.Has(run.key.role)) continue;
    rows.Set("id", run.id);
    rows.Set("pid", run.process_id);
    if (const auto* const role = snapshot->FindRole(run.key.role)) rows.Set("usename", role->name);
    if (const auto* const database = snapshot->FindDatabase(run.key.database)) {
      rows.Set("datname", database->name);
    }
    rows.Set("started", run.start_unix_us - kSqlEpochUnixMicros);
    rows.Set("duration_ms", MillisecondsOf(run.duration_us));
    rows.Set("rows", run.row_count);
    rows.Set("queryid", run.key.shape_id);
    rows.Set("query", run.text);
    rows.SetOrNull("sqlstate", run.sqlstate);
    rows.End();
  }
  return Status::Ok();
}

// No process writes buffers or checkpoints here. Monitoring tools fail without the row.
Status FillPgStatBgwriter(SessionCatalog& catalog, SystemRowBuilder& rows) {
  rows.CountFromZero();
  rows.Set("stats_reset", catalog.state().core().start_unix_us - kSqlEpochUnixMicros);
  rows.End();
  return Status::Ok();
}

}  // namespace helios::compute
