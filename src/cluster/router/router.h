#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "cluster/router/gather.h"
#include "cluster/router/space_map.h"
#include "common/base/memory.h"
#include "common/sys/clock.h"
#include "common/sys/thread.h"
#include "storage_api/bulk_load.h"
#include "storage_api/groups.h"
#include "storage_api/prepared.h"
#include "storage_api/storage_service.h"

namespace helios::router {

struct Transaction;
struct GroupSearch;
struct LockShare;
struct Participant;
class GroupGate;
class LongWaits;
class RowIds;
class SpaceStatisticsCache;
class Transactions;
class TwoPhaseCommit;

struct RouterOptions {
  hidb::Groups* groups = nullptr;
  const SpaceMap* spaces = nullptr;
  const sys::Clock* clock = nullptr;  // Null: the machine's.
  // Of the leader of group 0. None: no transaction has begun under it yet.
  TxnId first_txn = {};
  // Of a server whose group 0 is remote: OK if that still keeps this server's locks and snapshots.
  // It is asked after each read in a data group. Null: group 0 is here.
  std::function<Status()> check_lease = nullptr;
  // Leads to a follower of a data group, which then gets the scans. Null: leaders get all.
  std::function<Result<hidb::StorageService*>(hidb::GroupId)> find_follower = nullptr;
  // So long a request for a lock waits before somebody looks for deadlocks over several groups.
  int64_t deadlock_patience_us = sys::kMicrosPerSecond;
  // So long a commit looks for its outcome where a group does not answer.
  int64_t outcome_patience_us = 5 * sys::kMicrosPerSecond;
  // Runs a task beside its caller; false: it cannot, and the caller does it. Whoever sets this lets
  // all tasks end before the router goes. Null: the router has threads for them.
  std::function<bool(std::function<void()> task)> run_beside;
};

// Storage that lies in several groups, as the server that runs SQL sees it: each call goes to the
// group that has the space, or, of a sharded table, to those that have the rows
// (docs/adr/0050-shards-by-key.md). Snapshots, locks on tables, the catalog, OIDs and sequences are
// those of group 0. A transaction may write in several groups
// (docs/adr/0049-one-clock-for-all-groups.md).
//
// Thread safety: as StorageService. Lifetime: shorter than what the options name; longer than its
// leases and streams.
class Router final : public hidb::StorageService, public hidb::BulkLoader {
 public:
  // Transactions that an earlier server has left in a data group are ended before the first call
  // there.
  static Result<std::unique_ptr<Router>> Open(const RouterOptions& options);
  ~Router() override;
  // After a failover of group 0: as RouterOptions::first_txn.
  void SetFirstTransaction(TxnId first_txn);

  Result<std::unique_ptr<hidb::SnapshotLease>> AcquireSnapshot(
      hidb::SnapshotHorizon horizon = hidb::SnapshotHorizon::kDurable) override;
  Result<std::unique_ptr<hidb::ScanStream>> Scan(hidb::ScanRequest request) override;
  Result<std::vector<hidb::KeyRange>> SplitRange(hidb::SpaceId space, const hidb::KeyRange& range,
                                                 size_t part_count) override;
  Status Get(const hidb::GetRequest& request, Chunk* out, std::vector<bool>* found) override;
  Result<bool> Exists(hidb::SpaceId space, const hidb::KeyRange& range, const hidb::ReadView& view,
                      std::string* key) override;
  Result<std::vector<std::optional<std::string>>> FindFirst(
      std::span<const hidb::KeySearch> searches, const hidb::ReadView& view) override;
  uint64_t EstimateRows(hidb::SpaceId space) override;
  hidb::SpaceStatistics Statistics(hidb::SpaceId space) override;
  std::vector<hidb::GroupStatistics> StatisticsByGroup(hidb::SpaceId space) override;
  Status MakeSegments(const std::shared_ptr<const hidb::TableLayout>& table) override;
  std::vector<hidb::SegmentState> ListSegments(hidb::SpaceId table) override;

  TxnId BeginTransaction(uint64_t owner) override;
  Result<hidb::BegunStatement> BeginStatement(const hidb::StatementRequest& request) override;
  hidb::OpenTransactions ListOpenTransactions() override;
  Result<std::vector<hidb::RowLockOutcome>> LockRows(const hidb::RowLockRequest& request) override;
  Status LockAndGet(const hidb::RowLockRequest& lock, const hidb::GetRequest& read,
                    hidb::LockedRows* out) override;
  Result<hidb::TakenKeys> ClaimKeys(hidb::RowLockRequest lock,
                                    std::span<const hidb::KeyClaim> claims,
                                    const hidb::ReadView& view) override;
  Status LockTable(TxnId txn, hidb::SpaceId object, hidb::TableLockMode mode,
                   const hidb::LockOptions& options) override;
  Status AwaitTableHolders(TxnId txn, hidb::SpaceId object, hidb::TableLockMode mode,
                           const hidb::LockOptions& options) override;
  std::vector<hidb::LockState> Locks(hidb::LockScope scope) override;
  Status FillIndex(hidb::SpaceId index, std::span<const hidb::IndexEntry> entries) override;
  Status OpenVectorIndex(const hidb::IndexLayout& index,
                         const hidb::VectorIndexBuild& build) override;
  Status CheckVectorMemory(const hidb::IndexLayout& index, uint64_t vector_count) override;
  uint64_t LockMark(TxnId txn) override;
  void ReleaseLocks(TxnId txn, uint64_t mark) override;
  Result<Timestamp> Commit(const hidb::CommitRequest& request) override;
  void Abort(TxnId txn) override;
  Status StageWrites(TxnId txn, hidb::WriteSet* writes) override;
  bool takes_loads() const override;
  Status MaterializeRows(hidb::SpaceId table, const std::function<bool()>& stop) override;
  Result<std::unique_ptr<hidb::BulkLoad>> BeginBulkLoad(
      const hidb::BulkLoadRequest& request) override;

  Result<uint64_t> AllocateRowIds(hidb::SpaceId space, uint64_t count) override;
  Result<uint32_t> AllocateOids(uint32_t count) override;
  Result<int64_t> NextSequenceValue(hidb::SpaceId sequence,
                                    const hidb::SequenceOptions& options) override;
  Result<hidb::SequenceRange> TakeSequenceValues(hidb::SpaceId sequence,
                                                 const hidb::SequenceOptions& options,
                                                 uint32_t count) override;
  Status SetSequence(hidb::SpaceId sequence, const hidb::SequenceState& state) override;
  Result<hidb::SequenceState> ReadSequence(hidb::SpaceId sequence,
                                           const hidb::SequenceOptions& options) override;

  hidb::PreparedTransactions& prepared() override;
  hidb::GroupTransactions& across_groups() override;
  Status KeepOutcome(TxnId txn) override;
  Result<hidb::TransactionOutcome> OutcomeOf(TxnId txn) override;
  bool is_follower() const override;
  hidb::ReplicationState Replication() override;
  Result<std::vector<hidb::CatalogRecord>> LoadCatalog() override;
  uint64_t CatalogVersion() override;

 private:
  class Prepared;

  Router(const RouterOptions& options, hidb::StorageService& first);

  Result<uint64_t> AllocateSharded(hidb::SpaceId space, uint64_t count);
  // The service that has the space. 0A000 if several have a part of it.
  Result<hidb::StorageService*> Reach(hidb::SpaceId space);
  // For calls without a transaction.
  Result<hidb::StorageService*> ReachGroup(hidb::GroupId group);

  Result<std::unique_ptr<hidb::ScanStream>> ScanGroups(hidb::ScanRequest request,
                                                       const GatherEnvironment& groups);
  Status CheckLease() const;

  // --- router_locks.cc
  // Those in which a transaction of any compute node may have locks, ascending.
  std::vector<hidb::GroupId> ListDataGroups() const;
  Result<hidb::StorageService*> Join(Transaction* txn, hidb::GroupId group);
  std::optional<hidb::GroupId> GroupOfLocks(const hidb::RowLockRequest& request,
                                            std::vector<hidb::GroupId>* groups) const;
  Result<std::vector<hidb::RowLockOutcome>> LockInOrder(const hidb::RowLockRequest& request,
                                                        const std::vector<hidb::GroupId>& groups);
  Status LockBeside(const hidb::RowLockRequest& request, bool only_free,
                    std::span<LockShare> shares);
  Status GiveBack(TxnId txn, std::span<LockShare> shares);
  Status EndDeadlock();

  // --- gather_reads.cc: of sharded tables
  using Shards = std::shared_ptr<const hidb::ShardMap>;
  Result<std::unique_ptr<hidb::ScanStream>> ScanShards(hidb::ScanRequest request,
                                                       const GatherEnvironment& groups,
                                                       const Shards& shards);
  Status GetFromShards(const hidb::GetRequest& request, const hidb::ShardMap& shards, Chunk* out,
                       std::vector<bool>* found);
  Result<std::vector<hidb::KeyRange>> SplitShards(const hidb::ShardMap& shards, hidb::SpaceId space,
                                                  const hidb::KeyRange& range, size_t part_count);
  // None: not all groups have answered.
  std::optional<hidb::SpaceStatistics> SumStatistics(hidb::SpaceId space);

  // --- router_claims.cc
  Result<std::optional<hidb::TakenKeys>> ClaimFree(
      const hidb::RowLockRequest& lock, std::span<const hidb::KeyClaim> claims,
      const hidb::ReadView& view, const std::shared_ptr<const hidb::ShardMap>& shards,
      Transaction* txn);
  Result<hidb::TakenKeys> FindTaken(std::span<const hidb::KeyClaim> claims,
                                    const hidb::ReadView& view);
  Result<std::vector<std::optional<std::string>>> AskForFirst(std::span<GroupSearch> places,
                                                              size_t search_count,
                                                              const hidb::ReadView& view);

  // --- router_commit.cc
  Result<std::vector<Participant>> Divide(const hidb::CommitRequest& request,
                                          const Transaction& txn);
  // As ElasticPool::Submit.
  bool RunBeside(std::function<void()> task, bool urgent = false);
  // Calls `work` for each group, side by side, and returns the first error.
  Status OnEach(std::span<const hidb::GroupId> groups,
                const std::function<Status(hidb::GroupId)>& work);
  // The same for the numbers below `count`.
  Status OnEachOf(size_t count, const std::function<Status(size_t)>& work);

  const RouterOptions options_;
  const sys::Clock& clock_;
  const SpaceMap& spaces_;
  hidb::StorageService& first_;  // Group 0.
  MemoryTracker memory_{"writes in several groups", 0};
  std::unique_ptr<GroupGate> gate_;
  std::unique_ptr<Transactions> transactions_;
  std::unique_ptr<RowIds> row_ids_;
  std::unique_ptr<SpaceStatisticsCache> statistics_;
  std::unique_ptr<Prepared> prepared_;
  std::unique_ptr<TwoPhaseCommit> two_phase_;
  const GatherEnvironment gather_;
  GatherEnvironment followers_ = gather_;
  sys::ElasticPool pool_;  // Ends branches, and makes calls side by side.
  std::unique_ptr<LongWaits> long_waits_;
};

}  // namespace helios::router
