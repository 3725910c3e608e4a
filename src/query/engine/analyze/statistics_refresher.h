#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <string>

#include "common/base/thread_annotations.h"
#include "common/catalog/snapshot.h"
#include "common/sys/mutex.h"
#include "common/sys/thread.h"
#include "query/engine/periodic_job.h"
#include "query/session/engine_core.h"

namespace helios::compute {

// Analyses tables by itself once enough of their rows are new, on a thread of its own, one table at
// a time.
//
// Thread safety: none. Lifetime: `core` outlives it.
class StatisticsRefresher {
 public:
  explicit StatisticsRefresher(EngineCore& core);

 private:
  using RowCounts = std::map<hidb::SpaceId, uint64_t>;

  void Run();
  bool IsOutdated(const catalog::Table& table) const;
  // Notes how many rows outdated tables have in `counts`.
  void RefreshDatabase(const catalog::Snapshot& snapshot, const RowCounts& counts_before,
                       RowCounts* counts);

  EngineCore& core_;
  RowCounts counts_;  // Of outdated tables, at the last look.
  PeriodicJob job_;
};

}  // namespace helios::compute
