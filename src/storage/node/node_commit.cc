// The way of a commit: everything that it changes goes into one WriteBatch under one new timestamp,
// short commits that come together into the same one; the store logs the batch, and the locks on
// rows are released; the log is synced; then the timestamp is published, and once all earlier ones
// are too, the commit is visible and the transaction at its end (ADR 23).
#include <algorithm>
#include <map>
#include <optional>

#include "common/base/check.h"
#include "storage/node/internal/across_groups.h"
#include "storage/node/internal/change_log.h"
#include "storage/node/internal/commit_queue.h"
#include "storage/node/internal/commit_validator.h"
#include "storage/node/internal/decisions.h"
#include "storage/node/internal/garbage_collector.h"
#include "storage/node/internal/group_clock.h"
#include "storage/node/internal/highest_keys.h"
#include "storage/node/internal/identifiers.h"
#include "storage/node/internal/local_keys.h"
#include "storage/node/internal/outcomes.h"
#include "storage/node/internal/prepared_registry.h"
#include "storage/node/internal/row_cache.h"
#include "storage/node/internal/row_counts.h"
#include "storage/node/internal/scan_stream.h"
#include "storage/node/internal/staged_registry.h"
#include "storage/node/internal/staging.h"
#include "storage/node/internal/version_writer.h"
#include "storage/node/node.h"
#include "storage/node/segments/segment_store.h"
#include "storage/node/vectors/vector_indexes.h"
#include "storage/txn/lock_table.h"
#include "storage_api/change_log.h"

namespace helios::storage {
namespace {

// A commit with more buffered writes than this stages them first: building a large batch under a
// timestamp in flight would hold back every other commit.
constexpr size_t kCommitBatchBytesMax = 8 << 20;
// In a shared log it would hold back others on its way to the other machines, too.
constexpr size_t kSharedBatchBytesMax = 2 << 20;
// Larger commits are written by their own threads, side by side.
constexpr size_t kGroupedBytesMax = 256 << 10;
// Groups of short commits that are on their way through a shared log at the same time.
constexpr size_t kSharedGroupCountMax = 2;

bool HasWrites(const hidb::CommitRequest& request) {
  return request.writes != nullptr && !request.writes->empty();
}

// Dropping and truncating is possible on a full disk: it is the way out. So is giving up what
// replication slots hold.
bool FreesSpace(const hidb::CommitRequest& request) {
  if (!HasWrites(request)) return !request.dropped_spaces.empty();
  return request.writes->Capture().buffer->HasWrites(hidb::kChangeStateSpace);
}

Status EarlierOneIsLost() {
  return Error(ErrorCode::kStatementCompletionUnknown)
      .Message("it is unknown whether the transaction was committed: an earlier one was not stored")
      .Hint("The disk failed to store the log. Restart the server, then look at the data.");
}

}  // namespace

Status Node::CheckCatalogVersion(const hidb::CommitRequest& request) const {
  for (const hidb::CatalogRecord& record : request.catalog) {
    if (record.value.has_value()) HELIOS_TRY(log_->CheckCatalogRecord(*record.value));
  }
  if (request.base_catalog_version == catalog_version_.load()) return Status::Ok();
  return Error(ErrorCode::kSerializationFailure)
      .Message("could not serialize access due to concurrent change of the catalog")
      .Hint("The transaction might succeed if retried.");
}

void Node::AddCatalog(const hidb::CommitRequest& request, kv::WriteBatch* batch) const {
  if (request.catalog.empty()) return;
  for (const hidb::CatalogRecord& record : request.catalog) {
    const std::string key = std::string(kCatalogPrefix) + record.key;
    if (record.value) {
      batch->Put(kv::Family::kLocal, key, *record.value);
    } else {
      batch->Delete(kv::Family::kLocal, key);
    }
  }
  batch->Put(kv::Family::kLocal, kCatalogVersionKey, EncodeNumber(catalog_version_.load() + 1));
}

Result<Timestamp> Node::Commit(const hidb::CommitRequest& request) {
  // There the answer may be lost, and somebody asks later.
  if (is_data_group()) return across_groups_->Decide(request, {});
  return CommitHere(request);
}

Result<Timestamp> Node::CommitHere(const hidb::CommitRequest& request) {
  const hidb::WriteSet* const writes = request.writes;
  const bool has_writes = HasWrites(request);
  const bool only_writes =
      request.catalog.empty() && request.dropped_spaces.empty() && request.dropped_columns.empty();
  if (!request.temporary_spaces.empty()) HELIOS_TRY(NoteTemporary(request.temporary_spaces));
  if (!has_writes && only_writes && !decisions_->IsOpen(request.txn)) {
    if (request.durable) HELIOS_TRY(sequences_->Sync());
    if (outcomes_->IsKept(request.txn)) {
      const std::unique_ptr<kv::WriteBatch> batch = log_->NewBatch();
      outcomes_->AddCommit(request.txn, batch.get());
      HELIOS_TRY(log_->Append(batch.get(), {}));
    }
    HELIOS_TRY(FinishUnwritten(request.txn));
    return oracle_->visible();
  }
  if (Status writable = log_->WriteStatus(); !writable.ok()) {
    if (!FreesSpace(request)) return writable;
    return CommitAlone(request);
  }
  const bool is_short = has_writes && only_writes && request.durable && request.reads == nullptr &&
                        !writes->has_staged() && writes->bytes() <= kGroupedBytesMax;
  return is_short ? CommitInGroup(request) : CommitAlone(request);
}

// Lets the next start empty them, like dropped ones. Their rows come later in the same log.
Status Node::NoteTemporary(std::span<const hidb::SpaceId> spaces) {
  const std::unique_ptr<kv::WriteBatch> batch = log_->NewBatch();
  batch->SetFreesSpace();
  for (hidb::SpaceId space : spaces) {
    batch->Put(kv::Family::kLocal, LocalKey(kDroppedPrefix, space), kErasedLater);
  }
  return log_->Append(batch.get(), {});
}

void Node::MakeCommitQueue() {
  commit_queue_ = std::make_unique<CommitQueue>(CommitQueue::Options{
      .append = [this](std::span<CommitEntry* const> group) { AppendGroup(group); },
      .sync = [this](std::span<CommitEntry* const> group) { SyncGroup(group); },
      .in_flight_count_max = log_->is_shared() ? kSharedGroupCountMax : 1});
}

Result<Timestamp> Node::CommitInGroup(const hidb::CommitRequest& request) {
  CommitEntry entry(request);
  commit_queue_->Commit(&entry);
  HELIOS_TRY(entry.status);
  if (group_clock_ != nullptr) HELIOS_TRY(group_clock_->CheckCommit(request.txn));
  HELIOS_TRY(AwaitVisible(entry.timestamp));
  commits_.fetch_add(1, std::memory_order_relaxed);
  rows_written_.fetch_add(entry.operation_count, std::memory_order_relaxed);
  NoteCommitted(*request.writes, entry.deletion_count);
  FinishTransaction(request.txn);
  return entry.timestamp;
}

// The first stage of a group: its writes come into the log and the memtables. From then on nothing
// but the loss of the log undoes them, and whoever gets its rows' locks now is behind them in the
// log: the locks need not wait for the disk.
void Node::AppendGroup(std::span<CommitEntry* const> group) {
  const auto append = [&]() -> Status {
    HELIOS_CHECK(!group.empty());
    uint64_t width = 0;
    for (const CommitEntry* entry : group) width += ChangeLog::WidthOf(entry->request.writes);
    uint64_t position = 0;
    HELIOS_TRY(const Timestamp timestamp, changes_->Begin(*oracle_, width, &position));
    std::span<CommitEntry* const> written = group;
    std::vector<CommitEntry*> admitted;
    if (group_clock_ != nullptr) {
      // The others stay in the queue without their writes, and find out afterwards.
      for (CommitEntry* entry : group) {
        entry->timestamp = timestamp;
        if (group_clock_->CheckCommit(entry->request.txn).ok()) admitted.push_back(entry);
      }
      written = admitted;
    }
    const Status status = WriteGroup(written, timestamp, position);
    for (const CommitEntry* entry : written) {
      NoteStored(*entry->request.writes, timestamp, status.ok());
    }
    if (!status.ok()) {
      oracle_->Publish(timestamp);
      return status;
    }
    oracle_->MarkStored(timestamp);
    // Those who get the locks take snapshots up to what is stored: they must see this.
    oracle_->AwaitStored(timestamp);
    for (const CommitEntry* entry : group) locks_->ReleaseRows(entry->request.txn);
    return Status::Ok();
  };
  const Status status = append();
  for (CommitEntry* entry : group) entry->status = status;
}

// The commits of a group touch different keys, because each holds the locks of its own: one
// timestamp serves them all. `position`: where they begin in the change log.
Status Node::WriteGroup(std::span<CommitEntry* const> group, Timestamp timestamp,
                        uint64_t position) {
  const std::unique_ptr<kv::WriteBatch> batch = log_->NewBatch();
  VersionWriter writer(batch.get());
  for (CommitEntry* entry : group) {
    const bool has_parts = changes_->AddCommit(entry->request, {timestamp, &position}, batch.get());
    const size_t operations_before = batch->operation_count();
    entry->timestamp = timestamp;
    entry->deletion_count =
        writer.AddAll(*entry->request.writes, timestamp, has_parts ? hidb::kChangePartSpace : 0);
    entry->operation_count = batch->operation_count() - operations_before;
    outcomes_->AddCommit(entry->request.txn, batch.get());
    prepared_->AddCommit(entry->request.txn, batch.get());
    decisions_->AddCommit(entry->request.txn, timestamp, batch.get());
  }
  // Whoever gets the locks of a data group may commit in another one, whose log says nothing of
  // this. So nobody gets them before the commit is durable.
  return log_->Append(
      batch.get(),
      {.timestamp = timestamp, .complete = oracle_->visible(), .sync = is_data_group()});
}

// The second stage, of all groups that were appended meanwhile. With a shared log: of one group,
// and earlier ones may still be on their way.
void Node::SyncGroup(std::span<CommitEntry* const> group) {
  const Status status = log_->Sync();
  if (!status.ok()) {
    oracle_->Stop();
    for (CommitEntry* entry : group) entry->status = status;
    return;
  }
  Timestamp published = 0;
  for (const CommitEntry* entry : group) {
    HELIOS_CHECK(entry->timestamp != 0);
    HELIOS_CHECK(entry->timestamp >= published);
    if (entry->timestamp != published) oracle_->Publish(entry->timestamp);
    published = entry->timestamp;
  }
}

// What is stored at `timestamp` is durable; whether all before it is too.
Status Node::AwaitVisible(Timestamp timestamp) {
  return oracle_->AwaitVisible(timestamp) ? Status::Ok() : EarlierOneIsLost();
}

// What memory keeps of the rows that a commit has stored, before it becomes visible.
void Node::NoteStored(const hidb::WriteSet& writes, Timestamp timestamp, bool is_stored) {
  HELIOS_CHECK(timestamp != 0);
  // After a failed write nobody knows what is stored.
  if (!is_stored) row_cache_->Clear(timestamp);
  hidb::SpaceId last_space = 0;
  std::string stored_key;
  VectorIndexes::Changes vectors(*vector_indexes_, timestamp);
  const bool has_vectors = is_stored && !vector_indexes_->empty();
  const bool has_segments = !segments_->empty();
  bool wants_each = false;
  const auto note_highest = [&] {
    if (stored_key.empty()) return;
    highest_keys_->NoteStored(last_space, std::string_view(stored_key).substr(kSpacePrefixBytes));
  };
  writes.ForEach(
      [&](hidb::SpaceId space, std::string_view key, const std::optional<std::string>& value) {
        // Always read from the store.
        if (hidb::IsOutsideSpace(space) || space == hidb::kChangePartSpace) return;
        if (space != last_space || wants_each) note_highest();
        if (space != last_space) wants_each = highest_keys_->WantsEach(space);
        last_space = space;
        stored_key = SpacePrefix(space);
        stored_key.append(key);
        if (is_stored) row_cache_->NoteCommitted(stored_key, timestamp, value);
        if (value.has_value()) scan_environment_->gaps->NotePut(stored_key, stored_key);
        if (has_vectors) vectors.Add(space, key, value);
        if (has_segments) segments_->NoteChange(space, key);
      });
  note_highest();
  vectors.Finish();
}

// What is written of a commit that comes alone.
struct Node::LoneCommit {
  const hidb::CommitRequest& request;
  // Under which its writes are in the store already; the others go into its batch.
  std::vector<Timestamp> staged = {};
  bool has_buffered = false;
  Timestamp timestamp = 0;
  uint64_t position = 0;  // In the change log; 0: it has none.
  std::unique_ptr<kv::WriteBatch> batch = nullptr;
  uint64_t deletion_count = 0;
  size_t row_operation_count = 0;
};

Result<Timestamp> Node::CommitAlone(const hidb::CommitRequest& request) {
  LoneCommit commit{request};
  if (request.catalog.empty()) {
    HELIOS_TRY(WriteAlone(&commit));
  } else {
    const sys::MutexLock lock(catalog_mutex_);
    HELIOS_TRY(CheckCatalogVersion(request));
    HELIOS_TRY(WriteAlone(&commit));
  }
  FinishAlone(commit);
  return commit.timestamp;
}

// What follows once the commit is visible.
void Node::FinishAlone(const LoneCommit& commit) {
  const hidb::CommitRequest& request = commit.request;
  commits_.fetch_add(1, std::memory_order_relaxed);
  rows_written_.fetch_add(commit.row_operation_count, std::memory_order_relaxed);
  if (request.durable && !commit.staged.empty()) {
    segments_->PublishLoaded(commit.staged, *request.writes, commit.timestamp);
  } else {
    // Segments outlive a crash that this commit may not outlive.
    segments_->loaded().Take(commit.staged);
  }
  if (HasWrites(request)) NoteCommitted(*request.writes, commit.deletion_count);
  FinishTransaction(request.txn);
  EraseDropped(request.dropped_spaces, request.dropped_columns);
}

// Commits what a branch has prepared, under the timestamp that the deciding group has drawn. That
// may be long ago: until the branch has ended, readers above it wait for it.
Status Node::CommitBranch(const hidb::CommitRequest& request, Timestamp timestamp) {
  // First. Caches of rows begin to note changes, and then read at the newest snapshot. Of what was
  // noted before that, the snapshot has to show all.
  if (!oracle_->AwaitComplete(timestamp)) return EarlierOneIsLost();
  LoneCommit commit{request};
  AddStaged(&commit);
  // Staging now would take later timestamps. A branch has little left to write.
  commit.has_buffered = true;
  commit.timestamp = timestamp;
  FillBatch(&commit);
  HELIOS_TRY(AppendAlone(commit));
  FinishAlone(commit);
  return Status::Ok();
}

// Returns when the commit is visible.
Status Node::WriteAlone(LoneCommit* commit) {
  const hidb::CommitRequest& request = commit->request;
  if (HasWrites(request)) HELIOS_TRY(StageIfLarge(commit));
  // A decision may stand for writes in other groups.
  const bool is_validated =
      request.reads != nullptr && (HasWrites(request) || decisions_->IsOpen(request.txn));
  const auto begin = [&] {
    return changes_->Begin(*oracle_, ChangeLog::WidthOf(request.writes), &commit->position);
  };
  HELIOS_TRY(commit->timestamp, is_validated ? validator_->Begin(request, begin) : begin());
  Status status = group_clock_ == nullptr ? Status::Ok() : group_clock_->CheckCommit(request.txn);
  if (status.ok()) {
    FillBatch(commit);
    status = AppendAlone(*commit);
  }
  oracle_->Publish(commit->timestamp);
  HELIOS_TRY(status);
  return AwaitVisible(commit->timestamp);
}

void Node::AddStaged(LoneCommit* commit) const {
  const auto earlier = commit->request.writes->staged();
  if (earlier == nullptr) return;
  for (const hidb::WriteSet::Staged& entry : *earlier) commit->staged.push_back(entry.timestamp);
}

Status Node::StageIfLarge(LoneCommit* commit) {
  const hidb::WriteSet& writes = *commit->request.writes;
  AddStaged(commit);
  commit->has_buffered =
      writes.bytes() <= (log_->is_shared() ? kSharedBatchBytesMax : kCommitBatchBytesMax);
  if (commit->has_buffered) return Status::Ok();
  HELIOS_TRY(const Timestamp now, staging_->StageFinal(commit->request.txn, writes));
  commit->staged.push_back(now);
  return Status::Ok();
}

void Node::FillBatch(LoneCommit* commit) const {
  const hidb::CommitRequest& request = commit->request;
  HELIOS_CHECK(commit->timestamp != 0);
  HELIOS_CHECK(commit->staged.empty() || commit->staged.back() < commit->timestamp);
  commit->batch = log_->NewBatch();
  kv::WriteBatch* const batch = commit->batch.get();
  const bool has_parts = changes_->AddCommit(
      request, {commit->timestamp, &commit->position, !commit->staged.empty()}, batch);
  if (commit->has_buffered) {
    commit->deletion_count = VersionWriter(batch).AddAll(*request.writes, commit->timestamp,
                                                         has_parts ? hidb::kChangePartSpace : 0);
  }
  commit->row_operation_count = batch->operation_count();
  for (const Timestamp entry : commit->staged) {
    batch->Delete(kv::Family::kLocal, StagedKey(entry));
    // Snapshots between the two timestamps outlive the node.
    if (options_.groups != nullptr) {
      batch->Put(kv::Family::kLocal, LateKey(entry), EncodeNumber(commit->timestamp));
    }
  }
  AddCatalog(request, batch);
  if (FreesSpace(request)) batch->SetFreesSpace();
  for (hidb::SpaceId space : request.dropped_spaces) {
    batch->Put(kv::Family::kLocal, LocalKey(kDroppedPrefix, space), kErasedNow);
  }
  for (const hidb::DroppedColumn& dropped : request.dropped_columns) {
    batch->Put(kv::Family::kLocal, DroppedColumnKey(dropped), "");
  }
  outcomes_->AddCommit(request.txn, batch);
  prepared_->AddCommit(request.txn, batch);
  decisions_->AddCommit(request.txn, commit->timestamp, batch);
}

// Appends the batch, and tells those who keep something in memory of what is stored now.
Status Node::AppendAlone(const LoneCommit& commit) {
  const hidb::CommitRequest& request = commit.request;
  const Timestamp timestamp = commit.timestamp;
  HELIOS_CHECK(commit.batch != nullptr);
  const bool has_catalog = !request.catalog.empty();
  // Files of what is dropped are deleted at once: after a crash, the log must not have the table
  // back. Temporary tables, of which the catalog knows nothing, do not come back.
  const bool drops_files =
      has_catalog && (!request.dropped_spaces.empty() || !request.dropped_columns.empty());
  if (!commit.staged.empty()) staged_->SetCommitted(commit.staged, timestamp);
  // Who follows shows a new catalog together with the rows that it tells of.
  const bool is_complete = log_->is_shared() && has_catalog;
  if (is_complete) oracle_->AwaitTurn(timestamp);
  const Status status =
      log_->Append(commit.batch.get(), {.timestamp = timestamp,
                                        .complete = is_complete ? timestamp : oracle_->visible(),
                                        .sync = request.durable || drops_files});
  if (!commit.staged.empty()) {
    row_cache_->Clear(timestamp, staged_->SpacesOf(commit.staged));
    if (!status.ok()) staged_->SetCommitted(commit.staged, 0);
  }
  if (commit.has_buffered) NoteStored(*request.writes, timestamp, status.ok());
  if (status.ok() && has_catalog) {
    across_groups_->NoteCatalog(request, timestamp);
    catalog_version_.fetch_add(1, std::memory_order_acq_rel);
  }
  return status;
}

// Keeps the estimates of rows and of dead versions: an update leaves one, a deletion two.
void Node::NoteCommitted(const hidb::WriteSet& writes, uint64_t deletions) {
  vector_indexes_->Help();
  const std::map<hidb::SpaceId, int64_t> deltas = writes.RowCountDeltas();
  if (row_counts_->Add(deltas)) StoreRowCounts(/*durable=*/true);
  if (writes.has_staged()) return;
  const auto note = [&](hidb::SpaceId space, int64_t put_count, uint64_t deleted) {
    const hidb::SpaceId table = space & ~hidb::kOutsideBit;
    const auto delta = deltas.find(table);
    int64_t updated = 0;
    if (space != table) {
      // Where rows come, values do; elsewhere they take the place of others.
      updated = delta != deltas.end() && delta->second > 0 ? 0 : put_count;
    } else if (delta != deltas.end()) {
      updated = put_count - (delta->second + static_cast<int64_t>(deleted));
    }
    const uint64_t dead = 2 * deleted + static_cast<uint64_t>(std::max<int64_t>(updated, 0));
    collector_->NoteDead(space, dead, row_counts_->Get(table));
  };
  if (deletions == 0 && deltas.empty() && writes.bytes() > kCommitBatchBytesMax) return;
  hidb::SpaceId space = 0;
  int64_t put_count = 0;
  uint64_t deleted = 0;
  writes.ForEach(
      [&](hidb::SpaceId next, std::string_view, const std::optional<std::string>& value) {
        if (next != space) {
          if (space != 0) note(space, put_count, deleted);
          space = next;
          put_count = 0;
          deleted = 0;
        }
        if (value) {
          ++put_count;
        } else {
          ++deleted;
        }
      });
  if (space != 0) note(space, put_count, deleted);
  WakeMaintenance();
}

// Releases what a transaction holds; its staged writes that no commit took are undone. Whether it
// has held locks that plain readers do not take.
bool Node::FinishTransaction(TxnId txn) {
  std::vector<Timestamp> undone = staged_->TakeUndone(txn);
  const bool has_undone = !undone.empty();
  if (has_undone) {
    staging_->EndLoads(undone);
    segments_->loaded().Take(undone);
    // Before the sweep makes their timestamps ordinary ones.
    vector_indexes_->NoteUndone(undone);
    collector_->Sweep(std::move(undone));
  }
  outcomes_->End(txn);
  const bool has_locked = locks_->End(txn);
  across_groups_->NoteEnd(txn);
  if (has_undone) WakeMaintenance();
  return has_locked;
}

// The end of a transaction without a place in the log. Who takes locks reads what is stored but not
// durable yet; what it has seen, or has not found any more, must be before its client goes on.
Status Node::FinishUnwritten(TxnId txn) {
  return FinishTransaction(txn) ? AwaitAllStored() : Status::Ok();
}

Status Node::AwaitAllStored() {
  return oracle_->AwaitAllStored() ? Status::Ok() : EarlierOneIsLost();
}

void Node::Abort(TxnId txn) {
  aborts_.fetch_add(1, std::memory_order_relaxed);
  // An error means that the log is lost, and the client is told that its transaction is undone.
  static_cast<void>(
      (is_data_group() ? across_groups_->RollBack(txn) : across_groups_->RollBackOwn(txn)).ok());
}

Status Node::StageWrites(TxnId txn, hidb::WriteSet* writes) {
  std::optional<RemoteTxns::Call> call;
  if (is_data_group()) {
    HELIOS_TRY(call, across_groups_->Enter(txn));
  }
  return staging_->StageCommands(txn, writes);
}

void Node::WakeMaintenance() {
  if (!collector_->HasWork()) return;
  {
    const sys::MutexLock lock(maintenance_mutex_);
    maintenance_due_ = true;
  }
  maintenance_wake_.notify_one();
}

}  // namespace helios::storage
