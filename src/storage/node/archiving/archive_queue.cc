#include "storage/node/archiving/archive_queue.h"

#include <chrono>

#include "common/sys/deadline.h"

namespace helios::storage {
namespace {

// Smaller records are not those of loads, and some of them are written under a mutex.
constexpr size_t kPacedBytesMin = 16 << 10;
constexpr std::chrono::seconds kPacedPatience(5);

}  // namespace

ArchiveState ArchiveQueue::state() const {
  const sys::MutexLock lock(mutex_);
  return state_;
}

Status ArchiveQueue::Load() {
  HELIOS_TRY(const ArchiveState state,
             ReadArchiveState(*store_.NewIterator(kv::Family::kRaft, {})));
  Show(state);
  return Status::Ok();
}

void ArchiveQueue::Show(const ArchiveState& state) {
  const sys::MutexLock lock(mutex_);
  if (state.taken.position != state_.taken.position) drained_.notify_all();
  state_ = state;
}

Status ArchiveQueue::Read(uint64_t first, uint64_t last, const Visit& visit) {
  // Otherwise the archive could get a commit that a power failure takes from the store.
  HELIOS_TRY(store_.Sync());
  if (first > last) return Status::Ok();
  const auto iterator = store_.NewIterator(
      kv::Family::kRaft,
      {.lower = QueueKey(first), .upper = QueueKey(last + 1), .fill_cache = false});
  iterator->SeekToFirst();
  for (uint64_t position = first; position <= last; ++position, iterator->Next()) {
    ArchiveMark mark;
    if (!iterator->Valid() || !DecodeQueueKey(iterator->key(), &mark) ||
        mark.position != position) {
      HELIOS_TRY(iterator->status());
      return Error(ErrorCode::kDataCorrupted)
          .Message("record {} is missing in the queue for the archive", position);
    }
    if (!visit(mark, iterator->value())) break;
  }
  return Status::Ok();
}

void ArchiveQueue::Reclaim() {
  const uint64_t taken = state().taken.position;
  // The files go at once. By then the log must have what removes their records.
  if (store_.Sync().ok()) store_.ReclaimRange(kv::Family::kRaft, QueueKey(0), QueueKey(taken + 1));
}

void ArchiveQueue::SetDraining(bool is_draining) {
  const sys::MutexLock lock(mutex_);
  is_draining_ = is_draining;
  drained_.notify_all();
}

void ArchiveQueue::AwaitRoom(size_t byte_count, const CommitLog::Commit& commit) {
  // A timestamp in flight holds back all later commits.
  if (byte_count < kPacedBytesMin || commit.timestamp != 0) return;
  sys::MutexLock lock(mutex_);
  while (is_draining_ && state_.mode == QueueMode::kOpen && state_.queued_bytes() > 0 &&
         state_.queued_bytes() + byte_count > state_.bytes_max / 2) {
    if (!drained_.WaitUntil(lock, sys::DeadlineAfter(kPacedPatience))) is_draining_ = false;
  }
}

Status EndArchiving(kv::KvStore& store) {
  HELIOS_TRY(ArchiveState state, ReadArchiveState(*store.NewIterator(kv::Family::kRaft, {})));
  if (state.mode == QueueMode::kOff) return Status::Ok();
  const std::unique_ptr<kv::WriteBatch> batch = store.NewBatch();
  batch->SetFreesSpace();
  EndQueue(&state, batch.get());
  HELIOS_TRY(store.Write(batch.get(), /*sync=*/true));
  store.ReclaimRange(kv::Family::kRaft, QueueKey(0), QueueKey(state.last.position + 1));
  return Status::Ok();
}

}  // namespace helios::storage
