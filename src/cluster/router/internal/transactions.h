#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <unordered_map>
#include <vector>

#include "cluster/router/internal/divided_writes.h"
#include "common/base/ids.h"
#include "common/sys/mutex.h"
#include "storage_api/groups.h"

namespace helios::router {

// What the router knows of a transaction. Thread safety: none, as calls for it come one at a time.
struct Transaction {
  TxnId id;
  uint64_t owner = 0;
  std::vector<hidb::GroupId> joined;  // Data groups that know it, in the order of joining.
  bool is_decided_in_first = false;   // Group 0 keeps its outcome, or its client prepares it.
  // Its branches may be prepared: they need more than Abort.
  bool may_be_prepared = false;
  // Nobody could say whether it was committed. Its branches wait for the deciding group.
  bool is_unknown = false;
  // Which data group has its staged writes of a timestamp. The others lie in group 0.
  std::map<Timestamp, hidb::GroupId> staged;
  WriteCounts staged_counts;
  // Places in the order of its locks, which LockMark has given out: of group 0, then of `joined`.
  std::vector<std::vector<uint64_t>> marks;

  bool HasJoined(hidb::GroupId group) const;
};

// The transactions that have not ended.
//
// Thread safety: all calls, from any thread.
class Transactions {
 public:
  void Begin(TxnId txn, uint64_t owner);
  // Null: it is not known. Valid until End.
  Transaction* Find(TxnId txn) const;
  void End(TxnId txn);

 private:
  struct alignas(64) Shard {
    mutable sys::Mutex mutex;
    std::unordered_map<uint64_t, std::unique_ptr<Transaction>> transactions
        HELIOS_GUARDED_BY(mutex);
  };
  static constexpr size_t kShardCount = 16;

  std::array<Shard, kShardCount> shards_;
};

}  // namespace helios::router
