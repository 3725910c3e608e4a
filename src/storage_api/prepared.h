#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "common/base/ids.h"
#include "common/base/status.h"
#include "storage_api/read_set.h"
#include "storage_api/write_set.h"

namespace helios::hidb {

struct PrepareRequest {
  TxnId txn;
  uint64_t owner = 0;  // Holds the locks from now on, as of StorageService::BeginTransaction.
  std::string gid;     // The client's name for the transaction.
  std::string note;    // What List gives back; it means nothing to storage.
  WriteSet* writes = nullptr;
  // Of a serializable transaction, as in CommitRequest.
  const ReadSet* reads = nullptr;
  Timestamp snapshot = 0;
  size_t count_max = 0;  // Of prepared transactions, with this one.
  // Data groups that have prepared their parts. The commit is the decision for them.
  std::vector<uint32_t> branches = {};
};

struct PreparedTransaction {
  TxnId txn;
  std::string gid;
  std::string note;
  std::vector<uint32_t> branches = {};
};

// The part of a transaction that a group has prepared, and whose decision it does not know yet.
struct InDoubtBranch {
  TxnId txn;
  uint32_t group = 0;
  uint32_t decider = 0;
  int64_t age_us = 0;  // Since it was prepared, or the group's leader has restored it.
};

// Transactions between the two phases of their commit (docs/adr/0043-prepared-transactions.md).
// They outlive their session, the process and, in a group, the leader. Until they end they keep
// their locks.
//
// Thread safety: all calls, from any thread.
class PreparedTransactions {
 public:
  // Returns when the transaction is durable, and can be committed whatever happens. Its session has
  // nothing to do with it any more. 42710 when the gid is in use, 53200 when there are too many,
  // 40001 as of a commit, 54000 when it holds too many locks. After an error it is as before, and
  // must be aborted.
  virtual Status Prepare(const PrepareRequest& request) = 0;
  virtual Result<std::vector<PreparedTransaction>> List() = 0;
  // Of commits over several groups. Those of a group that does not answer are missing.
  virtual std::vector<InDoubtBranch> ListInDoubt() { return {}; }
  // Commits or rolls back. 42704 when there is no such transaction any more, 55000 while somebody
  // else ends it. After any other error it is still prepared.
  virtual Status Commit(TxnId txn) = 0;
  virtual Status Rollback(TxnId txn) = 0;

 protected:
  ~PreparedTransactions() = default;
};

}  // namespace helios::hidb
