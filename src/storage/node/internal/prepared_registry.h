#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <unordered_set>
#include <vector>

#include "common/base/memory.h"
#include "common/sys/clock.h"
#include "common/sys/mutex.h"
#include "storage/kv/kv_store.h"
#include "storage/node/commit_log.h"
#include "storage/node/internal/branch_keys.h"
#include "storage/node/internal/commit_validator.h"
#include "storage/node/internal/decisions.h"
#include "storage/node/internal/outcomes.h"
#include "storage/node/internal/prepared_record.h"
#include "storage/node/internal/staged_registry.h"
#include "storage/txn/lock_table.h"
#include "storage_api/groups.h"
#include "storage_api/prepared.h"
#include "storage_api/storage_service.h"

namespace helios::storage {

// The transactions between the two phases of their commit (docs/adr/0043-prepared-transactions.md).
// Each has one record in the store, with all that its commit needs. The batch of the commit deletes
// the record, so that after a crash the transaction is either prepared or committed.
//
// The locks stay with the transaction while the process lives, and a start takes them again before
// anybody else can.
//
// Branches of transactions over several groups are prepared in the same way
// (docs/adr/0049-one-clock-for-all-groups.md). Clients do not see them, and the deciding group says
// under which timestamp they are committed.
//
// Thread safety: all calls, from any thread; Load comes first.
class PreparedRegistry final : public hidb::PreparedTransactions {
 public:
  struct Environment {
    kv::KvStore& store;
    CommitLog& log;
    txn::LockTable& locks;
    StagedRegistry& staged;
    Outcomes& outcomes;
    Decisions& decisions;
    CommitValidator& validator;
    const sys::Clock& clock;
    bool is_follower = false;  // Then another node ends them.
    std::function<Status(TxnId, hidb::WriteSet*)> stage;
    // Under this timestamp, or a new one if it is 0.
    std::function<Status(const hidb::CommitRequest&, Timestamp)> commit;
    // Ends a transaction that has nothing left to write.
    std::function<Status(TxnId)> finish;
  };
  explicit PreparedRegistry(Environment environment) : environment_(std::move(environment)) {}

  // Brings back those of an earlier process. Returns the staged timestamps that they own,
  // ascending: these versions must stay.
  Result<std::vector<Timestamp>> Load();
  // Adds to the batch of a commit that the transaction is not prepared any more, if it was.
  void AddCommit(TxnId txn, kv::WriteBatch* batch) const;

  Status Prepare(const hidb::PrepareRequest& request) override;
  Result<std::vector<hidb::PreparedTransaction>> List() override;
  Status Commit(TxnId txn) override;
  Status Rollback(TxnId txn) override;

  // --- branches
  struct Branch {
    TxnId txn;
    hidb::GroupId decider = 0;
    int64_t prepared_us = 0;  // From ListBranches.
  };
  // Errors as of Prepare.
  Status PrepareBranch(const hidb::BranchRequest& request);
  // Commits a branch under `timestamp`, or rolls it back if that is 0. Waits while somebody else
  // prepares or ends it. Nothing if there is none.
  Status EndBranch(TxnId txn, Timestamp timestamp);
  bool has_branches() const { return branch_count_.load(std::memory_order_acquire) != 0; }
  // Prepared branches that write to one of the areas, and may be committed. A branch is found until
  // readers find what it has written.
  std::vector<Branch> FindBranches(std::span<const ReadArea> areas) const;
  // Those that were prepared until `prepared_us`.
  std::vector<Branch> ListBranches(int64_t prepared_us) const;
  // The largest id if there is no branch.
  TxnId OldestBranch() const;
  // Whether the store has any. For a follower, who does not know them otherwise.
  Result<bool> HasStoredBranches() const;

 private:
  enum class State : uint8_t { kPreparing, kPrepared, kEnding };
  struct BranchState {
    hidb::GroupId decider = 0;
    BranchKeys keys;
    int64_t prepared_us = 0;
  };
  struct Entry {
    std::string gid;
    std::string note;
    State state = State::kPreparing;
    std::shared_ptr<const BranchState> branch = nullptr;  // Null: a client prepared it.
    std::vector<hidb::GroupId> decides_for = {};
  };

  // Takes a place, and the gid.
  Status Enter(const hidb::PrepareRequest& request);
  void AddEntry(TxnId txn, Entry entry) HELIOS_REQUIRES(mutex_);
  void SetPrepared(TxnId txn);
  std::shared_ptr<const BranchState> StateOf(const PreparedBranch& branch,
                                             const hidb::WriteSet& writes) const;
  Status Store(const hidb::PrepareRequest& request);
  Status Validate(const hidb::CommitRequest& commit, PreparedRecord* record);
  Status Append(TxnId txn, const PreparedRecord& record, const hidb::WriteSet& writes);
  Status Restore(TxnId txn, std::string_view bytes, std::vector<Timestamp>* staged);
  Result<std::vector<hidb::PreparedTransaction>> ListStored() const;
  Status End(TxnId txn, const std::function<Status()>& end);
  Status CommitStored(TxnId txn, Timestamp timestamp);
  Status EndUnwritten(TxnId txn, bool is_committed);
  void Forget(TxnId txn);

  const Environment environment_;
  // Counts the writes that a commit reads back: no more than a record has.
  MemoryTracker memory_{"prepared transactions", 0};
  mutable sys::Mutex mutex_;
  sys::CondVar changed_;  // The state of a branch, or its entry is gone.
  std::map<uint64_t, Entry> entries_ HELIOS_GUARDED_BY(mutex_);     // By transaction.
  std::unordered_set<std::string> gids_ HELIOS_GUARDED_BY(mutex_);  // Of those without a branch.
  // Of the entries, and of the branches among them. Most servers have none. A count rises before a
  // transaction can be committed, and falls after readers find what it has written.
  std::atomic<size_t> count_{0};
  std::atomic<size_t> branch_count_{0};
};

}  // namespace helios::storage
