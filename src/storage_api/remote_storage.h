#pragma once

#include <functional>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "storage_api/storage_service.h"
#include "storage_api/transport.h"

namespace helios::hidb {

class CallListener;
class Requester;
class RemoteBranches;
class RemotePrepared;

// Storage on another machine: each call is a message that a transport takes to a StorageHost.
//
// Calls that return no Status cannot say that storage is out of reach. Then estimates are 0, lists
// are empty, a new transaction has no valid id, and a lock mark releases nothing. What could not be
// released is released with a later request, or when storage misses this server.
//
// Thread safety: all calls, from any thread. Lifetime: longer than its leases and streams.
class RemoteStorage final : public StorageService {
 public:
  struct Options {
    GroupName name;
    // For tests: rows arrive in vectors whose forms change from chunk to chunk.
    bool varies_forms = false;
    // CatalogVersion makes no call: it is the newest that an answer has told of.
    bool remembers_catalog_version = false;
    CallListener* listener = nullptr;  // Outlives the storage; null: nobody counts.
    // Runs a task beside its caller, for what nobody waits for. False: it cannot, and the caller
    // does it. Whoever sets this lets all tasks end before the storage goes. Null: there are
    // threads.
    std::function<bool(std::function<void()> task)> run_beside;
    // So long releases wait, to share a message with others.
    int64_t release_delay_us = 0;
  };
  // Greets the host. 0A000 when the two speak no common version of the protocol.
  static Result<std::unique_ptr<RemoteStorage>> Open(std::unique_ptr<Transport> transport,
                                                     Options options);
  ~RemoteStorage() override;

  // Greets it again: another process may answer by now, perhaps of another release. Others may go
  // on with their calls meanwhile.
  Status Greet();
  // Of the protocol, as agreed in the last greeting.
  uint32_t protocol_version() const;

  Result<std::unique_ptr<SnapshotLease>> AcquireSnapshot(SnapshotHorizon horizon) override;
  Result<std::unique_ptr<ScanStream>> Scan(ScanRequest request) override;
  Result<std::vector<KeyRange>> SplitRange(SpaceId space, const KeyRange& range,
                                           size_t part_count) override;
  Status Get(const GetRequest& request, Chunk* out, std::vector<bool>* found) override;
  Result<bool> Exists(SpaceId space, const KeyRange& range, const ReadView& view,
                      std::string* key) override;
  Result<std::vector<std::optional<std::string>>> FindFirst(std::span<const KeySearch> searches,
                                                            const ReadView& view) override;
  uint64_t EstimateRows(SpaceId space) override;
  SpaceStatistics Statistics(SpaceId space) override;
  Status MakeSegments(const std::shared_ptr<const TableLayout>& table) override;
  std::vector<SegmentState> ListSegments(SpaceId table) override;
  Status OpenVectorIndex(const IndexLayout& index, const VectorIndexBuild& build) override;
  Status CheckVectorMemory(const IndexLayout& index, uint64_t vector_count) override;

  TxnId BeginTransaction(uint64_t owner) override;
  Result<BegunStatement> BeginStatement(const StatementRequest& request) override;
  Result<std::vector<RowLockOutcome>> LockRows(const RowLockRequest& request) override;
  Status LockAndGet(const RowLockRequest& lock, const GetRequest& read, LockedRows* out) override;
  Result<TakenKeys> ClaimKeys(RowLockRequest lock, std::span<const KeyClaim> claims,
                              const ReadView& view) override;
  Status LockTable(TxnId txn, SpaceId object, TableLockMode mode,
                   const LockOptions& options) override;
  Status AwaitTableHolders(TxnId txn, SpaceId object, TableLockMode mode,
                           const LockOptions& options) override;
  std::vector<LockState> Locks(LockScope scope) override;
  uint64_t LockMark(TxnId txn) override;
  void ReleaseLocks(TxnId txn, uint64_t mark) override;
  OpenTransactions ListOpenTransactions() override;

  // 40003 when the answer is lost: whether the transaction is committed is unknown.
  Result<Timestamp> Commit(const CommitRequest& request) override;
  void Abort(TxnId txn) override;
  Status StageWrites(TxnId txn, WriteSet* writes) override;
  Status FillIndex(SpaceId index, std::span<const IndexEntry> entries) override;
  PreparedTransactions& prepared() override;
  GroupTransactions& across_groups() override;
  Status KeepOutcome(TxnId txn) override;
  Result<TransactionOutcome> OutcomeOf(TxnId txn) override;

  Result<uint64_t> AllocateRowIds(SpaceId space, uint64_t count) override;
  Result<uint32_t> AllocateOids(uint32_t count) override;
  Result<int64_t> NextSequenceValue(SpaceId sequence, const SequenceOptions& options) override;
  Result<SequenceRange> TakeSequenceValues(SpaceId sequence, const SequenceOptions& options,
                                           uint32_t count) override;
  Status SetSequence(SpaceId sequence, const SequenceState& state) override;
  Result<SequenceState> ReadSequence(SpaceId sequence, const SequenceOptions& options) override;

  Result<std::vector<CatalogRecord>> LoadCatalog() override;
  uint64_t CatalogVersion() override;
  bool is_follower() const override;
  ReplicationState Replication() override;

 private:
  RemoteStorage(std::unique_ptr<Requester> requester, const Options& options);

  const std::unique_ptr<Requester> requester_;
  const std::unique_ptr<RemotePrepared> prepared_;
  const std::unique_ptr<RemoteBranches> branches_;
  const bool varies_forms_;
  const bool remembers_catalog_version_;
};

}  // namespace helios::hidb
