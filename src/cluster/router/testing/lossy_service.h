#pragma once

#include <atomic>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "storage_api/groups.h"
#include "storage_api/storage_service.h"

namespace helios::router {

// A group behind a connection that breaks when a test says so: the call comes through, and its
// answer does not. Only the calls of commits over several groups can be lost.
//
// Thread safety: as StorageService. Lifetime: shorter than the service behind it.
class LossyService final : public hidb::StorageService, public hidb::GroupTransactions {
 public:
  explicit LossyService(hidb::StorageService& service) : service_(service) {}

  // Loses the answer to the call of this number from now on, counted from 1.
  void LoseAnswer(int call) { calls_left_ = call; }
  // Whether that call has come. No answer is lost any more.
  bool StopLosing() { return calls_left_.exchange(0) == kLost; }

  Result<std::unique_ptr<hidb::SnapshotLease>> AcquireSnapshot(
      hidb::SnapshotHorizon horizon) override {
    return service_.AcquireSnapshot(horizon);
  }
  Result<std::unique_ptr<hidb::ScanStream>> Scan(hidb::ScanRequest request) override {
    return service_.Scan(std::move(request));
  }
  Result<std::vector<hidb::KeyRange>> SplitRange(hidb::SpaceId space, const hidb::KeyRange& range,
                                                 size_t part_count) override {
    return service_.SplitRange(space, range, part_count);
  }
  Status Get(const hidb::GetRequest& request, Chunk* out, std::vector<bool>* found) override {
    return service_.Get(request, out, found);
  }
  Result<bool> Exists(hidb::SpaceId space, const hidb::KeyRange& range, const hidb::ReadView& view,
                      std::string* key) override {
    return service_.Exists(space, range, view, key);
  }
  uint64_t EstimateRows(hidb::SpaceId space) override { return service_.EstimateRows(space); }
  hidb::SpaceStatistics Statistics(hidb::SpaceId space) override {
    return service_.Statistics(space);
  }
  Status MakeSegments(const std::shared_ptr<const hidb::TableLayout>& table) override {
    return service_.MakeSegments(table);
  }
  std::vector<hidb::SegmentState> ListSegments(hidb::SpaceId table) override {
    return service_.ListSegments(table);
  }
  TxnId BeginTransaction(uint64_t owner) override { return service_.BeginTransaction(owner); }
  Result<std::vector<hidb::RowLockOutcome>> LockRows(const hidb::RowLockRequest& request) override {
    return service_.LockRows(request);
  }
  Status LockAndGet(const hidb::RowLockRequest& lock, const hidb::GetRequest& read,
                    hidb::LockedRows* out) override {
    return service_.LockAndGet(lock, read, out);
  }
  Result<hidb::TakenKeys> ClaimKeys(hidb::RowLockRequest lock,
                                    std::span<const hidb::KeyClaim> claims,
                                    const hidb::ReadView& view) override {
    return service_.ClaimKeys(std::move(lock), claims, view);
  }
  Status LockTable(TxnId txn, hidb::SpaceId object, hidb::TableLockMode mode,
                   const hidb::LockOptions& options) override {
    return service_.LockTable(txn, object, mode, options);
  }
  Status AwaitTableHolders(TxnId txn, hidb::SpaceId object, hidb::TableLockMode mode,
                           const hidb::LockOptions& options) override {
    return service_.AwaitTableHolders(txn, object, mode, options);
  }
  std::vector<hidb::LockState> Locks(hidb::LockScope scope) override {
    return service_.Locks(scope);
  }
  Status FillIndex(hidb::SpaceId index, std::span<const hidb::IndexEntry> entries) override {
    return service_.FillIndex(index, entries);
  }
  Status OpenVectorIndex(const hidb::IndexLayout& index,
                         const hidb::VectorIndexBuild& build) override {
    return service_.OpenVectorIndex(index, build);
  }
  Status CheckVectorMemory(const hidb::IndexLayout& index, uint64_t count) override {
    return service_.CheckVectorMemory(index, count);
  }
  uint64_t LockMark(TxnId txn) override { return service_.LockMark(txn); }
  void ReleaseLocks(TxnId txn, uint64_t mark) override { service_.ReleaseLocks(txn, mark); }
  Result<Timestamp> Commit(const hidb::CommitRequest& request) override {
    return service_.Commit(request);
  }
  void Abort(TxnId txn) override { service_.Abort(txn); }
  Status StageWrites(TxnId txn, hidb::WriteSet* writes) override {
    return service_.StageWrites(txn, writes);
  }
  hidb::PreparedTransactions& prepared() override { return service_.prepared(); }
  hidb::GroupTransactions& across_groups() override { return *this; }
  Result<uint64_t> AllocateRowIds(hidb::SpaceId space, uint64_t count) override {
    return service_.AllocateRowIds(space, count);
  }
  Result<uint32_t> AllocateOids(uint32_t count) override { return service_.AllocateOids(count); }
  Result<int64_t> NextSequenceValue(hidb::SpaceId sequence,
                                    const hidb::SequenceOptions& options) override {
    return service_.NextSequenceValue(sequence, options);
  }
  Status SetSequence(hidb::SpaceId sequence, const hidb::SequenceState& state) override {
    return service_.SetSequence(sequence, state);
  }
  Result<hidb::SequenceState> ReadSequence(hidb::SpaceId sequence,
                                           const hidb::SequenceOptions& options) override {
    return service_.ReadSequence(sequence, options);
  }
  Result<std::vector<hidb::CatalogRecord>> LoadCatalog() override { return service_.LoadCatalog(); }
  uint64_t CatalogVersion() override { return service_.CatalogVersion(); }
  hidb::OpenTransactions ListOpenTransactions() override { return service_.ListOpenTransactions(); }
  Status KeepOutcome(TxnId txn) override { return service_.KeepOutcome(txn); }
  Result<hidb::TransactionOutcome> OutcomeOf(TxnId txn) override { return service_.OutcomeOf(txn); }
  bool is_follower() const override { return service_.is_follower(); }
  hidb::ReplicationState Replication() override { return service_.Replication(); }

  Result<hidb::TimestampBlock> DrawTimestamps(const hidb::TimestampRequest& request) override {
    return service_.across_groups().DrawTimestamps(request);
  }
  Result<std::string> RegisterData(const hidb::DataName& data) override {
    return service_.across_groups().RegisterData(data);
  }
  Status Join(TxnId txn, uint64_t owner) override {
    return Answer(service_.across_groups().Join(txn, owner));
  }
  Status EndBefore(TxnId first) override { return service_.across_groups().EndBefore(first); }
  void FailWait(TxnId txn) override { service_.across_groups().FailWait(txn); }
  Status Prepare(const hidb::BranchRequest& request) override {
    return Answer(service_.across_groups().Prepare(request));
  }
  Result<Timestamp> Decide(const hidb::CommitRequest& request,
                           const std::vector<hidb::GroupId>& branches) override {
    Result<Timestamp> timestamp = service_.across_groups().Decide(request, branches);
    if (Status status = Answer(Status::Ok()); !status.ok()) return status;
    return timestamp;
  }
  Result<hidb::Decision> AskOutcome(TxnId txn, Timestamp reader) override {
    return service_.across_groups().AskOutcome(txn, reader);
  }
  Status End(TxnId txn, const hidb::Decision& decision) override {
    return Answer(service_.across_groups().End(txn, decision));
  }
  Result<std::vector<hidb::InDoubtBranch>> ListBranches() override {
    return service_.across_groups().ListBranches();
  }
  Result<TxnId> OldestBranch() override { return service_.across_groups().OldestBranch(); }

 private:
  Status Answer(Status answer) {
    if (calls_left_.load() <= 0 || --calls_left_ != 0) return answer;
    calls_left_ = kLost;
    return Error(ErrorCode::kConnectionFailure).Message("the answer was lost");
  }

  static constexpr int kLost = -1;

  hidb::StorageService& service_;
  std::atomic<int> calls_left_{0};  // 0: none is to be lost. Below: one was.
};

}  // namespace helios::router
