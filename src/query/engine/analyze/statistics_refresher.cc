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

// Nobody listens.
class NoObserver final : public SessionObserver {
 public:
  void OnNotification() override {}
  void OnTerminate(Status) override {}
};

}  // namespace

StatisticsRefresher::StatisticsRefresher(EngineCore& core)
    : core_(core), thread_("statistics", [this] { Run(); }) {}

StatisticsRefresher::~StatisticsRefresher() {
  {
    const sys::MutexLock lock(mutex_);
    is_stopping_ = true;
  }
  stopped_.notify_all();
  // A cancellation would pass it by: it runs no statement of a client.
  core_.sessions.TerminateByPid(session_pid_.load());
  thread_.Join();
}

bool StatisticsRefresher::Waits() {
  sys::MutexLock lock(mutex_);
  const int64_t deadline_us = core_.clock.MonotonicMicros() + kLookIntervalUs;
  while (!is_stopping_) {
    if (!stopped_.WaitUntil(lock, deadline_us)) return !is_stopping_;
  }
  return false;
}

bool StatisticsRefresher::IsStopping() {
  const sys::MutexLock lock(mutex_);
  return is_stopping_;
}

void StatisticsRefresher::Run() {
  sys::GiveWay();
  RowCounts counts;  // Rows of outdated tables, at the last look.
  while (Waits()) {
    if (core_.storage.is_follower()) continue;
    const std::shared_ptr<const Catalogs> catalogs = core_.catalog.Newest();
    RowCounts counts_now;
    for (const auto& [database, snapshot] : catalogs->databases) {
      RefreshDatabase(*snapshot, counts, &counts_now);
    }
    counts = std::move(counts_now);
  }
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
    if (IsStopping()) return;
    // Since the list was made, a user may have analysed the table.
    const std::shared_ptr<const catalog::Snapshot> now = core_.catalog.Current(database.oid);
    const catalog::Table* const current = now == nullptr ? nullptr : now->FindTable(table);
    if (current == nullptr || !IsOutdated(*current)) continue;
    // The next look tries again. What fails here always, as a damaged file, fails for users too.
    const Status status = Refresh(database.name, table);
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

Status StatisticsRefresher::Refresh(const std::string& database, Oid table) {
  const std::shared_ptr<const catalog::Snapshot> catalog = core_.catalog.Shared();
  const catalog::Object* owner = catalog->Find(catalog::kBootstrapRole);
  NoObserver observer;
  SessionImpl session(core_, observer,
                      {.user = owner == nullptr ? "" : owner->name, .database = database});
  session.state().set_is_background();
  HELIOS_TRY(session.Open());
  session_pid_ = session.process_id();
  // Whoever stops from here on sees the session.
  if (IsStopping()) return Status::Ok();
  session.block().EnsureTransaction();
  Status status = AnalyzeTable(session.runner(), table, {}, AnalyzeLock::kAtEnd);
  if (status.ok()) status = session.block().Commit();
  session_pid_ = 0;
  return status;
}

}  // namespace helios::compute
