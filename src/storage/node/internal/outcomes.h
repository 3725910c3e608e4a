#pragma once

#include <atomic>
#include <unordered_set>

#include "common/base/ids.h"
#include "common/sys/mutex.h"
#include "storage/kv/kv_store.h"
#include "storage/node/commit_log.h"
#include "storage_api/replication.h"

namespace helios::storage {

// How transactions ended, for those whose id a client was told. The id is in the log before the
// client gets it. So an id without a commit is known to have been rolled back.
//
// Thread safety: all calls, from any thread.
class Outcomes {
 public:
  Outcomes(kv::KvStore& store, CommitLog& log) : store_(store), log_(log) {}

  Status Keep(TxnId txn);
  bool IsKept(TxnId txn) const;
  // If the outcome is kept, adds to the batch of the commit that the transaction has committed.
  void AddCommit(TxnId txn, kv::WriteBatch* batch) const;
  // For a transaction that outlives its process: its outcome is kept if it was before.
  Status Resume(TxnId txn);
  // At the transaction's end.
  void End(TxnId txn);
  // What the log says: kInProgress where nothing says that it has ended.
  Result<hidb::TransactionOutcome> Find(TxnId txn) const;

 private:
  kv::KvStore& store_;
  CommitLog& log_;
  mutable sys::Mutex mutex_;
  std::unordered_set<uint64_t> open_ HELIOS_GUARDED_BY(mutex_);
  std::atomic<size_t> open_count_{0};
  uint64_t kept_count_ HELIOS_GUARDED_BY(mutex_) = 0;
};

}  // namespace helios::storage
