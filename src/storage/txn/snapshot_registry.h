#pragma once

#include <algorithm>
#include <array>
#include <cstddef>

#include "common/base/check.h"
#include "common/base/ids.h"
#include "common/sys/mutex.h"
#include "storage/txn/timestamp_oracle.h"
#include "storage_api/storage_service.h"

namespace helios::txn {

// The snapshots in use: garbage collection keeps what they see.
//
// Thread safety: all calls, from any thread. Registering and releasing take a few instructions
// under one lock. Snapshots of one horizon are taken in timestamp order, so each goes to the end of
// its list.
class SnapshotRegistry {
 public:
  explicit SnapshotRegistry(TimestampOracle& oracle) : oracle_(oracle) {
    for (Entry& head : heads_) head.previous_ = head.next_ = &head;
  }

  class Entry {
   public:
    Timestamp timestamp() const { return timestamp_; }

   private:
    friend class SnapshotRegistry;
    Timestamp timestamp_ = 0;
    Entry* previous_ = nullptr;
    Entry* next_ = nullptr;
  };

  // Registers `entry` at the present timestamp of the horizon. The entry must not move until
  // Release.
  void Acquire(Entry* entry, hidb::SnapshotHorizon horizon) {
    Acquire(entry, horizon, /*is_shared=*/false);
  }
  // The same for a snapshot of several groups. It may lie above commits that are under way here:
  // readers first wait until everything up to it is complete.
  void AcquireShared(Entry* entry, hidb::SnapshotHorizon horizon) {
    Acquire(entry, horizon, /*is_shared=*/true);
  }
  // Registers `entry` at a timestamp of the past. False: it is older than all snapshots in use.
  bool AcquireAt(Entry* entry, Timestamp timestamp) {
    const sys::MutexLock lock(mutex_);
    HELIOS_CHECK(entry->next_ == nullptr);
    const bool is_kept = std::ranges::any_of(heads_, [timestamp](const Entry& head) {
      return head.next_ != &head && head.next_->timestamp_ <= timestamp;
    });
    if (!is_kept) return false;
    InsertPast(entry, timestamp);
    return true;
  }
  // The same for a snapshot that the last leader has kept until now.
  void Restore(Entry* entry, Timestamp timestamp) {
    const sys::MutexLock lock(mutex_);
    InsertPast(entry, timestamp);
  }
  void Release(Entry* entry) {
    const sys::MutexLock lock(mutex_);
    HELIOS_CHECK(entry->next_ != nullptr);
    HELIOS_CHECK(count_ > 0);
    entry->previous_->next_ = entry->next_;
    entry->next_->previous_ = entry->previous_;
    entry->previous_ = entry->next_ = nullptr;
    --count_;
  }

  // The timestamp that a snapshot taken now would have.
  Timestamp Newest(hidb::SnapshotHorizon horizon) const {
    return horizon == hidb::SnapshotHorizon::kDurable ? oracle_.visible() : oracle_.stored();
  }
  // The same for AcquireShared.
  Timestamp NewestShared(hidb::SnapshotHorizon horizon) const {
    return std::max(Newest(horizon), oracle_.given());
  }
  // All that a snapshot up to here shows is durable.
  Timestamp durable() const { return oracle_.visible(); }
  // Waits for that; false: the log is lost, and `timestamp` will never be durable.
  bool AwaitDurable(Timestamp timestamp) { return oracle_.AwaitVisible(timestamp); }

  // No snapshot in use, now or later, is older than this.
  Timestamp Oldest() const {
    const sys::MutexLock lock(mutex_);
    Timestamp oldest = oracle_.visible();
    for (const Entry& head : heads_) {
      if (head.next_ != &head) oldest = std::min(oldest, head.next_->timestamp_);
    }
    return oldest;
  }
  size_t count() const {
    const sys::MutexLock lock(mutex_);
    return count_;
  }

 private:
  void Acquire(Entry* entry, hidb::SnapshotHorizon horizon, bool is_shared) {
    const bool is_durable = horizon == hidb::SnapshotHorizon::kDurable;
    const sys::MutexLock lock(mutex_);
    HELIOS_CHECK(entry->next_ == nullptr);
    Entry& head = heads_[(is_durable ? 0 : 1) + (is_shared ? 2 : 0)];
    entry->timestamp_ = is_shared ? NewestShared(horizon) : Newest(horizon);
    InsertBefore(head, entry);
  }
  void InsertPast(Entry* entry, Timestamp timestamp) HELIOS_REQUIRES(mutex_) {
    Entry* later = heads_.back().next_;
    while (later != &heads_.back() && later->timestamp_ < timestamp) later = later->next_;
    entry->timestamp_ = timestamp;
    InsertBefore(*later, entry);
  }
  void InsertBefore(Entry& next, Entry* entry) HELIOS_REQUIRES(mutex_) {
    entry->previous_ = next.previous_;
    entry->next_ = &next;
    next.previous_->next_ = entry;
    next.previous_ = entry;
    ++count_;
  }

  TimestampOracle& oracle_;
  mutable sys::Mutex mutex_;
  // Of the lists, each in the order of timestamps: by horizon, durable first, then those of shared
  // snapshots, then that of AcquireAt.
  std::array<Entry, 5> heads_ HELIOS_GUARDED_BY(mutex_);
  size_t count_ HELIOS_GUARDED_BY(mutex_) = 0;
};

}  // namespace helios::txn
