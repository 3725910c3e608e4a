#pragma once

#include <atomic>
#include <cstdint>
#include <map>

#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/sys/mutex.h"
#include "storage/txn/timestamp_source.h"
#include "storage_api/groups.h"

namespace helios::storage {

// The clock of group 0, as a data group reads it. Each draw also asks whether the transactions that
// are about to commit still have their locks on tables (docs/adr/0068-several-sql-servers.md).
//
// Thread safety: all calls, from any thread.
class GroupClock final : public txn::TimestampSource {
 public:
  GroupClock(hidb::Groups& groups, hidb::GroupId group) : groups_(groups), group_(group) {}

  Result<Timestamp> Draw(uint64_t count) override;
  // No snapshot in use, now or later, is older. All snapshots are taken in group 0.
  Timestamp watermark() const { return watermark_.load(std::memory_order_acquire); }

  // Draws that begin from now on ask about the transaction, until one has an answer.
  void BeginCommit(TxnId txn);
  void EndCommit(TxnId txn);
  // 40001 if group 0 has said that the transaction must not commit. Requires: its timestamp is
  // drawn.
  Status CheckCommit(TxnId txn) const;

 private:
  enum class Answer : uint8_t { kNone, kMayCommit, kLost };

  hidb::Groups& groups_;
  const hidb::GroupId group_;
  std::atomic<Timestamp> watermark_{0};  // Only rises.
  mutable sys::Mutex mutex_;
  std::map<TxnId, Answer> commits_ HELIOS_GUARDED_BY(mutex_);
};

}  // namespace helios::storage
