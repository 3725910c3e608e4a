#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "common/sys/clock.h"
#include "common/sys/fault_plan.h"
#include "common/sys/mutex.h"
#include "common/sys/thread.h"
#include "storage/kv/open.h"
#include "storage/node/commit_log.h"
#include "storage/node/data_store.h"
#include "storage/node/node_options.h"
#include "storage/node/node_parts.h"
#include "storage/txn/timestamp_oracle.h"
#include "storage_api/bulk_load.h"
#include "storage_api/storage_service.h"

namespace helios::storage {

// A storage node: rows, index entries and catalog records over one KvStore, as HIDB asks for them.
// docs/formats/kv.md says how they lie.
//
// Thread safety: all calls, from any thread. Lifetime: longer than its leases and streams.
class Node final : public hidb::StorageService, public hidb::BulkLoader {
 public:
  ~Node() override;

  Result<std::unique_ptr<hidb::SnapshotLease>> AcquireSnapshot(
      hidb::SnapshotHorizon horizon = hidb::SnapshotHorizon::kDurable) override;
  Result<std::unique_ptr<hidb::ScanStream>> Scan(hidb::ScanRequest request) override;
  Result<std::vector<hidb::KeyRange>> SplitRange(hidb::SpaceId space, const hidb::KeyRange& range,
                                                 size_t part_count) override;
  Status Get(const hidb::GetRequest& request, Chunk* out, std::vector<bool>* found) override;
  Result<bool> Exists(hidb::SpaceId space, const hidb::KeyRange& range, const hidb::ReadView& view,
                      std::string* key) override;
  Result<std::vector<std::optional<std::string>>> FindFirst(
      std::span<const hidb::KeySearch> searches, const hidb::ReadView& asked) override;
  uint64_t EstimateRows(hidb::SpaceId space) override;
  hidb::SpaceStatistics Statistics(hidb::SpaceId space) override;
  Status MakeSegments(const std::shared_ptr<const hidb::TableLayout>& table) override;
  std::vector<hidb::SegmentState> ListSegments(hidb::SpaceId table) override;

  TxnId BeginTransaction(uint64_t owner) override;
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
  Result<std::unique_ptr<hidb::BulkLoad>> BeginBulkLoad(
      const hidb::BulkLoadRequest& request) override;
  Status MaterializeRows(hidb::SpaceId table, const std::function<bool()>& stop) override;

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
  bool is_follower() const override { return options_.is_follower; }
  hidb::ReplicationState Replication() override { return log_->State(); }

  Result<std::vector<hidb::CatalogRecord>> LoadCatalog() override;
  uint64_t CatalogVersion() override { return catalog_version_.load(std::memory_order_acquire); }

  // Whether the directory was made by this start. False in memory.
  bool is_new() const { return data_->is_new(); }
  kv::Health health() const;
  NodeMetrics GetMetrics() const;
  // One round of the background thread's work. It looks at the disk, sweeps staged writes that were
  // rolled back, collects garbage that is due, and stores statistics.
  void RunMaintenance();
  // Copies the data as they are into a directory of backups, while they are read and written.
  // RestoreDataDirectory makes a data directory from one.
  Result<kv::Backup> TakeBackup(kv::BackupRequest request);
  // Null unless the options say `is_archived`.
  ArchiveQueue* archive_queue() const { return log_->archive_queue(); }
  // Collects the garbage of one space now, without waiting for a trigger. For tests: VACUUM does
  // not call it.
  Status CollectGarbage(hidb::SpaceId space);

  // For a follower. The thread that writes the records of the shared log to the store calls
  // NoteIncoming before a record, and ShowIncoming after it. Then readers see the record, as far as
  // its commits are complete.
  Status NoteIncoming(const Record& record);
  Status ShowIncoming(const Record& record);
  // All commits up to here are in the store.
  void ShowUpTo(Timestamp complete);
  // Up to where all commits are visible.
  Timestamp shown() const { return oracle_->visible(); }
  // A lease at the timestamp of a snapshot in use. Null: none is that old any more.
  std::unique_ptr<hidb::SnapshotLease> HoldSnapshot(Timestamp timestamp);
  // The oldest moment that somebody may read at, now or later.
  Timestamp Watermark() const;

 private:
  friend Result<std::unique_ptr<Node>> OpenNode(const NodeOptions& options);
  explicit Node(const NodeOptions& options);
  Status Open();
  Status Recover();
  void MaintenanceLoop();

  std::unique_ptr<hidb::SnapshotLease> LeaseOf(hidb::SnapshotHorizon horizon);
  Result<std::unique_ptr<hidb::ScanStream>> ScanHere(hidb::ScanRequest request);
  Result<bool> ExistsAt(hidb::SpaceId space, const hidb::KeyRange& range,
                        const hidb::ReadView& view, std::string* key);
  void MakeAcrossGroups();
  bool is_data_group() const { return options_.groups != nullptr && options_.group != 0; }
  Timestamp OldestSnapshot() const;
  void SettleStaged();
  Result<Timestamp> CommitHere(const hidb::CommitRequest& request);
  Status CommitBranch(const hidb::CommitRequest& request, Timestamp timestamp);
  Status NoteTemporary(std::span<const hidb::SpaceId> spaces);
  void MakeCommitQueue();
  Result<Timestamp> CommitInGroup(const hidb::CommitRequest& request);
  void AppendGroup(std::span<CommitEntry* const> group);
  Status WriteGroup(std::span<CommitEntry* const> group, Timestamp timestamp, uint64_t position);
  void SyncGroup(std::span<CommitEntry* const> group);
  Status AwaitVisible(Timestamp timestamp);
  void NoteStored(const hidb::WriteSet& writes, Timestamp timestamp, bool is_stored);
  Result<Timestamp> CommitAlone(const hidb::CommitRequest& request);
  struct LoneCommit;
  void AddStaged(LoneCommit* commit) const;
  Status WriteAlone(LoneCommit* commit);
  void FinishAlone(const LoneCommit& commit);
  Status StageIfLarge(LoneCommit* commit);
  void FillBatch(LoneCommit* commit) const;
  Status AppendAlone(const LoneCommit& commit);
  Status CheckCatalogVersion(const hidb::CommitRequest& request) const
      HELIOS_REQUIRES(catalog_mutex_);
  void AddCatalog(const hidb::CommitRequest& request, kv::WriteBatch* batch) const;
  void NoteCommitted(const hidb::WriteSet& writes, uint64_t deletions);
  void StoreRowCounts(bool durable);
  bool FinishTransaction(TxnId txn);
  Status FinishUnwritten(TxnId txn);
  Status AwaitAllStored();
  void WakeMaintenance();
  void EraseDropped(const std::vector<hidb::SpaceId>& spaces,
                    const std::vector<hidb::DroppedColumn>& columns);
  void EraseUnread();
  Status RecoverStaged();
  Status RecoverLate();
  Status OpenStore();
  Status OpenVectorIndexes();
  Status OpenSegments();
  void MakePrepared();
  void AwaitBegun();
  Timestamp AwaitNoted();
  Status AwaitStoredCatalog(sys::MutexLock& lock);
  Result<uint64_t> FirstTransaction();
  Result<Timestamp> RecoverClock();

  const NodeOptions options_;
  const sys::Clock& clock_;
  std::unique_ptr<DataStore> own_data_;
  DataStore* data_ = nullptr;
  std::unique_ptr<ColumnarVersions> columnar_;
  std::unique_ptr<kv::KvStore> store_;  // That of data_, combined with columnar_.
  std::unique_ptr<CommitLog> own_log_;
  CommitLog* log_ = nullptr;
  std::unique_ptr<GroupClock> group_clock_;  // Null: the oracle counts.
  std::unique_ptr<txn::TimestampOracle> oracle_;
  std::unique_ptr<txn::SnapshotRegistry> snapshots_;
  std::unique_ptr<txn::LockTable> locks_;
  std::unique_ptr<StagedRegistry> staged_;
  std::unique_ptr<Identifiers> identifiers_;
  std::unique_ptr<Sequences> sequences_;
  std::unique_ptr<RowCounts> row_counts_;
  std::unique_ptr<RowCache> row_cache_;
  std::unique_ptr<HighestKeys> highest_keys_;
  std::unique_ptr<CommitQueue> commit_queue_;
  std::unique_ptr<CommitValidator> validator_;
  std::unique_ptr<Staging> staging_;
  std::unique_ptr<Outcomes> outcomes_;
  std::unique_ptr<ChangeLog> changes_;
  std::unique_ptr<PreparedRegistry> prepared_;
  std::unique_ptr<Decisions> decisions_;
  std::unique_ptr<PartWriter> part_writer_;
  std::unique_ptr<AcrossGroups> across_groups_;
  std::unique_ptr<LeaderSwitchover> switchover_;
  std::shared_ptr<GarbageCollector> collector_;  // Shared with compactions.
  std::unique_ptr<VectorIndexes> vector_indexes_;
  std::unique_ptr<SegmentStore> segments_;
  std::unique_ptr<ScanEnvironment> scan_environment_;

  std::atomic<bool> ready_{false};  // Recovered.
  sys::Mutex catalog_mutex_;        // Held by the one commit that changes the catalog.
  std::atomic<uint64_t> catalog_version_{0};

  std::unique_ptr<Erasures> erasures_;  // Of a follower.
  std::atomic<Timestamp> followed_watermark_{0};
  std::atomic<Timestamp> newest_noted_{0};  // No version above it has been written to the store.
  // Held while the catalog of a follower changes together with what is visible.
  sys::Mutex shown_catalog_mutex_;
  sys::CondVar catalog_shown_;

  std::atomic<uint64_t> commits_{0};
  std::atomic<uint64_t> aborts_{0};
  std::atomic<uint64_t> rows_written_{0};
  std::atomic<uint64_t> scans_{0};
  std::atomic<uint64_t> point_reads_{0};
  std::atomic<uint64_t> outside_reads_{0};

  sys::Mutex maintenance_mutex_;
  sys::CondVar maintenance_wake_;
  bool stopping_ HELIOS_GUARDED_BY(maintenance_mutex_) = false;
  bool maintenance_due_ HELIOS_GUARDED_BY(maintenance_mutex_) = false;
  sys::Thread maintenance_;
};

// Opens a node: creates the directory at the first start, recovers it otherwise.
Result<std::unique_ptr<Node>> OpenNode(const NodeOptions& options);

}  // namespace helios::storage
