#pragma once

#include <atomic>
#include <deque>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "common/sys/clock.h"
#include "common/sys/mutex.h"
#include "storage/kv/kv_store.h"
#include "storage/node/commit_log.h"
#include "storage/node/internal/branch_keys.h"
#include "storage/node/internal/catalog_log.h"
#include "storage/node/internal/decisions.h"
#include "storage/node/internal/follower_reads.h"
#include "storage/node/internal/group_clock.h"
#include "storage/node/internal/identifiers.h"
#include "storage/node/internal/prepared_registry.h"
#include "storage/node/internal/remote_commits.h"
#include "storage/node/internal/remote_txns.h"
#include "storage/node/internal/staged_registry.h"
#include "storage/txn/lock_table.h"
#include "storage/txn/timestamp_oracle.h"
#include "storage_api/groups.h"

namespace helios::storage {

// What a node does for transactions that reach several groups, and for their readers
// (docs/adr/0049-one-clock-for-all-groups.md).
//
// Thread safety: all calls, from any thread; Load comes first.
class AcrossGroups final : public hidb::GroupTransactions {
 public:
  struct Environment {
    hidb::Groups* groups = nullptr;  // Null: there are no others.
    hidb::GroupId group = 0;
    bool is_follower = false;  // Then another node of the group answers.
    hidb::LeaderState leader;
    GroupClock* group_clock = nullptr;  // Of the leader of a data group.
    const sys::Clock& clock;
    kv::KvStore& store;
    CommitLog& log;
    txn::TimestampOracle& oracle;
    txn::LockTable& locks;
    Sequences& sequences;
    PreparedRegistry& prepared;
    Decisions& decisions;
    const StagedRegistry& staged;
    hidb::BackupParts* backup_parts = nullptr;
    hidb::Switchover* switchover = nullptr;
    sys::Mutex& catalog_mutex;  // Held by a commit to the catalog until it is visible.
    hidb::StorageService& storage;
    std::function<Timestamp()> oldest_snapshot;
    std::function<std::unique_ptr<hidb::SnapshotLease>(hidb::SnapshotHorizon)> acquire;
    std::function<Result<Timestamp>(const hidb::CommitRequest&)> commit;
    std::function<Status(TxnId)> roll_back;
    FollowerReads::Environment follower;
  };
  explicit AcrossGroups(Environment environment) : environment_(std::move(environment)) {}
  Status Load();

  // Whether transactions of group 0 are remote transactions here.
  bool is_data_group() const { return environment_.groups != nullptr && environment_.group != 0; }
  Result<RemoteTxns::Call> Enter(TxnId txn) { return remote_txns_.Enter(txn); }
  // Rolls back a remote transaction. Nothing if it has ended, or is prepared.
  Status RollBack(TxnId txn);
  // The same in group 0. While a data group may be committing the transaction, its locks stay.
  Status RollBackOwn(TxnId txn);
  // The transaction has released its locks.
  void NoteEnd(TxnId txn);
  // Requires: the mutex of the catalog is held.
  void NoteCatalog(const hidb::CommitRequest& request, Timestamp timestamp);

  // Returns when everything is there that the view must show in the areas. If it asks for the
  // newest state, or takes a newer one, it gets a timestamp, and the lease keeps that alive.
  // Otherwise there is none. `newer`: what a newer state may show.
  Result<std::unique_ptr<hidb::SnapshotLease>> BeginRead(
      std::span<const ReadArea> areas, hidb::ReadView* view,
      hidb::SnapshotHorizon newer = hidb::SnapshotHorizon::kDurable);
  // Ends the branches that write to the areas, if they are decided. Those that are not will be
  // committed above `reader`.
  Status FinishBranches(std::span<const ReadArea> areas, Timestamp reader);
  // Returns when no branch will write to the space at or below `timestamp` any more. For whoever
  // changes there what all readers see alike. Requires: readers may be at `timestamp`.
  Status AwaitWrites(hidb::SpaceId space, Timestamp timestamp);
  // Returns when all that a snapshot at `timestamp` shows is in the store, in all spaces.
  Status AwaitAll(Timestamp timestamp);
  // Ends what others have left, and forgets decisions that nobody needs. One thread calls it.
  void RunMaintenance();

  Result<hidb::TimestampBlock> DrawTimestamps(const hidb::TimestampRequest& request) override;
  Result<hidb::LeaderState> AskLeader() override;
  Result<hidb::CatalogNews> ReadCatalog(uint64_t known_version) override;
  Status CheckSnapshot(Timestamp snapshot) override;
  Result<std::string> RegisterData(const hidb::DataName& data) override;
  Status Join(TxnId txn, uint64_t owner) override;
  Status EndBefore(TxnId first) override;
  void FailWait(TxnId txn) override { environment_.locks.FailWait(txn); }
  Status Prepare(const hidb::BranchRequest& request) override;
  Result<Timestamp> Decide(const hidb::CommitRequest& request,
                           const std::vector<hidb::GroupId>& branches) override;
  Result<hidb::Decision> AskOutcome(TxnId txn, Timestamp reader) override;
  Status End(TxnId txn, const hidb::Decision& decision) override;
  Result<std::vector<hidb::InDoubtBranch>> ListBranches() override;
  Result<TxnId> OldestBranch() override;
  hidb::BackupParts* backup_parts() override { return environment_.backup_parts; }
  hidb::Switchover* switchover() override { return environment_.switchover; }

  // --- for a switchover
  TxnId first_txn() const { return environment_.leader.first_txn; }
  // Lets no data group begin another commit, and waits for those under way, except for `carried`.
  // Returns the groups that commit these.
  Result<std::map<TxnId, hidb::GroupId>> StopRemoteCommits(std::span<const TxnId> carried);
  void AllowRemoteCommits() { remote_commits_.Resume(); }
  // Takes up a transaction whose locks are restored.
  void Inherit(TxnId txn, hidb::GroupId committing_group);

 private:
  Status KeepBound(Timestamp bound);
  // Decisions below the result are so old that no router relies on them.
  Timestamp FindForgettable(Timestamp visible);
  Status CheckLeads() const;
  Status CheckDataGroup() const;
  // 40001 if writes that the reader has staged in this group were rolled back.
  Status CheckOwnWrites(const hidb::ReadView& view) const;
  Status Finish(const PreparedRegistry::Branch& branch, Timestamp reader);
  void EndLostRemoteTxns(int64_t joined_us);
  bool is_first_of_several() const {
    return environment_.groups != nullptr && environment_.group == 0;
  }
  // Waits while the group commits the transaction. False: it does not answer.
  bool AwaitRemoteCommit(TxnId txn, hidb::GroupId group);

  const Environment environment_;
  FollowerReads follower_reads_{environment_.follower};
  RemoteTxns remote_txns_;                            // Of a data group.
  RemoteCommits remote_commits_{environment_.locks};  // Of group 0, as is the next.
  CatalogLog catalog_log_;                            // Guarded by the mutex of the catalog.
  // Up to here the bound of timestamps is durable. Only rises, under the mutex.
  std::atomic<Timestamp> durable_bound_{0};
  sys::Mutex bound_mutex_;  // Held by the one who syncs for all.
  sys::Mutex names_mutex_;  // Held by the one who registers data.
  // What was visible when, oldest first. RunMaintenance alone uses these.
  struct Sighting {
    int64_t monotonic_us;
    Timestamp visible;
  };
  std::deque<Sighting> sightings_;
  Timestamp forgettable_ = 0;
};

}  // namespace helios::storage
