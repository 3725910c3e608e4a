#include "storage/node/internal/follower_reads.h"

#include <algorithm>

#include "common/sys/clock.h"
#include "common/sys/pause.h"

namespace helios::storage {

namespace {

constexpr int64_t kLagUsMax = sys::kMicrosPerSecond;
constexpr int64_t kLookIntervalUs = 500;
constexpr size_t kClosedSpacesMax = 4096;

Status IsBehind() {
  return Error(ErrorCode::kCannotConnectNow).Message("a follower is too far behind its leader");
}

}  // namespace

Result<Timestamp> FollowerReads::Bound() {
  const sys::MutexLock lock(mutex_);
  if (bound_ != 0) return bound_;
  HELIOS_TRY(hidb::StorageService* const clock, environment_.groups->Find(0));
  HELIOS_TRY(const hidb::TimestampBlock now, clock->across_groups().DrawTimestamps({}));
  environment_.note_bound(now.first);
  return bound_ = now.first;
}

Status FollowerReads::AwaitPosition(uint64_t position) {
  for (int64_t waited_us = 0; environment_.log.State().applied < position;
       waited_us += kLookIntervalUs) {
    if (waited_us > kLagUsMax) return IsBehind();
    sys::Pause(kLookIntervalUs);
  }
  return Status::Ok();
}

Status FollowerReads::CatchUp(std::span<const ReadArea> areas, Timestamp snapshot) {
  if (snapshot == kTimestampMax) return IsBehind();
  HELIOS_TRY(const Timestamp bound, Bound());
  snapshot = std::max(snapshot, bound);
  std::vector<hidb::KeySearch> open;
  sys::MutexLock lock(mutex_);
  if (closed_.size() > kClosedSpacesMax) closed_.clear();
  for (const ReadArea& area : areas) {
    if (closed_[area.space] < snapshot) open.push_back({area.space, {}});
  }
  lock.Unlock();
  if (open.empty()) return Status::Ok();

  // For any read, the leader waits for the commits and ends the branches that it shows.
  HELIOS_TRY(hidb::StorageService* const leader, environment_.groups->Find(environment_.group));
  HELIOS_TRY(leader->FindFirst(open, {.timestamp = snapshot}));
  const hidb::ReplicationState state = leader->Replication();
  if (!state.is_replicated) return IsBehind();
  HELIOS_TRY(AwaitPosition(state.written));
  environment_.show_up_to(snapshot);
  lock.Lock();
  for (const hidb::KeySearch& one : open)
    closed_[one.space] = std::max(closed_[one.space], snapshot);
  return Status::Ok();
}

}  // namespace helios::storage
