#pragma once

#include <cstdint>

#include "common/sys/mutex.h"

namespace helios::placement {

// How fast the copies of groups leave and reach one machine. Beside commits the rate begins at a
// quarter of the limit, and rises in steps. It halves whenever commits take much longer than they
// did without copying, down to an eighth.
//
// Thread safety: all calls, from any thread.
class CopyPace {
 public:
  void SetLimit(uint64_t bytes_per_second);
  // Tells how many commits there were since the last call, and how long they took together.
  void Observe(uint64_t commit_count, uint64_t commit_us);
  // Counts bytes that were copied. Returns when the next ones may follow, on the clock of `now_us`.
  int64_t Take(uint64_t byte_count, int64_t now_us);

  uint64_t bytes_per_second() const;  // 0: there is no limit yet.
  uint64_t copied_bytes() const;

 private:
  mutable sys::Mutex mutex_;
  uint64_t limit_ HELIOS_GUARDED_BY(mutex_) = 0;
  double share_ HELIOS_GUARDED_BY(mutex_) = 1;            // Of the limit.
  double usual_commit_us_ HELIOS_GUARDED_BY(mutex_) = 0;  // 0: none was seen without copying.
  int64_t free_us_ HELIOS_GUARDED_BY(mutex_) = 0;         // When all that was taken is paid for.
  uint64_t copied_bytes_ HELIOS_GUARDED_BY(mutex_) = 0;
  uint64_t observed_bytes_ HELIOS_GUARDED_BY(mutex_) = 0;  // `copied_bytes_` at the last Observe.
};

}  // namespace helios::placement
