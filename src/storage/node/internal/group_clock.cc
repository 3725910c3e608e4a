#include "storage/node/internal/group_clock.h"

#include <algorithm>

#include "common/base/check.h"

namespace helios::storage {

Result<Timestamp> GroupClock::Draw(uint64_t count) {
  HELIOS_TRY(hidb::StorageService* const clock, groups_.Find(0));
  hidb::TimestampRequest request{.count = count, .group = group_};
  {
    const sys::MutexLock lock(mutex_);
    for (const auto& [txn, answer] : commits_) {
      if (answer == Answer::kNone) request.commits.push_back(txn);
    }
  }
  HELIOS_TRY(const hidb::TimestampBlock block, clock->across_groups().DrawTimestamps(request));
  // Draws follow each other, so nobody else writes meanwhile.
  watermark_.store(std::max(watermark(), block.watermark), std::memory_order_release);
  const sys::MutexLock lock(mutex_);
  for (const TxnId txn : request.commits) {
    const auto commit = commits_.find(txn);
    if (commit == commits_.end()) continue;
    commit->second = std::ranges::count(block.lost, txn) > 0 ? Answer::kLost : Answer::kMayCommit;
  }
  return block.first;
}

void GroupClock::BeginCommit(TxnId txn) {
  const sys::MutexLock lock(mutex_);
  commits_[txn] = Answer::kNone;
}

void GroupClock::EndCommit(TxnId txn) {
  const sys::MutexLock lock(mutex_);
  commits_.erase(txn);
}

Status GroupClock::CheckCommit(TxnId txn) const {
  const sys::MutexLock lock(mutex_);
  const auto commit = commits_.find(txn);
  // It was prepared before, and needs its server no more.
  if (commit == commits_.end()) return Status::Ok();
  HELIOS_CHECK(commit->second != Answer::kNone);
  if (commit->second == Answer::kMayCommit) return Status::Ok();
  return Error(ErrorCode::kSerializationFailure)
      .Message("could not commit: the transaction has lost its locks on tables")
      .Detail(
          "The metadata group has another leader, or has not heard from the compute node for too "
          "long.")
      .Hint("The transaction might succeed if retried.");
}

}  // namespace helios::storage
