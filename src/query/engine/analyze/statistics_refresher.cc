#include "query/engine/analyze/statistics_refresher.h"

#include <algorithm>
#include <map>
#include <vector>

#include "common/sys/log.h"
#include "common/sys/priority.h"
#include "query/engine/analyze/analyze.h"
#include "query/engine/session_impl.h"

namespace helios::compute {
namespace {

constexpr int64_t kLookIntervalUs = 10 * sys::kMicrosPerSecond;
// So many rows must be new, and so large a fraction of those that were analysed.
constexpr uint64_t kChangedRowsMin = 1'000;
constexpr double kChangedFraction = 0.2;

bool DiffersMuch(uint64_t then, uint64_t now) {
  const uint64_t changed = now > then ? now - then : then - now;
  return changed >= kChangedRowsMin &&
         static_cast<double>(changed) >= kChangedFraction * static_cast<double>(then);
}

}  // namespace

StatisticsRefresher::StatisticsRefresher(EngineCore& core)
    : core_(core), job_(core, "statistics", kLookIntervalUs, [this] { Run(); }) {}

void StatisticsRefresher::Run() {
  const std::shared_ptr<const Catalogs> catalogs = core_.catalog.Newest();
  RowCounts counts_now;
  for (const auto& [database, snapshot] : catalogs->databases) {
    RefreshDatabase(*snapshot, counts_, &counts_now);
  }
  counts_ = std::move(counts_now);
}

void StatisticsRefresher::RefreshDatabase(const catalog::Snapshot& snapshot,
                                          const RowCounts& counts_before, RowCounts* counts) {
  const catalog::Database& database = *snapshot.FindDatabase(snapshot.database());
  // Nobody runs queries there that could do with statistics.
  if (!database.allows_connections) return;
  std::vector<Oid> outdated;
  for (const auto& [oid, object] : snapshot.objects()) {
    if (object->kind() != catalog::ObjectKind::kTable) continue;
    const auto& table = static_cast<const catalog::Table&>(*object);
    if (!IsOutdated(table)) continue;
    const uint64_t now = core_.storage.EstimateRows(table.storage_id);
    (*counts)[table.storage_id] = now;
    // While a table is being loaded, its statistics would be outdated again at once.
    const auto before = counts_before.find(table.storage_id);
    if (before != counts_before.end() && !DiffersMuch(before->second, now)) outdated.push_back(oid);
  }
  for (const Oid table : outdated) {
    if (job_.IsStopping()) return;
    // Since the list was made, a user may have analysed the table.
    const std::shared_ptr<const catalog::Snapshot> now = core_.catalog.Current(database.oid);
    const catalog::Table* const current = now == nullptr ? nullptr : now->FindTable(table);
    if (current == nullptr || !IsOutdated(*current)) continue;
    // The next look tries again. What fails here always, as a damaged file, fails for users too.
    const Status status = job_.InSession(database.name, [table](SessionImpl& session) {
      return AnalyzeTable(session.runner(), table, {}, AnalyzeLock::kAtEnd);
    });
    if (!status.ok()) {
      sys::Log(sys::LogLevel::kDebug, "could not analyse a table",
               {{"database", database.name}, {"table", table}, {"error", status.ToString()}});
    }
  }
}

bool StatisticsRefresher::IsOutdated(const catalog::Table& table) const {
  if (table.storage_id == 0) return false;
  return DiffersMuch(table.analyzed_rows, core_.storage.EstimateRows(table.storage_id));
}

}  // namespace helios::compute
