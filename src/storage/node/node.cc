#include "storage/node/node.h"

#include <algorithm>
#include <chrono>

#include "common/base/check.h"
#include "common/sys/deadline.h"
#include "common/sys/priority.h"
#include "storage/node/archiving/archive_queue.h"
#include "storage/node/backup.h"
#include "storage/node/backups/part_writer.h"
#include "storage/node/columnar/columnar_versions.h"
#include "storage/node/columnar/combined_store.h"
#include "storage/node/internal/across_groups.h"
#include "storage/node/internal/change_log.h"
#include "storage/node/internal/commit_queue.h"
#include "storage/node/internal/commit_validator.h"
#include "storage/node/internal/decisions.h"
#include "storage/node/internal/erasures.h"
#include "storage/node/internal/garbage_collector.h"
#include "storage/node/internal/group_clock.h"
#include "storage/node/internal/highest_keys.h"
#include "storage/node/internal/identifiers.h"
#include "storage/node/internal/key_format.h"
#include "storage/node/internal/leader_switchover.h"
#include "storage/node/internal/local_keys.h"
#include "storage/node/internal/outcomes.h"
#include "storage/node/internal/prepared_registry.h"
#include "storage/node/internal/row_cache.h"
#include "storage/node/internal/row_counts.h"
#include "storage/node/internal/scan_stream.h"
#include "storage/node/internal/staged_registry.h"
#include "storage/node/internal/staging.h"
#include "storage/node/segments/segment_store.h"
#include "storage/node/vectors/vector_indexes.h"
#include "storage/txn/lock_table.h"
#include "storage/txn/snapshot_registry.h"

namespace helios::storage {
namespace {

// Of the memory for caches and write buffers; the rest is the store's.
constexpr size_t kRowCacheDivisor = 8;
constexpr size_t kVectorMemoryDivisor = 2;
constexpr size_t kChangedKeysDivisor = 16;  // For keys that changed since segments were made.
constexpr std::chrono::milliseconds kMaintenanceInterval(1000);
// Code, stacks and buffers that nobody counts: the store's cache leaves room for them.
constexpr size_t kUncountedBytes = size_t{64} << 20;
constexpr size_t kUncountedDivisor = 3;

// What is left for the store when it opens.
size_t StoreBytes(size_t memory_bytes) { return memory_bytes - memory_bytes / kRowCacheDivisor; }

// What the store may cache beside vector indexes of `vector_bytes`.
size_t CacheBytes(size_t memory_bytes, size_t vector_bytes) {
  return StoreBytes(memory_bytes) - std::min(kUncountedBytes, memory_bytes / kUncountedDivisor) -
         std::min(vector_bytes, memory_bytes / kVectorMemoryDivisor);
}

// On a storage node, half of the cache is divided equally, and half by the sizes of the groups.
size_t CacheBytes(const NodeOptions& options, size_t vector_bytes, const kv::KvStore& store) {
  const SharedMemory* const shared = options.shared_memory;
  if (shared == nullptr) return CacheBytes(options.memory_bytes, vector_bytes);
  const auto part = [](uint64_t own, uint64_t all) {
    return all == 0 ? 0 : std::min(static_cast<double>(own) / static_cast<double>(all), 1.0);
  };
  const kv::Metrics stored = store.GetMetrics();
  const double share = (part(options.memory_bytes, shared->storage_bytes) +
                        part(stored.table_file_bytes + stored.memtable_bytes, shared->disk_bytes)) /
                       2;
  return static_cast<size_t>(
      share * static_cast<double>(CacheBytes(shared->storage_bytes, shared->used_vector_bytes)));
}

// Rows name their writers (xmin), so that a start must not give the numbers of the last run again:
// they go on from the clock, which no server outruns.
uint64_t TransactionOf(const sys::Clock& clock) {
  constexpr int64_t kMicrosPerTransaction = 16;
  return static_cast<uint64_t>(std::max<int64_t>(clock.UnixMicros() / kMicrosPerTransaction, 1));
}

// 0: it is not stored.
Result<Timestamp> ReadTimestamp(kv::KvStore& store, std::string_view key) {
  kv::PinnedValue value;
  HELIOS_TRY(const bool is_stored, store.Get(kv::Family::kLocal, key, &value));
  if (!is_stored) return Timestamp{0};
  return ByteReader(value.view()).LittleEndian<uint64_t>();
}

}  // namespace

Node::Node(const NodeOptions& options)
    : options_(options), clock_(options.clock != nullptr ? *options.clock : sys::SystemClock()) {}

Result<std::unique_ptr<Node>> OpenNode(const NodeOptions& options) {
  std::unique_ptr<Node> node(new Node(options));
  HELIOS_TRY(node->Open());
  return node;
}

Status Node::Open() {
  HELIOS_CHECK(store_ == nullptr);
  HELIOS_CHECK(!options_.is_follower || options_.log != nullptr);
  staged_ = std::make_unique<StagedRegistry>();
  row_counts_ = std::make_unique<RowCounts>();
  collector_ = std::make_shared<GarbageCollector>(
      [this] { return Watermark(); }, *staged_,
      [this](hidb::SpaceId space) { return row_counts_->Get(space); });
  HELIOS_TRY(OpenStore());
  store_->SetMemory(CacheBytes(options_, 0, *store_));
  collector_->SetStore(store_.get(), columnar_.get(), log_);
  for (const hidb::SpaceId table : columnar_->ListTables()) {
    // The last run may have ended before it collected what an update left.
    if (columnar_->Find(table)->runs().size() > 1) collector_->CollectAfter(table, 0);
  }
  data_->SetCompactionFilter(collector_->FilterFactory());
  HELIOS_TRY(const uint64_t first_txn, FirstTransaction());
  SharedMemory* const shared = options_.shared_memory;
  locks_ = std::make_unique<txn::LockTable>(
      clock_,
      txn::LockTable::Options{
          .memory_bytes_max = shared == nullptr ? options_.lock_memory_bytes : shared->lock_bytes,
          .first_txn = first_txn,
          .shared_bytes = shared == nullptr ? nullptr : &shared->used_lock_bytes});
  identifiers_ = std::make_unique<Identifiers>(*store_, *log_, options_.groups != nullptr);
  sequences_ = std::make_unique<Sequences>(*store_, *log_);
  outcomes_ = std::make_unique<Outcomes>(*store_, *log_);
  changes_ = std::make_unique<ChangeLog>(*store_, clock_);
  HELIOS_TRY(changes_->Load());
  decisions_ = std::make_unique<Decisions>(*store_, *log_);
  erasures_ = std::make_unique<Erasures>();
  row_cache_ = std::make_unique<RowCache>(options_.memory_bytes / kRowCacheDivisor);
  highest_keys_ = std::make_unique<HighestKeys>(*store_);
  MakeCommitQueue();
  HELIOS_TRY(OpenVectorIndexes());
  MakePrepared();
  HELIOS_TRY(Recover());
  MakeAcrossGroups();
  HELIOS_TRY(across_groups_->Load());
  scan_environment_ = std::make_unique<ScanEnvironment>(ScanEnvironment{
      *store_, *snapshots_, *staged_, outside_reads_,
      [this](hidb::SpaceId space, uint64_t dead, uint64_t live) {
        collector_->NoteDead(space, dead, live);
      },
      [this](hidb::SpaceId index, uint64_t count) { collector_->NoteEntries(index, count); }});
  scan_environment_->row_cache = row_cache_.get();
  collector_->SetGaps(scan_environment_->gaps.get());
  HELIOS_TRY(OpenSegments());
  // What others follow has to pass the log that they share. So do the rows for an archive.
  kv::TableLoader* const loader =
      log_->is_shared() ? nullptr : dynamic_cast<kv::TableLoader*>(&data_->store());
  staging_ = std::make_unique<Staging>(Staging::Environment{
      *oracle_, *staged_, *log_, *highest_keys_, *scan_environment_->gaps, *vector_indexes_,
      *segments_, *columnar_, *collector_, archive_queue() == nullptr ? loader : nullptr, loader});
  switchover_->Attach(*across_groups_, *snapshots_);
  ready_.store(true, std::memory_order_release);
  HELIOS_TRY(vector_indexes_->on_disk().Resume());
  if (options_.background_maintenance) {
    maintenance_ = sys::Thread("maintenance", [this] { MaintenanceLoop(); });
  }
  return Status::Ok();
}

// Takes the store and the log that the options name, or opens its own.
Status Node::OpenStore() {
  data_ = options_.data;
  if (data_ == nullptr) {
    HELIOS_TRY(own_data_, DataStore::Open({.directory = options_.directory,
                                           .memory_bytes = StoreBytes(options_.memory_bytes),
                                           .reserved_disk_bytes = options_.reserved_disk_bytes,
                                           .faults = options_.faults,
                                           .durability = options_.durability,
                                           .encryption = options_.encryption}));
    data_ = own_data_.get();
  }
  HELIOS_TRY(columnar_, ColumnarVersions::Open(data_->store()));
  store_ = MakeCombinedStore(*columnar_);
  log_ = options_.log;
  if (log_ != nullptr) return Status::Ok();
  if (options_.is_archived) {
    HELIOS_TRY(own_log_, OpenArchivedLog(data_->store(), clock_));
  } else {
    HELIOS_TRY(EndArchiving(*store_));
    own_log_ = MakeStoreLog(data_->store());
  }
  log_ = own_log_.get();
  return Status::Ok();
}

Status Node::OpenVectorIndexes() {
  std::string vectors_directory;
  if (!data_->directory().empty()) {
    vectors_directory = data_->directory() + "/vectors";
    HELIOS_TRY(sys::CreateDirectory(vectors_directory, options_.faults));
  }
  SharedMemory* const shared = options_.shared_memory;
  std::function<Status(hidb::SpaceId, Timestamp)> await_writes;
  if (is_data_group()) {
    await_writes = [this](hidb::SpaceId space, Timestamp timestamp) {
      return across_groups_->AwaitWrites(space, timestamp);
    };
  }
  vector_indexes_ = std::make_unique<VectorIndexes>(IndexEnvironment{
      .store = *store_,
      .staged = *staged_,
      .watermark = [this] { return Watermark(); },
      .directory = std::move(vectors_directory),
      .keys = data_->keys(),
      .memory_bytes_max = (shared == nullptr ? options_.memory_bytes : shared->storage_bytes) /
                          kVectorMemoryDivisor,
      .shared_bytes = shared == nullptr ? nullptr : &shared->used_vector_bytes,
      .note_memory =
          [this](size_t used_bytes) {
            store_->SetMemory(CacheBytes(options_, used_bytes, *store_));
          },
      .scan = [this](hidb::ScanRequest request) { return Scan(std::move(request)); },
      .fetch_rows = [this](const hidb::GetRequest& request, Chunk* out,
                           std::vector<bool>* found) { return Get(request, out, found); },
      .acquire_newest = [this] { return LeaseOf(hidb::SnapshotHorizon::kStored); },
      .await_stored =
          [this] {
            if (!options_.is_follower) AwaitBegun();
            const Timestamp noted = options_.is_follower ? AwaitNoted() : 0;
            return noted <= oracle_->visible();
          },
      .await_writes = std::move(await_writes),
      .is_follower = options_.is_follower});
  return Status::Ok();
}

Status Node::OpenSegments() {
  segments_ = std::make_unique<SegmentStore>(SegmentStore::Environment{
      .build = {.store = *store_,
                .staged = *staged_,
                .snapshots = *snapshots_,
                .scan_rows =
                    [this](hidb::ScanRequest request, RowShapes* shapes) {
                      return MakeScanStream(*scan_environment_, std::move(request), shapes);
                    },
                .acquire_newest = [this] { return LeaseOf(hidb::SnapshotHorizon::kStored); },
                .await_stored =
                    [this] {
                      const Timestamp noted = options_.is_follower ? AwaitNoted() : 0;
                      if (!options_.is_follower) AwaitBegun();
                      // The versions of large transactions that have just committed need no second
                      // look then.
                      SettleStaged();
                      return noted;
                    },
                .is_follower = options_.is_follower},
      .versions = *columnar_,
      .materialize = std::bind_front(&Node::MaterializeRows, this),
      .row_count = [this](hidb::SpaceId space) { return row_counts_->Get(space); },
      .catalog_version = [this] { return CatalogVersion(); },
      .is_layout_open =
          [this] {
            return std::ranges::any_of(
                locks_->List(hidb::LockScope::kAll), [](const hidb::LockState& lock) {
                  return lock.mode == "AccessExclusiveLock" && lock.blockers.empty();
                });
          },
      .watermark = [this] { return Watermark(); },
      .write_again =
          [this](const std::function<Status()>& write) { return collector_->WriteAgain(write); },
      .is_backed_up = [this] { return part_writer_->IsHeld(); },
      .changed_bytes_max = options_.memory_bytes / kChangedKeysDivisor,
      // In a group, another member may have written since. In a data group, a branch may come later
      // than its timestamp.
      .is_kept = !options_.is_follower && !log_->is_shared() && !is_data_group(),
      .has_thread = options_.background_maintenance});
  collector_->SetBeforeRemoval([this](hidb::SpaceId space) -> Status {
    HELIOS_TRY(vector_indexes_->on_disk().KeepDeletions(space));
    return segments_->KeepChanges(space);
  });
  scan_environment_->segments = segments_.get();
  return segments_->Open();
}

// The stored timestamp passes a new one when all before it are stored.
void Node::AwaitBegun() {
  // Not by a new one, which may not be had.
  if (group_clock_ != nullptr) return oracle_->AwaitBegun();
  const Result<Timestamp> timestamp = oracle_->Begin();
  if (!timestamp.ok()) return;
  oracle_->Publish(*timestamp);
  oracle_->AwaitStored(*timestamp);
}

Status Node::MakeSegments(const std::shared_ptr<const hidb::TableLayout>& table) {
  return segments_->Make(table);
}

std::vector<hidb::SegmentState> Node::ListSegments(hidb::SpaceId table) {
  return segments_->List(table);
}

// Where another node has led before, its clock may have been ahead of this one: then the numbers go
// on behind a bound that each leader raises for the next.
Result<uint64_t> Node::FirstTransaction() {
  const uint64_t now = TransactionOf(clock_);
  if (!log_->is_shared() || options_.is_follower) return now;
  constexpr uint64_t kIdsOfOneLead = uint64_t{3} << 30;
  kv::PinnedValue value;
  uint64_t bound = 0;
  HELIOS_TRY(const bool has_bound, store_->Get(kv::Family::kLocal, kTransactionBoundKey, &value));
  if (has_bound) {
    HELIOS_TRY(bound, ByteReader(value.view()).LittleEndian<uint64_t>());
  }
  const uint64_t first = std::max(now, bound);
  const std::unique_ptr<kv::WriteBatch> batch = log_->NewBatch();
  batch->SetFreesSpace();
  batch->Put(kv::Family::kLocal, kTransactionBoundKey, EncodeNumber(first + kIdsOfOneLead));
  // All commits so far lie below the bound, and later ones above it. Followers are told, because
  // the data that they copy may have been a single server's, which stores no such timestamp.
  HELIOS_TRY(const Timestamp complete, ReadTimestamp(*store_, kTimestampBoundKey));
  HELIOS_TRY(log_->Append(batch.get(), {.complete = complete}));
  return first;
}

// Reads back what the node keeps in memory, and finishes what a crash interrupted.
Status Node::Recover() {
  kv::PinnedValue value;
  HELIOS_TRY(const bool has_version, store_->Get(kv::Family::kLocal, kCatalogVersionKey, &value));
  if (has_version) {
    HELIOS_TRY(const uint64_t version, ByteReader(value.view()).LittleEndian<uint64_t>());
    catalog_version_.store(version);
  }
  HELIOS_TRY(identifiers_->Load());
  HELIOS_TRY(row_counts_->Load(*store_));
  HELIOS_TRY(RecoverStaged());

  std::vector<hidb::SpaceId> dropped;
  std::vector<hidb::DroppedColumn> dropped_columns;
  // Of sessions that are gone. The other members of a group have their rows too.
  const std::unique_ptr<kv::WriteBatch> temporary = log_->NewBatch();
  {
    const auto iterator = store_->NewIterator(
        kv::Family::kLocal,
        {.lower = std::string(kDroppedPrefix), .upper = PrefixEnd(kDroppedPrefix)});
    for (iterator->SeekToFirst(); iterator->Valid(); iterator->Next()) {
      ByteReader key(iterator->key().substr(kDroppedPrefix.size()));
      HELIOS_TRY(const hidb::SpaceId space, key.BigEndian<uint32_t>());
      if (key.empty()) {
        // The session that a temporary table belongs to may live on another node.
        const bool is_used =
            options_.is_follower ||
            std::ranges::count(switchover_->inherited().temporary_spaces, space) > 0;
        const bool is_due = !is_used || iterator->value() == kErasedNow;
        if (is_due) dropped.push_back(space);
        if (is_due && iterator->value() == kErasedLater) {
          temporary->Put(kv::Family::kLocal, iterator->key(), kErasedNow);
        }
        continue;
      }
      HELIOS_TRY(const uint16_t column, key.BigEndian<uint16_t>());
      dropped_columns.push_back({space, column});
    }
    HELIOS_TRY(iterator->status());
  }
  HELIOS_TRY(const Timestamp bound, RecoverClock());
  oracle_ = std::make_unique<txn::TimestampOracle>(
      clock_, bound,
      [this](Timestamp next) {
        const std::unique_ptr<kv::WriteBatch> batch = log_->NewBatch();
        batch->Put(kv::Family::kLocal, kTimestampBoundKey, EncodeNumber(next));
        batch->SetFreesSpace();  // So do some commits, which need a timestamp.
        return log_->Append(batch.get(), {});
      },
      group_clock_.get());
  snapshots_ = std::make_unique<txn::SnapshotRegistry>(*oracle_);
  // Snapshots outlive the leader of a data group. Memory knows nothing of the commits since.
  row_cache_->Clear(bound);
  validator_->ForgetUpTo(bound);
  if (options_.is_follower) {
    // The store may have newer versions than readers are shown yet: what they find is not the
    // newest until they read behind all of that.
    HELIOS_TRY(const Timestamp given, ReadTimestamp(*store_, kTimestampBoundKey));
    row_cache_->Clear(given);
    newest_noted_.store(given);
  }
  if (log_->is_shared() && temporary->operation_count() > 0) {
    temporary->SetFreesSpace();
    HELIOS_TRY(log_->Append(temporary.get(), {}));
  }
  EraseDropped(dropped, dropped_columns);
  return Status::Ok();
}

// Staged writes whose commit is not in the log: undone, and swept later, unless their transaction
// is prepared. Where another node writes, their transactions may be alive.
Status Node::RecoverStaged() {
  HELIOS_TRY(std::vector<Timestamp> prepared, prepared_->Load());
  if (!options_.is_follower) HELIOS_TRY(switchover_->Load(&prepared));
  std::vector<Timestamp> staged;
  StagedRanges ranges;
  StagedRanges prepared_ranges;
  bool are_known = true;
  const auto iterator = store_->NewIterator(
      kv::Family::kLocal, {.lower = std::string(kStagedPrefix), .upper = PrefixEnd(kStagedPrefix)});
  for (iterator->SeekToFirst(); iterator->Valid(); iterator->Next()) {
    ByteReader key(iterator->key().substr(kStagedPrefix.size()));
    HELIOS_TRY(const Timestamp timestamp, key.BigEndian<uint64_t>());
    const bool is_prepared = std::ranges::binary_search(prepared, timestamp);
    if (!is_prepared) staged.push_back(timestamp);
    are_known &= AddRanges(iterator->value(), is_prepared ? &prepared_ranges : &ranges);
  }
  HELIOS_TRY(iterator->status());
  HELIOS_TRY(RecoverLate());
  if (are_known && !prepared.empty()) staged_->SetRanges(prepared, std::move(prepared_ranges));
  if (staged.empty()) return Status::Ok();
  staged_->Add(staged, TxnId(), are_known ? std::optional(std::move(ranges)) : std::nullopt);
  if (!options_.is_follower) collector_->Sweep(std::move(staged));
  return Status::Ok();
}

// Staged writes in a cluster that are committed, though there may be snapshots between their
// timestamps and that of their commit: these outlive the node.
Status Node::RecoverLate() {
  const auto iterator = store_->NewIterator(
      kv::Family::kLocal, {.lower = std::string(kLatePrefix), .upper = PrefixEnd(kLatePrefix)});
  for (iterator->SeekToFirst(); iterator->Valid(); iterator->Next()) {
    ByteReader key(iterator->key().substr(kLatePrefix.size()));
    HELIOS_TRY(const Timestamp staged, key.BigEndian<uint64_t>());
    HELIOS_TRY(const Timestamp commit, ByteReader(iterator->value()).LittleEndian<uint64_t>());
    staged_->Add({&staged, 1}, TxnId());
    staged_->SetCommitted({&staged, 1}, commit);
  }
  return iterator->status();
}

// Where the clock goes on: above all that was ever given. A follower shows what is complete.
Result<Timestamp> Node::RecoverClock() {
  if (is_data_group() && !options_.is_follower) {
    group_clock_ = std::make_unique<GroupClock>(*options_.groups, options_.group);
    return group_clock_->Draw(1);
  }
  return ReadTimestamp(*store_, options_.is_follower ? kCompleteKey : kTimestampBoundKey);
}

Node::~Node() {
  {
    const sys::MutexLock lock(maintenance_mutex_);
    stopping_ = true;
  }
  maintenance_wake_.notify_all();
  if (own_data_ != nullptr) store_->Interrupt();
  if (store_ != nullptr) store_->AllowRewriting(false);
  maintenance_.Join();
  // Indexes on disk then save their last changes as settled. Their threads read segments.
  if (ready_.load() && options_.groups == nullptr) SettleStaged();
  vector_indexes_.reset();
  segments_.reset();
  if (ready_.load() && !options_.is_follower) {
    // Saves the next start some skipped values; a failure costs no more than a crash would.
    const std::unique_ptr<kv::WriteBatch> batch = log_->NewBatch();
    sequences_->AddExactStates(batch.get());
    row_counts_->AddChanges(batch.get());
    if (batch->operation_count() > 0) {
      static_cast<void>(log_->Append(batch.get(), {.sync = true}).ok());
    }
  }
  if (store_ == nullptr) return;
  data_->SetCompactionFilter({});
  collector_->ForgetRowCounts();
  if (own_data_ == nullptr) store_->AllowRewriting(true);
}

void Node::MaintenanceLoop() {
  sys::GiveWay();
  sys::MutexLock lock(maintenance_mutex_);
  while (!stopping_) {
    const int64_t deadline_us = sys::DeadlineAfter(kMaintenanceInterval);
    while (!stopping_ && !maintenance_due_ && maintenance_wake_.WaitUntil(lock, deadline_us)) {
    }
    if (stopping_) return;
    maintenance_due_ = false;
    lock.Unlock();
    RunMaintenance();
    lock.Lock();
  }
}

void Node::RunMaintenance() {
  store_->CheckDisk();
  if (options_.shared_memory != nullptr) store_->SetMemory(CacheBytes(options_, 0, *store_));
  if (!options_.is_follower) across_groups_->RunMaintenance();
  const Erasure deferred = part_writer_->TakeDeferred();
  EraseDropped(deferred.spaces, deferred.columns);
  // After an error, the next round tries again.
  if (!part_writer_->IsHeld()) static_cast<void>(changes_->Erase(oracle_->visible()).ok());
  SettleStaged();
  const auto stop = [this] {
    const sys::MutexLock lock(maintenance_mutex_);
    return stopping_;
  };
  if (store_->health() == kv::Health::kServing) {
    // An error here is the disk's, and the next write reports it to its client.
    static_cast<void>(collector_->Run(stop).ok());
    // A member of a group may get an index at any time, without being asked to make its rows.
    for (const hidb::SpaceId table : columnar_->ListTables()) {
      if (log_->is_shared()) static_cast<void>(MaterializeRows(table, stop).ok());
    }
  } else if (store_->health() == kv::Health::kDiskFull) {
    collector_->FreeSpace(stop);
  }
  segments_->EraseUnused();
  if (options_.is_follower) {
    EraseUnread();
  } else {
    StoreRowCounts(/*durable=*/false);
  }
}

// They are estimates: nobody is told when they cannot be written.
void Node::StoreRowCounts(bool durable) {
  const std::unique_ptr<kv::WriteBatch> batch = log_->NewBatch();
  if (row_counts_->AddChanges(batch.get())) {
    static_cast<void>(log_->Append(batch.get(), {.sync = durable}).ok());
  }
}

Status Node::CollectGarbage(hidb::SpaceId space) {
  SettleStaged();
  const auto stop = [] { return false; };
  HELIOS_TRY(collector_->CollectSpace(space, stop));
  return collector_->CollectSpace(hidb::OutsideSpace(space), stop);
}

kv::Health Node::health() const { return store_->health(); }

Result<kv::Backup> Node::TakeBackup(kv::BackupRequest request) {
  request.note = BackupNote();
  return store_->TakeBackup(request);
}

NodeMetrics Node::GetMetrics() const {
  NodeMetrics metrics;
  metrics.kv = store_->GetMetrics();
  metrics.commits = commits_.load(std::memory_order_relaxed);
  metrics.aborts = aborts_.load(std::memory_order_relaxed);
  metrics.rows_written = rows_written_.load(std::memory_order_relaxed) + staging_->version_count();
  metrics.scans = scans_.load(std::memory_order_relaxed);
  metrics.point_reads = point_reads_.load(std::memory_order_relaxed);
  metrics.outside_reads = outside_reads_.load(std::memory_order_relaxed);
  metrics.row_cache_hits = row_cache_->hit_count();
  metrics.row_cache_bytes = row_cache_->used_bytes();
  metrics.staged_bytes = staging_->byte_count();
  metrics.lock_waits = locks_->wait_count();
  metrics.deadlocks = locks_->deadlock_count();
  metrics.locks_held = locks_->lock_count();
  metrics.active_transactions = locks_->active_count();
  metrics.active_snapshots = snapshots_->count();
  metrics.versions_collected = collector_->collected_count();
  vector_indexes_->Measure(&metrics);
  const Timestamp now = txn::TimestampOracle::FromUnixMicros(clock_.UnixMicros());
  const Timestamp oldest = snapshots_->Oldest();
  if (metrics.active_snapshots > 0 && now > oldest) {
    metrics.oldest_snapshot_age_ms = (now - oldest) >> txn::TimestampOracle::kCounterBits;
  }
  return metrics;
}

Result<uint64_t> Node::AllocateRowIds(hidb::SpaceId space, uint64_t count) {
  return identifiers_->AllocateRowIds(space, count);
}

Result<uint32_t> Node::AllocateOids(uint32_t count) { return identifiers_->AllocateOids(count); }

Result<int64_t> Node::NextSequenceValue(hidb::SpaceId sequence,
                                        const hidb::SequenceOptions& options) {
  HELIOS_TRY(const hidb::SequenceRange range, sequences_->Take(sequence, options, 1));
  return range.first;
}

Result<hidb::SequenceRange> Node::TakeSequenceValues(hidb::SpaceId sequence,
                                                     const hidb::SequenceOptions& options,
                                                     uint32_t count) {
  return sequences_->Take(sequence, options, count);
}

Status Node::SetSequence(hidb::SpaceId sequence, const hidb::SequenceState& state) {
  return sequences_->Set(sequence, state);
}

Result<hidb::SequenceState> Node::ReadSequence(hidb::SpaceId sequence,
                                               const hidb::SequenceOptions& options) {
  return sequences_->Read(sequence, options);
}

}  // namespace helios::storage
