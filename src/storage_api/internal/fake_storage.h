// For tests: storage that says what it was asked, and gives the same answers each time.
#pragma once

#include <fmt/core.h>
#include <fmt/ranges.h>

#include <atomic>
#include <chrono>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "common/base/canceled.h"
#include "common/sys/deadline.h"
#include "common/sys/mutex.h"
#include "storage_api/internal/call_text.h"
#include "storage_api/internal/fake_branches.h"
#include "storage_api/internal/fake_prepared.h"
#include "storage_api/internal/fake_reads.h"
#include "storage_api/storage_service.h"

namespace helios::hidb {

// Thread safety: all calls, from any thread; the public members between calls.
class FakeStorage final : public StorageService {
 public:
  Status error;                // What calls return that can fail.
  std::string asked;           // The last call with its arguments.
  std::vector<TxnId> aborted;  // Without them in `asked`.
  std::atomic<int> lease_count = 0;
  std::atomic<int> stream_count = 0;
  int32_t chunk_count_max = 1000;  // Of a scan, whose rows have one int4.
  std::optional<Slot> slot;        // That the last scan asked for.
  uint64_t catalog_version = 3;
  uint64_t lock_mark = 14;
  std::atomic<int> wait_count = 0;
  std::atomic<bool> waits = false;  // Locks on rows are granted to nobody.

  Result<std::unique_ptr<SnapshotLease>> AcquireSnapshot(SnapshotHorizon horizon) override {
    HELIOS_TRY(Note("snapshot {}", static_cast<int>(horizon)));
    return std::make_unique<FakeLease>(lease_count);
  }
  Result<std::unique_ptr<ScanStream>> Scan(ScanRequest request) override {
    HELIOS_TRY(Note("scan {} {}", request.table->space,
                    CallText(request.view, request.table->space, "k")));
    slot = request.slot;
    return std::make_unique<FakeStream>(stream_count, chunk_count_max);
  }
  Result<std::vector<KeyRange>> SplitRange(SpaceId space, const KeyRange& range,
                                           size_t part_count) override {
    HELIOS_TRY(Note("split {} {}-{} {}", space, range.begin, range.end, part_count));
    return std::vector<KeyRange>{{range.begin, "m"}, {"m", range.end}};
  }
  Status Get(const GetRequest& request, Chunk* out, std::vector<bool>* found) override {
    HELIOS_TRY(Note("get {} {} {}", request.table->space, fmt::join(request.row_keys, ","),
                    CallText(request.view, request.table->space,
                             request.row_keys.empty() ? "" : request.row_keys[0])));
    *found = std::vector<bool>(request.row_keys.size(), false);
    *out = Chunk();
    return Status::Ok();
  }
  Result<bool> Exists(SpaceId space, const KeyRange& range, const ReadView& view,
                      std::string* key) override {
    HELIOS_TRY(Note("exists {} {}-{} {}", space, range.begin, range.end,
                    CallText(view, space, range.begin)));
    if (key != nullptr) *key = "first";
    return true;
  }
  uint64_t EstimateRows(SpaceId space) override { return Answer(11, "estimate {}", space); }
  SpaceStatistics Statistics(SpaceId space) override {
    return Answer(SpaceStatistics{12, 13}, "statistics {}", space);
  }
  Status MakeSegments(const std::shared_ptr<const TableLayout>& table) override {
    return Note("segments of {} {}", table->space, table->columns.size());
  }
  std::vector<SegmentState> ListSegments(SpaceId table) override {
    SegmentState segment{.id = 4, .row_count = 5, .changed_count = 6, .is_read = false};
    segment.columns.push_back({.column = 2, .encodings = "dictionary", .null_count = 7});
    return Answer(std::vector{segment}, "list segments {}", table);
  }

  TxnId BeginTransaction(uint64_t owner) override {
    return Answer(TxnId(next_txn_++), "begin {}", owner);
  }
  Result<std::vector<RowLockOutcome>> LockRows(const RowLockRequest& request) override {
    HELIOS_TRY(Note("lock rows {} {} {} {} {} {} {}", request.txn.value(), request.space,
                    fmt::join(request.keys, ","), static_cast<int>(request.mode),
                    CallText(request.options), request.snapshot, request.is_covered));
    if (waits) ++wait_count;
    while (waits) {
      if (request.options.canceled->load()) return Canceled();
      sys::MutexLock lock(mutex_);
      (void)never_.WaitUntil(lock, sys::DeadlineAfter(std::chrono::milliseconds(1)));
    }
    std::vector<RowLockOutcome> outcomes(request.keys.size());
    for (RowLockOutcome& outcome : outcomes) outcome.changed = true;
    return outcomes;
  }
  Status LockAndGet(const RowLockRequest& lock, const GetRequest& read, LockedRows* out) override {
    HELIOS_TRY(out->outcomes, LockRows(lock));
    const std::string locked = asked;
    HELIOS_TRY(Get(read, &out->rows, &out->found));
    return Note("{} and {}", locked, std::string(asked));
  }
  Result<TakenKeys> ClaimKeys(RowLockRequest lock, std::span<const KeyClaim> claims,
                              const ReadView& view) override {
    std::string text;
    for (const KeyClaim& claim : claims) {
      text += fmt::format(" {} {} {} {} {}", claim.space, claim.table != nullptr, claim.only_locks,
                          fmt::join(claim.keys, ","), CallText(view, claim.space, claim.keys[0]));
    }
    HELIOS_TRY(Note("claim {} {}{}", lock.txn.value(), CallText(lock.options), text));
    return TakenKeys{claims.size() - 1, std::vector<bool>(claims.back().keys.size(), true)};
  }
  Status LockTable(TxnId txn, SpaceId object, TableLockMode mode,
                   const LockOptions& options) override {
    return Note("lock table {} {} {} {}", txn.value(), object, static_cast<int>(mode),
                CallText(options));
  }
  Status AwaitTableHolders(TxnId txn, SpaceId object, TableLockMode mode,
                           const LockOptions& options) override {
    return Note("await {} {} {} {}", txn.value(), object, static_cast<int>(mode),
                CallText(options));
  }
  std::vector<LockState> Locks(LockScope scope) override {
    const LockState lock{{TxnId(5), 6}, 7, "ShareLock", {{TxnId(8), 9}}};
    return Answer(std::vector{lock}, "locks {}", static_cast<int>(scope));
  }
  Status FillIndex(SpaceId index, std::span<const IndexEntry> entries) override {
    const IndexEntry first = entries.empty() ? IndexEntry() : entries[0];
    return Note("fill {} {} {} {} {} {}", index, entries.size(), first.key, first.value,
                first.version, first.slot);
  }
  Status OpenVectorIndex(const IndexLayout& index, const VectorIndexBuild& build) override {
    if (build.progress != nullptr) build.progress(1, 2);
    return Note("open {} {}", index.space, index.vector->dimension_count);
  }
  Status CheckVectorMemory(const IndexLayout& index, uint64_t vector_count) override {
    return Note("memory {} {} {}", index.space, index.vector->dimension_count, vector_count);
  }
  // Not noted: a host asks after each call of a transaction.
  uint64_t LockMark(TxnId /*txn*/) override { return lock_mark; }
  void ReleaseLocks(TxnId txn, uint64_t mark) override {
    static_cast<void>(Note("release {} {}", txn.value(), mark).ok());
  }
  Result<Timestamp> Commit(const CommitRequest& request) override {
    HELIOS_TRY(Note(
        "commit {} [{}] {} {} {} {} {} {} {} {}", request.txn.value(),
        request.writes == nullptr ? "" : CallText(*request.writes), request.catalog.size(),
        request.base_catalog_version, fmt::join(request.dropped_spaces, ","),
        fmt::join(request.temporary_spaces, ","), request.dropped_columns.size(), request.durable,
        request.reads != nullptr && request.reads->Covers(1, "r"), request.snapshot));
    return Timestamp{15};
  }
  void Abort(TxnId txn) override {
    const sys::MutexLock lock(mutex_);
    aborted.push_back(txn);
  }
  Status StageWrites(TxnId txn, WriteSet* writes) override {
    HELIOS_TRY(Note("stage {} [{}]", txn.value(), CallText(*writes)));
    WriteSet::StagedList staged;
    for (const auto& command : writes->ByCommand()) {
      staged.push_back({next_staged_++, command.command()});
    }
    writes->ReplaceByStaged(staged);
    return Status::Ok();
  }

  PreparedTransactions& prepared() override { return prepared_; }
  GroupTransactions& across_groups() override { return branches_; }

  Result<uint64_t> AllocateRowIds(SpaceId space, uint64_t count) override {
    HELIOS_TRY(Note("row ids {} {}", space, count));
    return uint64_t{17};
  }
  Result<uint32_t> AllocateOids(uint32_t count) override {
    HELIOS_TRY(Note("oids {}", count));
    return uint32_t{18};
  }
  Result<int64_t> NextSequenceValue(SpaceId sequence, const SequenceOptions& options) override {
    HELIOS_TRY(Note("next {} {}", sequence, CallText(options)));
    return int64_t{-19};
  }
  Status SetSequence(SpaceId sequence, const SequenceState& state) override {
    return Note("set {} {} {} {}", sequence, state.last_value, state.is_called, state.only_forward);
  }
  Result<SequenceState> ReadSequence(SpaceId sequence, const SequenceOptions& options) override {
    HELIOS_TRY(Note("read {} {}", sequence, CallText(options)));
    return SequenceState{-20, true};
  }

  Result<std::vector<CatalogRecord>> LoadCatalog() override {
    HELIOS_TRY(Note("load catalog"));
    return std::vector<CatalogRecord>{{"a", std::string(3 << 20, 'a')}, {"b", "2"}, {"c", {}}};
  }
  uint64_t CatalogVersion() override { return catalog_version; }
  OpenTransactions ListOpenTransactions() override {
    return Answer(OpenTransactions{{TxnId(21)}, TxnId(22)}, "list open");
  }
  Status KeepOutcome(TxnId txn) override { return Note("keep {}", txn.value()); }
  Result<TransactionOutcome> OutcomeOf(TxnId txn) override {
    HELIOS_TRY(Note("outcome {}", txn.value()));
    return TransactionOutcome::kCommitted;
  }
  bool is_follower() const override { return true; }
  ReplicationState Replication() override {
    ReplicationState state{.is_replicated = true, .written = 23, .leader = "host:1", .term = 24};
    state.members.push_back({.address = "host:2", .is_connected = true, .heard_us = -25});
    return Answer(state, "replication");
  }

 private:
  template <typename... Args>
  Status Note(fmt::format_string<Args...> format, Args&&... args) {
    const sys::MutexLock lock(mutex_);
    asked = fmt::format(format, std::forward<Args>(args)...);
    return error;
  }
  template <typename T, typename... Args>
  T Answer(T answer, fmt::format_string<Args...> format, Args&&... args) {
    static_cast<void>(Note(format, std::forward<Args>(args)...).ok());
    return answer;
  }

  FakePrepared prepared_{[this](const std::string& call) { return Note("{}", call); }};
  FakeBranches branches_{[this](const std::string& call) { return Note("{}", call); }};
  sys::Mutex mutex_;
  sys::CondVar never_;
  uint64_t next_txn_ = 30;
  Timestamp next_staged_ = 50;
};

}  // namespace helios::hidb
