#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "common/base/ids.h"
#include "common/sys/mutex.h"
#include "storage_api/read_set.h"
#include "storage_api/write_set.h"

namespace helios::storage {

// Where the versions of staged timestamps lie: in each space within one range.
using StagedRanges = std::map<hidb::SpaceId, hidb::KeyRange>;
// Widens the range of a space, so that it has the keys from `first` to `last`.
void AddRange(hidb::SpaceId space, std::string_view first, std::string_view last,
              StagedRanges* ranges);
// Those of all buffered writes. Requires: nobody writes meanwhile.
StagedRanges RangesOf(const hidb::WriteSet& writes);

// Staged writes are versions that are stored before the outcome of their transaction is known. Each
// batch has a timestamp of its own (docs/adr/0014-staged-writes.md). This says what a staged
// timestamp means at the moment.
struct StagedState {
  TxnId txn;                // 0 after a restart, and once it is rolled back.
  Timestamp committed = 0;  // 0: not committed; then only `txn` itself sees the versions.
  // Shared by the timestamps of one call, and by the copies of the map. Null: anywhere.
  std::shared_ptr<const StagedRanges> ranges = nullptr;
};
using StagedStates = std::map<Timestamp, StagedState>;
// False: none of the timestamps has versions in the space. `states` may be null.
bool MayHaveVersions(const StagedStates* states, hidb::SpaceId space);

// The staged timestamps that differ from ordinary ones. An entry appears before the versions are
// written. It is removed when every snapshot in use is later than its commit, because the versions
// are then ordinary ones. It is also removed when the versions of a rolled-back transaction have
// been swept.
//
// Thread safety: all calls, from any thread.
class StagedRegistry {
 public:
  // The states now; null, and cheap, if there are none.
  std::shared_ptr<const StagedStates> Capture() const {
    if (count_.load(std::memory_order_acquire) == 0) return nullptr;
    const sys::MutexLock lock(mutex_);
    return states_;
  }
  void Add(std::span<const Timestamp> timestamps, TxnId txn,
           std::optional<StagedRanges> ranges = std::nullopt);
  // Says where the versions of timestamps lie that were added without it.
  void SetRanges(std::span<const Timestamp> timestamps, StagedRanges ranges);
  // Commits the versions of these timestamps at `commit`; 0 takes it back.
  void SetCommitted(std::span<const Timestamp> timestamps, Timestamp commit);
  void Remove(std::span<const Timestamp> timestamps);
  // At the end of a transaction: its staged timestamps that are not committed, ascending.
  std::vector<Timestamp> TakeUndone(TxnId txn);
  // Removes entries committed at or before `oldest`, the oldest snapshot in use. Returns their
  // timestamps.
  std::vector<Timestamp> Settle(Timestamp oldest);
  // The spaces that have versions of these timestamps, ascending. Absent: that is not known.
  std::optional<std::vector<hidb::SpaceId>> SpacesOf(std::span<const Timestamp> timestamps) const;
  // The lowest timestamp here; kTimestampMax if there is none.
  Timestamp Lowest() const;
  size_t size() const { return count_.load(std::memory_order_acquire); }

 private:
  template <typename Change>
  void Update(Change change) HELIOS_REQUIRES(mutex_);

  mutable sys::Mutex mutex_;
  std::shared_ptr<const StagedStates> states_ HELIOS_GUARDED_BY(mutex_) =
      std::make_shared<StagedStates>();
  // Transactions that have not ended.
  std::unordered_set<uint64_t> stagers_ HELIOS_GUARDED_BY(mutex_);
  std::atomic<size_t> count_{0};
};

}  // namespace helios::storage
