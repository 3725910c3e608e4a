#pragma once

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "common/base/ids.h"
#include "common/sys/mutex.h"
#include "storage_api/storage_service.h"

namespace helios::storage {

// What a follower has been told to erase.
struct Erasure {
  Timestamp dropped = 0;
  int64_t noted_us = 0;  // Monotonic.
  std::vector<hidb::SpaceId> spaces;
  std::vector<hidb::DroppedColumn> columns;
};

// Erasures that wait until nobody can read what they take.
//
// Thread safety: all calls, from any thread.
class Erasures {
 public:
  void Add(Erasure erasure) {
    const sys::MutexLock lock(mutex_);
    waiting_.push_back(std::move(erasure));
  }
  // Takes the erasures that no snapshot from `oldest` on can see, and that were noted by
  // `noted_us_max`.
  std::vector<Erasure> TakeDue(Timestamp oldest, int64_t noted_us_max) {
    const sys::MutexLock lock(mutex_);
    const auto due =
        std::stable_partition(waiting_.begin(), waiting_.end(), [&](const Erasure& erasure) {
          return erasure.dropped >= oldest || erasure.noted_us > noted_us_max;
        });
    std::vector<Erasure> taken(std::make_move_iterator(due),
                               std::make_move_iterator(waiting_.end()));
    waiting_.erase(due, waiting_.end());
    return taken;
  }

 private:
  sys::Mutex mutex_;
  std::vector<Erasure> waiting_ HELIOS_GUARDED_BY(mutex_);
};

}  // namespace helios::storage
