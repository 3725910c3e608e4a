#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <vector>

#include "common/sys/clock.h"
#include "common/sys/metrics.h"
#include "storage_api/groups.h"
#include "storage_api/storage_service.h"

namespace helios::router {

struct Participant;
struct Transaction;
class GroupGate;

// Commits a transaction in several groups atomically (docs/adr/0049-one-clock-for-all-groups.md).
//
// The commit condition: a transaction is committed if and only if the replicated log of its
// deciding group holds the decision. That entry also holds the group's own writes.
//
// 1. All other participants prepare: each logs its branch, with writes and locks.
// 2. The deciding group draws the timestamp and logs the decision. The client gets its answer.
// 3. The branches are committed in the background. Until then they are in doubt.
//
// Failures:
// - A participant does not prepare, or the deciding group refuses: the caller rolls back.
// - The answer to the decision is lost: the deciding group is asked for the outcome. If it stays
//   silent, the client gets 40003, and no branch is rolled back.
// - Step 3 fails, or this compute node dies: readers of a branch, and its group's maintenance, ask
//   the deciding group and end the branch (storage/node/internal/across_groups.h).
// - A participant changes its leader before it prepares: the locks are gone, so it refuses (40001).
//   Afterwards, the new leader restores the branch from the log.
// - The deciding group loses its quorum: the branches stay in doubt, and keep their locks.
//
// Thread safety: any thread; calls for one transaction one at a time. Lifetime: longer than the
// tasks that it gives to `run_beside`.
class TwoPhaseCommit {
 public:
  struct Environment {
    hidb::StorageService& metadata;
    GroupGate& gate;
    const sys::Clock& clock;
    int64_t outcome_patience_us = 0;
    // As the functions of Router with these names.
    std::function<Result<hidb::StorageService*>(Transaction*, hidb::GroupId)> join;
    std::function<Status(std::span<const hidb::GroupId>,
                         const std::function<Status(hidb::GroupId)>&)>
        on_each;
    std::function<bool(std::function<void()>)> run_beside;
  };
  explicit TwoPhaseCommit(Environment environment);

  // A single participant commits in one phase. After an error, the caller rolls back.
  Result<Timestamp> Commit(const hidb::CommitRequest& request, Transaction* txn,
                           std::span<Participant> participants);
  // PREPARE TRANSACTION: step 1, after which group 0 stores its own part. It is the first
  // participant.
  Status PrepareForClient(hidb::PrepareRequest request, const hidb::CommitRequest& commit,
                          Transaction* txn, std::span<Participant> participants);
  // COMMIT PREPARED and ROLLBACK PREPARED: steps 2 and 3.
  Status EndForClient(TxnId txn, bool commits);
  // In all data groups that the transaction has joined.
  void RollBack(const Transaction& txn);

 private:
  Status Prepare(const hidb::CommitRequest& request, Transaction* txn, const Participant& decider,
                 std::span<Participant> participants);
  Result<Timestamp> Decide(const hidb::CommitRequest& request, Transaction* txn,
                           const Participant& decider, const std::vector<hidb::GroupId>& branches);
  Result<Timestamp> FindOutcome(Transaction* txn, hidb::GroupId decider, int64_t sent_us,
                                Status lost);
  void EndBranches(TxnId txn, const hidb::Decision& decision,
                   std::span<const hidb::GroupId> branches);
  void EndBranchesBeside(TxnId txn, Timestamp timestamp, std::span<const hidb::GroupId> branches);
  void ReportSecondPhase(TxnId txn, const Status& status);

  const Environment environment_;
  sys::Counter& committed_;
  sys::Counter& rolled_back_;
  sys::Counter& unknown_;
  sys::Counter& second_phase_failures_;
  sys::Histogram& seconds_;
};

}  // namespace helios::router
