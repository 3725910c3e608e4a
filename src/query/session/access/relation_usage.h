#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <utility>
#include <vector>

#include "common/catalog/snapshot.h"
#include "common/sys/mutex.h"
#include "query/sql/plan/plan.h"

namespace helios::compute {

// What statements did with one table or index since the server started. Reads are counted once for
// each place in a statement that reads, however often it goes through the relation.
struct RelationCounts {
  std::atomic<uint64_t> whole_scans{0};  // Tables: read from end to end.
  std::atomic<uint64_t> key_scans{0};    // By an index or the primary key.
  std::atomic<uint64_t> inserted{0};
  std::atomic<uint64_t> updated{0};
  std::atomic<uint64_t> deleted{0};
};

// What to count when a plan runs. Copies are cheap to run and keep their counts alive.
//
// Thread safety: any thread.
class PlanUsage {
 public:
  void CountRun() const {
    for (const auto& scan : scans_) scan->fetch_add(1, std::memory_order_relaxed);
  }
  // Rows that the statement itself changed.
  void CountRows(uint64_t rows) const {
    if (changed_ != nullptr) changed_->fetch_add(rows, std::memory_order_relaxed);
  }

 private:
  friend class RelationUsage;
  using Counter = std::shared_ptr<std::atomic<uint64_t>>;  // Shares its RelationCounts.
  std::vector<Counter> scans_;
  Counter changed_;
};

// The counts of all relations, by database and OID.
//
// Thread safety: all calls, from any thread.
class RelationUsage {
 public:
  PlanUsage Of(const sql::plan::Plan& plan, const catalog::Snapshot& snapshot);
  // Those of one relation, or without it, of all. Relations that no plan has used are missing.
  std::map<Oid, std::shared_ptr<RelationCounts>> List(Oid database,
                                                      std::optional<Oid> relation) const;
  // The database is gone.
  void Forget(Oid database);

 private:
  using Key = std::pair<Oid, Oid>;  // (database, relation)
  // Made at zero when there is none.
  std::shared_ptr<RelationCounts> Of(Key key);
  void Visit(const sql::plan::Node& node, const catalog::Snapshot& snapshot, PlanUsage* usage);

  mutable sys::Mutex mutex_;
  std::map<Key, std::shared_ptr<RelationCounts>> counts_;  // Guarded by mutex_.
  size_t forget_at_ = 1024;  // With so many, those of dropped relations go. Guarded by mutex_.
};

}  // namespace helios::compute
