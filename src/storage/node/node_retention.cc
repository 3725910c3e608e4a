// How long old versions of rows are kept.
#include <algorithm>
#include <cstdint>

#include "storage/node/commit_log.h"
#include "storage/node/internal/group_clock.h"
#include "storage/node/internal/local_keys.h"
#include "storage/node/internal/staged_registry.h"
#include "storage/node/node.h"
#include "storage/txn/snapshot_registry.h"
#include "storage/txn/timestamp_oracle.h"

namespace helios::storage {

// No snapshot in use, now or later, is older. Those of a data group are taken in group 0.
Timestamp Node::OldestSnapshot() const {
  const Timestamp oldest = snapshots_->Oldest();
  if (options_.is_follower && is_data_group()) return std::min(oldest, followed_watermark_.load());
  return group_clock_ == nullptr ? oldest : std::min(oldest, group_clock_->watermark());
}

// Staged timestamps that are committed for every reader become ordinary ones.
void Node::SettleStaged() {
  const std::vector<Timestamp> settled = staged_->Settle(OldestSnapshot());
  if (options_.groups == nullptr || options_.is_follower || settled.empty()) return;
  const std::unique_ptr<kv::WriteBatch> batch = log_->NewBatch();
  for (const Timestamp staged : settled) batch->Delete(kv::Family::kLocal, LateKey(staged));
  // What stays after an error is settled by the next start.
  static_cast<void>(log_->Append(batch.get(), {}).ok());
}

// Below it, garbage collection takes what nobody can see any more. Staged timestamps stay above it
// until they are ordinary: below it, a version counts as committed.
Timestamp Node::Watermark() const {
  // Compactions start with the store, before it is known what is staged.
  if (!ready_.load(std::memory_order_acquire)) return 0;
  // First the snapshots: who stages after that does it above them.
  const Timestamp oldest = OldestSnapshot();
  Timestamp watermark = std::min({oldest, staged_->Lowest() - 1, log_->restart_point()});
  if (options_.is_follower) watermark = std::min(watermark, followed_watermark_.load());
  if (options_.gc_grace_us > 0) {
    const int64_t graced_us = clock_.UnixMicros() - options_.gc_grace_us;
    watermark =
        std::min(watermark, txn::TimestampOracle::FromUnixMicros(std::max<int64_t>(graced_us, 0)));
  }
  return watermark;
}

}  // namespace helios::storage
