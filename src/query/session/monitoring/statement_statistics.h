#pragma once

#include <atomic>
#include <compare>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "common/base/ids.h"
#include "common/base/thread_annotations.h"
#include "common/sys/mutex.h"

namespace helios::compute {

// What pg_stat_statements tells apart.
struct StatementKey {
  Oid role = kInvalidOid;
  Oid database = kInvalidOid;
  uint64_t shape_id = 0;  // sql::Shape::id
  bool is_top_level = true;

  friend auto operator<=>(const StatementKey&, const StatementKey&) = default;
};

// The sums over all runs of the statements of one key.
//
// Thread safety: all calls, from any thread.
class StatementTotals {
 public:
  struct Sums {
    uint64_t call_count = 0;
    uint64_t row_count = 0;
    int64_t total_us = 0;
    int64_t shortest_us = 0;
    int64_t longest_us = 0;
    double squares = 0;  // Of the runs' microseconds.
  };

  StatementTotals(StatementKey key, std::string text) : key_(key), text_(std::move(text)) {}

  const StatementKey& key() const { return key_; }
  const std::string& text() const { return text_; }  // Of the first run, without its constants.
  // The statistics no longer list it: who counts must ask them anew.
  bool is_dropped() const { return is_dropped_.load(std::memory_order_relaxed); }

  void CountRun(int64_t duration_us, uint64_t row_count);
  // A run that was counted with `before_us` has gone on, because its client fetches rows in parts.
  void CountMore(int64_t before_us, int64_t more_us, uint64_t row_count);
  Sums Read() const;

 private:
  friend class StatementStatistics;

  const StatementKey key_;
  const std::string text_;
  std::atomic<bool> is_dropped_{false};
  mutable sys::Mutex mutex_;
  Sums sums_ HELIOS_GUARDED_BY(mutex_);
};

// One run that took long, whether it came through or not.
struct SlowStatement {
  uint64_t id = 0;  // Rises.
  int32_t process_id = 0;
  StatementKey key;
  int64_t start_unix_us = 0;
  int64_t duration_us = 0;
  uint64_t row_count = 0;
  std::string sqlstate;  // Empty: it came through.
  std::string text;
};

// What the statements of all sessions have cost, in a fixed memory.
//
// Thread safety: all calls, from any thread.
class StatementStatistics {
 public:
  static constexpr size_t kKeyCountMax = 5000;
  static constexpr size_t kSlowCountMax = 200;
  // Shared with the prepared statements that count there.
  using TotalsPtr = std::shared_ptr<StatementTotals>;

  explicit StatementStatistics(int64_t unix_us) : facts_{.reset_unix_us = unix_us} {}

  // Made with `text` if the key is new. When all places are taken, a twentieth is dropped first.
  TotalsPtr Find(const StatementKey& key, std::string text);
  std::vector<TotalsPtr> List() const;
  // Drops the totals and slow runs of these keys. A part that is 0 stands for any.
  void Reset(const StatementKey& wanted, int64_t unix_us);

  struct Facts {
    uint64_t round_count = 0;    // How often totals were dropped for want of room,
    uint64_t dropped_count = 0;  // and how many.
    int64_t reset_unix_us = 0;   // When all were last dropped on request.
  };
  Facts facts() const;

  // Keeps the newest kSlowCountMax. Gives the run its id.
  void AddSlow(SlowStatement run);
  std::vector<SlowStatement> ListSlow() const;

 private:
  struct Entry {
    TotalsPtr totals;
    // Recent calls and time. Each round of dropping makes earlier ones weigh less, so that what a
    // past workload has left goes at last.
    double weight = 0;
    double weighed_use = 0;  // How much of the totals is in `weight`.
  };
  void DropLightest() HELIOS_REQUIRES(mutex_);

  mutable sys::Mutex mutex_;
  std::map<StatementKey, Entry> entries_ HELIOS_GUARDED_BY(mutex_);
  Facts facts_ HELIOS_GUARDED_BY(mutex_);
  std::deque<SlowStatement> slow_ HELIOS_GUARDED_BY(mutex_);
  uint64_t last_slow_id_ HELIOS_GUARDED_BY(mutex_) = 0;
};

}  // namespace helios::compute
