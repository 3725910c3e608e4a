#include "storage/node/internal/prepared_registry.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "common/base/codec.h"
#include "storage/node/internal/change_log.h"
#include "storage/node/internal/local_keys.h"
#include "storage_api/change_log.h"

namespace helios::storage {
namespace {

// More writes are staged when the transaction is prepared. The others are in its record, and cost
// nothing until its commit: staged ones would hold back garbage collection.
constexpr size_t kBufferedBytesMax = 4 << 20;
// Of a record. Beside the writes, it has the locks.
constexpr size_t kRecordBytesMax = 32 << 20;

Status NotPrepared(TxnId txn) {
  return Error(ErrorCode::kUndefinedObject)
      .Message("transaction {} is not prepared any more", txn.value());
}

hidb::CommitRequest CommitOf(TxnId txn, const hidb::WriteSet& writes, const hidb::ReadSet& reads) {
  hidb::CommitRequest request;
  request.txn = txn;
  request.writes = &writes;
  request.reads = &reads;
  return request;
}

// Calls `visit` with each transaction and its record.
template <typename Visit>
Status ForEachStored(kv::KvStore& store, Visit visit) {
  const auto iterator = store.NewIterator(
      kv::Family::kLocal,
      {.lower = std::string(kPreparedPrefix), .upper = PrefixEnd(kPreparedPrefix)});
  for (iterator->SeekToFirst(); iterator->Valid(); iterator->Next()) {
    ByteReader key(iterator->key().substr(kPreparedPrefix.size()));
    HELIOS_TRY(const uint64_t txn, key.BigEndian<uint64_t>());
    HELIOS_TRY(visit(TxnId(txn), iterator->value()));
  }
  return iterator->status();
}

}  // namespace

// --- over a restart

Result<std::vector<Timestamp>> PreparedRegistry::Load() {
  std::vector<Timestamp> staged;
  if (environment_.is_follower) return staged;
  HELIOS_TRY(ForEachStored(environment_.store, [&](TxnId txn, std::string_view bytes) {
    return Restore(txn, bytes, &staged);
  }));
  std::ranges::sort(staged);
  return staged;
}

Status PreparedRegistry::Restore(TxnId txn, std::string_view bytes,
                                 std::vector<Timestamp>* staged) {
  hidb::WriteSet writes(&memory_);
  HELIOS_TRY(PreparedRecord record, DecodePrepared(bytes, &writes));
  environment_.locks.Restore(txn, record.owner, record.locks);
  HELIOS_TRY(environment_.outcomes.Resume(txn));
  if (const auto own = writes.staged(); own != nullptr) {
    std::vector<Timestamp> timestamps;
    for (const hidb::WriteSet::Staged& entry : *own) timestamps.push_back(entry.timestamp);
    environment_.staged.Add(timestamps, txn);
    staged->insert(staged->end(), timestamps.begin(), timestamps.end());
  }
  if (record.reads != nullptr) {
    using Kind = CommitValidator::Kind;
    environment_.validator.RestorePrepared(CommitOf(txn, writes, *record.reads), record.reads,
                                           record.branch ? Kind::kBranch : Kind::kWhole);
  }
  Entry entry{std::move(record.gid), std::move(record.note), State::kPrepared, nullptr,
              record.decides_for};
  if (record.branch.has_value()) entry.branch = StateOf(*record.branch, writes);
  const sys::MutexLock lock(mutex_);
  AddEntry(txn, std::move(entry));
  return Status::Ok();
}

Result<std::vector<hidb::PreparedTransaction>> PreparedRegistry::ListStored() const {
  std::vector<hidb::PreparedTransaction> listed;
  HELIOS_TRY(ForEachStored(environment_.store, [&](TxnId txn, std::string_view bytes) -> Status {
    HELIOS_TRY(PreparedRecord record, DecodePreparedName(bytes));
    if (record.branch.has_value()) return Status::Ok();
    listed.push_back({txn, std::move(record.gid), std::move(record.note)});
    return Status::Ok();
  }));
  return listed;
}

Result<bool> PreparedRegistry::HasStoredBranches() const {
  bool has_branches = false;
  HELIOS_TRY(ForEachStored(environment_.store, [&](TxnId, std::string_view bytes) -> Status {
    HELIOS_TRY(const PreparedRecord record, DecodePreparedName(bytes));
    has_branches |= record.branch.has_value();
    return Status::Ok();
  }));
  return has_branches;
}

Result<std::vector<hidb::PreparedTransaction>> PreparedRegistry::List() {
  if (environment_.is_follower) return ListStored();
  std::vector<hidb::PreparedTransaction> listed;
  if (count_.load(std::memory_order_acquire) == 0) return listed;
  const sys::MutexLock lock(mutex_);
  for (const auto& [txn, entry] : entries_) {
    if (entry.state == State::kPreparing || entry.branch != nullptr) continue;
    listed.push_back({TxnId(txn), entry.gid, entry.note, entry.decides_for});
  }
  return listed;
}

// --- the first phase

Status PreparedRegistry::Enter(const hidb::PrepareRequest& request) {
  const sys::MutexLock lock(mutex_);
  if (gids_.contains(request.gid)) {
    return Error(ErrorCode::kDuplicateObject)
        .Message("transaction identifier \"{}\" is already in use", request.gid);
  }
  if (gids_.size() >= request.count_max) {
    return Error(ErrorCode::kOutOfMemory)
        .Message("maximum number of prepared transactions reached")
        .Hint("Increase max_prepared_transactions (currently {}).", request.count_max);
  }
  AddEntry(request.txn, {request.gid, request.note, State::kPreparing, nullptr, request.branches});
  return Status::Ok();
}

void PreparedRegistry::AddEntry(TxnId txn, Entry entry) {
  const bool is_branch = entry.branch != nullptr;
  if (!is_branch) gids_.insert(entry.gid);
  HELIOS_CHECK(entries_.emplace(txn.value(), std::move(entry)).second);
  count_.store(entries_.size(), std::memory_order_release);
  if (is_branch) branch_count_.fetch_add(1, std::memory_order_release);
}

void PreparedRegistry::SetPrepared(TxnId txn) {
  {
    const sys::MutexLock lock(mutex_);
    entries_.at(txn.value()).state = State::kPrepared;
  }
  changed_.notify_all();
}

Status PreparedRegistry::Prepare(const hidb::PrepareRequest& request) {
  HELIOS_TRY(Enter(request));
  if (Status status = Store(request); !status.ok()) {
    Forget(request.txn);
    return status;
  }
  environment_.locks.SetOwner(request.txn, request.owner);
  SetPrepared(request.txn);
  return Status::Ok();
}

Status PreparedRegistry::Store(const hidb::PrepareRequest& request) {
  HELIOS_TRY(environment_.log.WriteStatus());
  if (!request.branches.empty() && environment_.log.has_older_member()) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message(
            "PREPARE TRANSACTION is not supported while a metadata server runs an older release")
        .Hint("Finish the upgrade of the cluster.");
  }
  hidb::WriteSet& writes = *request.writes;
  if (writes.bytes() > kBufferedBytesMax) {
    const std::optional<hidb::WriteSet::Write> seal = ChangeLog::FindSeal(&writes);
    HELIOS_TRY(environment_.stage(request.txn, &writes));
    // The commit looks for it among the buffered writes.
    if (seal.has_value() && seal->value.has_value()) {
      HELIOS_TRY(writes.Put(hidb::kChangePartSpace, seal->key, *seal->value,
                            writes.staged()->back().command));
    }
  }
  PreparedRecord record{.gid = request.gid,
                        .note = request.note,
                        .owner = request.owner,
                        .locks = environment_.locks.HeldBy(request.txn),
                        .reads = nullptr,
                        .branch = std::nullopt,
                        .decides_for = request.branches};
  // Who writes nothing reads one snapshot, and needs no validation.
  if (request.reads != nullptr && (!writes.empty() || !request.branches.empty())) {
    hidb::CommitRequest commit = CommitOf(request.txn, writes, *request.reads);
    commit.snapshot = request.snapshot;
    HELIOS_TRY(Validate(commit, &record));
  }
  return Append(request.txn, record, writes);
}

// Gives the record a copy of the reads, which the validator shares.
Status PreparedRegistry::Validate(const hidb::CommitRequest& commit, PreparedRecord* record) {
  std::string reads;
  commit.reads->Encode(&reads);
  ByteReader reader(reads);
  record->reads = std::make_shared<hidb::ReadSet>();
  HELIOS_TRY(record->reads->Decode(&reader));
  using Kind = CommitValidator::Kind;
  return environment_.validator.Prepare(commit, record->reads,
                                        record->branch ? Kind::kBranch : Kind::kWhole);
}

Status PreparedRegistry::Append(TxnId txn, const PreparedRecord& record,
                                const hidb::WriteSet& writes) {
  const std::string bytes = EncodePrepared(record, writes);
  if (bytes.size() > kRecordBytesMax) {
    return Error(ErrorCode::kProgramLimitExceeded)
        .Message("cannot {} a transaction that holds so many locks",
                 record.branch.has_value() ? "commit in several groups" : "PREPARE")
        .Hint("Lock the tables before the transaction changes many rows of them.");
  }
  const std::unique_ptr<kv::WriteBatch> batch = environment_.log.NewBatch();
  batch->Put(kv::Family::kLocal, PreparedKey(txn), bytes);
  return environment_.log.Append(batch.get(), {.sync = true});
}

// --- the second phase

Status PreparedRegistry::End(TxnId txn, const std::function<Status()>& end) {
  {
    const sys::MutexLock lock(mutex_);
    const auto found = entries_.find(txn.value());
    if (found == entries_.end() || found->second.state == State::kPreparing ||
        found->second.branch != nullptr) {
      return NotPrepared(txn);
    }
    if (found->second.state == State::kEnding) {
      return Error(ErrorCode::kObjectNotInPrerequisiteState)
          .Message("prepared transaction with identifier \"{}\" is busy", found->second.gid);
    }
    found->second.state = State::kEnding;
  }
  Status status = end();
  if (status.ok()) {
    Forget(txn);
    return status;
  }
  SetPrepared(txn);
  return status;
}

Status PreparedRegistry::Commit(TxnId txn) {
  return End(txn, [this, txn] { return CommitStored(txn, /*timestamp=*/0); });
}

Status PreparedRegistry::Rollback(TxnId txn) {
  return End(txn, [this, txn] { return EndUnwritten(txn, /*is_committed=*/false); });
}

Status PreparedRegistry::CommitStored(TxnId txn, Timestamp timestamp) {
  kv::PinnedValue stored;
  HELIOS_TRY(const bool is_stored,
             environment_.store.Get(kv::Family::kLocal, PreparedKey(txn), &stored));
  if (!is_stored) return NotPrepared(txn);
  hidb::WriteSet writes(&memory_);
  HELIOS_TRY(const PreparedRecord record, DecodePrepared(stored.view(), &writes));
  hidb::CommitRequest request;
  request.txn = txn;
  request.writes = &writes;
  request.reads = record.reads.get();
  if (record.branch.has_value()) {
    environment_.validator.NoteBranch(txn, timestamp);
    request.dropped_spaces = record.branch->dropped_spaces;
    request.dropped_columns = record.branch->dropped_columns;
  }
  if (!record.decides_for.empty()) {
    environment_.decisions.Begin(txn, record.decides_for);
    Status status = environment_.commit(request, timestamp);
    environment_.decisions.End(txn);
    return status;
  }
  const bool drops = !request.dropped_spaces.empty() || !request.dropped_columns.empty();
  if (writes.empty() && !drops) return EndUnwritten(txn, /*is_committed=*/true);
  return environment_.commit(request, timestamp);
}

// The record goes first: without it, a crash rolls back what is left of the transaction.
Status PreparedRegistry::EndUnwritten(TxnId txn, bool is_committed) {
  const std::unique_ptr<kv::WriteBatch> batch = environment_.log.NewBatch();
  batch->SetFreesSpace();
  if (is_committed) environment_.outcomes.AddCommit(txn, batch.get());
  batch->Delete(kv::Family::kLocal, PreparedKey(txn));
  HELIOS_TRY(environment_.log.Append(batch.get(), {.sync = true}));
  return environment_.finish(txn);
}

void PreparedRegistry::AddCommit(TxnId txn, kv::WriteBatch* batch) const {
  if (count_.load(std::memory_order_acquire) == 0) return;
  const sys::MutexLock lock(mutex_);
  if (entries_.contains(txn.value())) batch->Delete(kv::Family::kLocal, PreparedKey(txn));
}

void PreparedRegistry::Forget(TxnId txn) {
  environment_.validator.EndPrepared(txn);
  {
    const sys::MutexLock lock(mutex_);
    const auto entry = entries_.find(txn.value());
    HELIOS_CHECK(entry != entries_.end());
    if (entry->second.branch != nullptr) {
      branch_count_.fetch_sub(1, std::memory_order_release);
    } else {
      gids_.erase(entry->second.gid);
    }
    entries_.erase(entry);
    count_.store(entries_.size(), std::memory_order_release);
  }
  changed_.notify_all();
}

}  // namespace helios::storage
