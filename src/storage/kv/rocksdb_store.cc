#include <rocksdb/cache.h>
#include <rocksdb/convenience.h>
#include <rocksdb/db.h>
#include <rocksdb/statistics.h>
#include <rocksdb/write_batch.h>

#include <algorithm>
#include <deque>

#include "common/base/check.h"
#include "common/sys/files.h"
#include "common/sys/mutex.h"
#include "storage/kv/freezer.h"
#include "storage/kv/internal/file_rewrites.h"
#include "storage/kv/internal/key_keeper.h"
#include "storage/kv/internal/log_end.h"
#include "storage/kv/internal/log_inventory.h"
#include "storage/kv/internal/rocksdb_backup.h"
#include "storage/kv/internal/rocksdb_checkpoint.h"
#include "storage/kv/internal/rocksdb_iterator.h"
#include "storage/kv/internal/rocksdb_load.h"
#include "storage/kv/internal/rocksdb_options.h"
#include "storage/kv/internal/rocksdb_status.h"
#include "storage/kv/open.h"

namespace helios::kv {
namespace {

// Space that is given back when the disk is full; not a file of RocksDB.
constexpr const char* kReserveName = "/RESERVE";

class RocksBatch final : public WriteBatch {
 public:
  explicit RocksBatch(const std::vector<rocksdb::ColumnFamilyHandle*>& handles)
      : handles_(handles) {}
  void Put(Family family, std::string_view key, std::string_view value) override {
    Check(batch_.Put(Handle(family), ToSlice(key), ToSlice(value)));
  }
  void Delete(Family family, std::string_view key) override {
    Check(batch_.Delete(Handle(family), ToSlice(key)));
  }
  void DeleteRange(Family family, std::string_view begin, std::string_view end) override {
    Check(batch_.DeleteRange(Handle(family), ToSlice(begin), ToSlice(end)));
  }
  void Clear() override { batch_.Clear(); }
  size_t operation_count() const override { return batch_.Count(); }
  size_t byte_count() const override { return batch_.GetDataSize(); }
  rocksdb::WriteBatch* get() { return &batch_; }

 private:
  rocksdb::ColumnFamilyHandle* Handle(Family family) const {
    return handles_[static_cast<size_t>(family)];
  }
  // Adding to a batch in memory fails for keys and values of 4 GiB only.
  static void Check(const rocksdb::Status& status) { HELIOS_CHECK(status.ok()); }

  // Room for a short commit, without growing.
  static constexpr size_t kInitialBytes = 512;

  const std::vector<rocksdb::ColumnFamilyHandle*>& handles_;
  rocksdb::WriteBatch batch_{kInitialBytes};
};

Status CompletionUnknown(const std::string& cause) {
  return Error(ErrorCode::kStatementCompletionUnknown)
      .Message("it is unknown whether the transaction was committed: {}", cause)
      .Hint("The disk failed to store the log. Restart the server, then look at the data.");
}

class RocksStore final : public KvStore, public TableLoader, public Freezer, public Checkpointer {
 public:
  RocksStore(RocksDbOptions options, TunedOptions tuned)
      : options_(std::move(options)), tuned_(std::move(tuned)) {}
  ~RocksStore() override;
  Status Open();

  Result<bool> Get(Family family, std::string_view key, PinnedValue* value) override;
  std::unique_ptr<Iterator> NewIterator(Family family, ReadOptions options) override {
    IteratorPool* const pool = PoolFor(family, options);
    // In families of versions nobody reads a range once it is deleted.
    const bool is_versioned = FamilyOptions(family).prefix_extractor != nullptr;
    return std::make_unique<RocksIterator>(db_.get(), Handle(family), std::move(options),
                                           /*with_deleted_ranges=*/!is_versioned, pool,
                                           options_.directory);
  }
  std::unique_ptr<WriteBatch> NewBatch() override { return std::make_unique<RocksBatch>(handles_); }
  Status Write(WriteBatch* batch, bool sync) override;
  Status Sync() override;
  std::vector<uint64_t> ApproximateSizes(Family family,
                                         std::span<const KeyRangeView> ranges) override;
  Status Flush() override;
  Status CompactRange(Family family, std::string_view begin, std::string_view end) override;
  void ReclaimRange(Family family, std::string_view begin, std::string_view end) override;
  void FilterFiles(Family family, const KeyRangeView& range, const std::function<bool()>& stop,
                   std::unordered_set<std::string>* done) override {
    FilterEachFile(*db_, Handle(family), range, stop, done);
  }
  Result<Backup> TakeBackup(const BackupRequest& request) override {
    return kv::TakeBackup(db_.get(), request, tuned_.cipher, options_.encryption.get());
  }
  Result<Checkpoint> MakeCheckpoint(const std::string& directory) override {
    return kv::MakeCheckpoint(*db_, tuned_.cipher == nullptr ? nullptr : tuned_.cipher->ring(),
                              directory);
  }
  std::unique_ptr<TableLoad> BeginLoad() override {
    return MakeTableLoad(db_.get(), handles_, options_.directory);
  }
  std::vector<std::unique_ptr<Iterator>> Freeze() override {
    const sys::MutexLock lock(freeze_mutex_);
    return FreezeFamilies(db_.get(), handles_, options_.directory);
  }
  Health health() const override { return health_.load(std::memory_order_acquire); }
  Status WriteStatus() const override;
  void CheckDisk() override;
  void Interrupt() override;
  void AllowRewriting(bool is_allowed) override {
    is_allowed ? db_->EnableManualCompaction() : db_->DisableManualCompaction();
  }
  void SetMemory(size_t bytes) override {
    memory_bytes_.store(bytes, std::memory_order_relaxed);
    FitCache();
  }
  Metrics GetMetrics() const override;

 private:
  rocksdb::ColumnFamilyHandle* Handle(Family family) const {
    return handles_[static_cast<size_t>(family)];
  }
  const rocksdb::ColumnFamilyOptions& FamilyOptions(Family family) const {
    return tuned_.families[static_cast<size_t>(family) + 1].options;
  }
  IteratorPool* PoolFor(Family family, const ReadOptions& options) {
    const bool is_usual =
        options.fill_cache && options.readahead_bytes == 0 && options.newer_than == 0;
    if (!is_usual) return nullptr;
    return &pools_[static_cast<size_t>(family) * 2 + (options.one_key ? 1 : 0)];
  }
  void ClearPools() {
    for (IteratorPool& pool : pools_) pool.Clear();
  }
  Status WriteFailed(const rocksdb::Status& status);
  void Stop(const rocksdb::Status& cause);
  void SetDiskFull();
  void StoreLogInventory();
  void CountTables();
  void FitCache();
  bool LacksSpace() const;
  void MakeSpace(uint64_t spare_bytes);
  void SinkDropped();
  void DropFiles(Family family, std::string_view begin, std::string_view end);
  bool KeepReserve();
  Status CheckFiles() const;
  Status OpenError(const rocksdb::Status& status) const;

  const RocksDbOptions options_;
  TunedOptions tuned_;
  std::unique_ptr<rocksdb::DB> db_;
  rocksdb::ColumnFamilyHandle* default_handle_ = nullptr;
  std::vector<rocksdb::ColumnFamilyHandle*> handles_;
  std::array<IteratorPool, kFamilyCount * 2> pools_;
  std::atomic<Health> health_{Health::kServing};
  struct Dropped {
    Family family;
    std::string begin;
    std::string end;
  };
  sys::Mutex freeze_mutex_;  // Dropping files does not spare what a snapshot sees.
  sys::Mutex dropped_mutex_;
  std::deque<Dropped> dropped_ HELIOS_GUARDED_BY(dropped_mutex_);  // While the disk is full.
  std::atomic<bool> has_dropped_{
      true};  // Since MakeSpace has last flushed; perhaps before the start.
  std::atomic<size_t> sink_count_{0};
  mutable sys::Mutex stop_mutex_;
  std::string stop_cause_ HELIOS_GUARDED_BY(stop_mutex_);
  std::atomic<size_t> memory_bytes_{options_.memory_bytes};
  std::atomic<uint64_t> write_batches_{0};
  std::atomic<uint64_t> bytes_written_{0};
  std::optional<KeyKeeper> keeper_;  // Of an encrypted store.
};

Status RocksStore::Open() {
  HELIOS_CHECK(db_ == nullptr);
  rocksdb::DB* db = nullptr;
  std::vector<rocksdb::ColumnFamilyHandle*> handles;
  HELIOS_TRY(RemoveUnfinishedLoads(options_.directory));
  HELIOS_TRY(CheckFiles());
  HELIOS_TRY(const std::vector<LogMark> durable, tuned_.logs->Load());
  const sys::KeyRing* const keys = tuned_.cipher == nullptr ? nullptr : tuned_.cipher->ring().get();
  HELIOS_TRY(const std::vector<LogMark> logs,
             CutLogs(options_.directory, durable, keys, options_.faults));
  for (const LogMark& log : logs) tuned_.logs->Note(log);
  // Without an inventory the manifest may say something of logs.
  tuned_.db.track_and_verify_wals_in_manifest = durable.empty() && !logs.empty();
  // Replaying the logs may need it.
  tuned_.watch->FindReserve(options_.directory + kReserveName);
  const rocksdb::Status status =
      rocksdb::DB::Open(tuned_.db, options_.directory, tuned_.families, &handles, &db);
  if (!status.ok()) return OpenError(status);
  HELIOS_CHECK(handles.size() == kFamilyCount + 1);
  db_.reset(db);
  default_handle_ = handles[0];
  handles_.assign(handles.begin() + 1, handles.end());
  tuned_.env->SetPace([this] { return CompactionsHaveTime(*db_, handles_); });
  CountTables();
  CheckDisk();
  if (keys != nullptr) {
    keeper_.emplace(KeyKeeper::Parts{options_, *this, *db_, handles_, *tuned_.cipher});
  }
  return Status::Ok();
}

// Those that earlier runs have left.
void RocksStore::CountTables() {
  for (rocksdb::ColumnFamilyHandle* handle : handles_) {
    rocksdb::TablePropertiesCollection tables;
    db_->GetPropertiesOfAllTables(handle, &tables).PermitUncheckedError();
    for (const auto& [path, table] : tables) tuned_.tables->Add(path, *table);
  }
}

// The cache may take what all tables would, some more because its parts fill unevenly, and the
// memtables, which count as a part of it.
void RocksStore::FitCache() {
  constexpr size_t kSpareBytes = 32 << 20;
  const size_t tables_bytes = tuned_.tables->total_bytes();
  const size_t wanted_bytes =
      tables_bytes + tables_bytes / 4 + 2 * tuned_.memtables->memory_usage() + kSpareBytes;
  tuned_.cache->SetCapacity(std::min(wanted_bytes, memory_bytes_.load(std::memory_order_relaxed)));
}

// What RocksDB would take for a new database, or fail on in a worse way.
Status RocksStore::CheckFiles() const {
  HELIOS_TRY(const std::vector<std::string> names, sys::ListDirectory(options_.directory));
  // A manifest alone is what a crash leaves before the first CURRENT.
  const auto is_data = [](const std::string& name) {
    return name.ends_with(".sst") || name.ends_with(".log") || name == kLogInventoryName;
  };
  if (std::any_of(names.begin(), names.end(), is_data) &&
      std::find(names.begin(), names.end(), "CURRENT") == names.end()) {
    return DamagedFileError(fmt::format("file \"{}/CURRENT\" is missing", options_.directory));
  }
  // With less there is no opening at all.
  constexpr uint64_t kOpenBytesMin = 4 << 20;
  const std::string reserve = options_.directory + kReserveName;
  if (Result<uint64_t> free = sys::FreeDiskBytes(options_.directory);
      free.ok() && *free < kOpenBytesMin) {
    HELIOS_TRY(sys::RemoveFile(reserve));
    HELIOS_TRY(free, sys::FreeDiskBytes(options_.directory));
    if (*free < kOpenBytesMin) return DiskFullError(options_.directory);
  }
  return Status::Ok();
}

Status RocksStore::OpenError(const rocksdb::Status& status) const {
  std::string cause = status.ToString();
  // The name that a missing table file is looked for by at last.
  if (const size_t old_name = cause.find(".ldb"); old_name != std::string::npos) {
    cause.replace(old_name, 4, ".sst");
  }
  if (status.IsPathNotFound() || cause.find("No such file") != std::string::npos) {
    return DamagedFileError(
        fmt::format("a file is missing in data directory \"{}\": {}", options_.directory, cause));
  }
  // A damaged log is not named by RocksDB.
  const std::string read = tuned_.watch->last_read();
  if (status.IsCorruption() && cause.find(options_.directory) == std::string::npos &&
      !read.empty()) {
    return DamagedFileError(fmt::format("file \"{}\" is damaged: {}", read, cause));
  }
  return FromRocksDb(status, options_.directory);
}

RocksStore::~RocksStore() {
  if (db_ == nullptr) return;
  tuned_.watch->EndWaiting();
  keeper_.reset();
  tuned_.env->SetPace(nullptr);
  ClearPools();
  for (rocksdb::ColumnFamilyHandle* handle : handles_) db_->DestroyColumnFamilyHandle(handle);
  db_->DestroyColumnFamilyHandle(default_handle_);
  // The log has every acknowledged write already; there is nobody left to tell of a failure.
  db_->Close().PermitUncheckedError();
  StoreLogInventory();
}

Result<bool> RocksStore::Get(Family family, std::string_view key, PinnedValue* value) {
  auto pinned = std::make_shared<rocksdb::PinnableSlice>();
  const rocksdb::Status status =
      db_->Get(rocksdb::ReadOptions(), Handle(family), ToSlice(key), pinned.get());
  if (status.IsNotFound()) return false;
  if (!status.ok()) return FromRocksDb(status, options_.directory);
  const std::string_view view = ToView(*pinned);
  value->Set(view, std::move(pinned));
  return true;
}

Status RocksStore::WriteStatus() const {
  switch (health()) {
    case Health::kServing:
      return Status::Ok();
    case Health::kDiskFull:
      return DiskFullError(options_.directory);
    case Health::kStopped:
      break;
  }
  const sys::MutexLock lock(stop_mutex_);
  return Error(ErrorCode::kIoError)
      .Message("writing to data directory \"{}\" has been stopped: {}", options_.directory,
               stop_cause_)
      .Hint("Check the disk, then restart the server; it recovers every acknowledged commit.");
}

Status RocksStore::Write(WriteBatch* batch, bool sync) {
  HELIOS_CHECK(batch != nullptr);
  if (LacksSpace() || !tuned_.budget->AdmitsWrite(batch->byte_count())) SetDiskFull();
  // Asked once: CheckDisk may end the refusal at any time, and OK says that the batch is written.
  if (Status refused = WriteStatus(); !refused.ok()) {
    const bool is_possible = health() != Health::kStopped &&
                             !tuned_.watch->engine_stopped.load(std::memory_order_acquire);
    if (!is_possible || !batch->frees_space()) return refused;
  }
  rocksdb::WriteBatch* writes = static_cast<RocksBatch*>(batch)->get();
  rocksdb::WriteOptions options;
  options.sync = sync;
  HELIOS_CHECK(writes->PutLogData(ToSlice(EncodeLogMark(tuned_.watch->log_mark()))).ok());
  const size_t byte_count = writes->GetDataSize();
  if (!tuned_.watch->ReserveLog(byte_count)) {
    SetDiskFull();
    return DiskFullError(options_.directory);
  }
  const rocksdb::Status status = db_->Write(options, writes);
  tuned_.watch->ReleaseLog(byte_count);
  if (!status.ok()) return WriteFailed(status);
  write_batches_.fetch_add(1, std::memory_order_relaxed);
  bytes_written_.fetch_add(byte_count, std::memory_order_relaxed);
  return Status::Ok();
}

Status RocksStore::Sync() {
  if (health() != Health::kStopped) {
    // RocksDB aborts where it is to sync a log behind a failed append.
    const rocksdb::Status status = tuned_.watch->LogIsBroken()
                                       ? rocksdb::Status::IOError("an append to the log has failed")
                                       : db_->SyncWAL();
    if (status.ok()) return Status::Ok();
    Stop(status);
  }
  // What is to be synced is in the log already, whoever has stopped the store.
  const sys::MutexLock lock(stop_mutex_);
  return CompletionUnknown(stop_cause_);
}

// A failed append leaves an incomplete record, which recovery ignores: the batch is surely not
// there. After a failed sync it may or may not be, and trying again could only hide the loss.
Status RocksStore::WriteFailed(const rocksdb::Status& status) {
  if (tuned_.watch->sync_failed.load(std::memory_order_acquire)) {
    Stop(status);
    return CompletionUnknown(status.ToString());
  }
  if (IsDiskFull(status)) {
    SetDiskFull();
    return DiskFullError(options_.directory);
  }
  if (status.IsIOError() || status.IsCorruption()) Stop(status);
  return FromRocksDb(status, options_.directory);
}

void RocksStore::Stop(const rocksdb::Status& cause) {
  const sys::MutexLock lock(stop_mutex_);
  if (health() == Health::kStopped) return;
  stop_cause_ = cause.ToString();
  health_.store(Health::kStopped, std::memory_order_release);
}

// Whether space for a full disk is kept, as far as it is wanted.
bool RocksStore::KeepReserve() {
  return tuned_.watch
      ->KeepReserve(options_.directory + kReserveName, options_.reserved_disk_bytes / 2)
      .ok();
}

void RocksStore::SetDiskFull() {
  Health serving = Health::kServing;
  health_.compare_exchange_strong(serving, Health::kDiskFull);
}

// Whether something has met the full disk, or would soon: with compactions that find no space,
// RocksDB lets writers wait, in the end without a bound.
bool RocksStore::LacksSpace() const {
  const FileSystemWatch& watch = *tuned_.watch;
  return watch.reserve_used.load(std::memory_order_acquire) ||
         watch.engine_stopped.load(std::memory_order_acquire) ||
         (watch.compaction_lacks_space.load(std::memory_order_acquire) &&
          watch.stalled_families.load(std::memory_order_acquire) > 0);
}

// What cannot be written down now is tried again; only what the disk has lost matters at once.
void RocksStore::StoreLogInventory() {
  if (tuned_.watch->sync_failed.load(std::memory_order_acquire)) return;
  if (tuned_.logs->Store().Is(ErrorCode::kIoError)) {
    tuned_.watch->sync_failed.store(true, std::memory_order_release);
  }
}

void RocksStore::CheckDisk() {
  ClearPools();
  FitCache();
  StoreLogInventory();
  if (tuned_.watch->sync_failed.load(std::memory_order_acquire)) {
    Stop(rocksdb::Status::IOError("a sync failed"));
    return;
  }
  if (health() == Health::kStopped) return;
  const Result<uint64_t> spare = tuned_.budget->SpareBytes();
  if (!spare.ok()) return;
  if (*spare < options_.reserved_disk_bytes || LacksSpace()) SetDiskFull();
  tuned_.watch->refuses_writes.store(health() == Health::kDiskFull);
  if (health() != Health::kDiskFull) {
    KeepReserve();
    return;
  }
  MakeSpace(*spare);
  // Half as much again, so that the state does not flicker at the border.
  if (*spare < options_.reserved_disk_bytes + options_.reserved_disk_bytes / 2) {
    SinkDropped();
    return;
  }
  if (!KeepReserve()) return;
  // Cleared first: what fails behind this call stops it again.
  if (tuned_.watch->engine_stopped.exchange(false) && !db_->Resume().ok()) {
    tuned_.watch->engine_stopped.store(true, std::memory_order_release);
  }
  if (LacksSpace()) return;
  if (tuned_.watch->LogIsBroken()) {
    Stop(rocksdb::Status::IOError("the log cannot be continued after the disk was full"));
    return;
  }
  {
    const sys::MutexLock lock(dropped_mutex_);
    dropped_.clear();
  }
  tuned_.watch->refuses_writes.store(false);
  Health full = Health::kDiskFull;
  health_.compare_exchange_strong(full, Health::kServing);
}

// Gives back what can be had while nothing is written.
void RocksStore::MakeSpace(uint64_t spare_bytes) {
  bool has_dropped = has_dropped_.load() && spare_bytes < 2 * options_.reserved_disk_bytes;
  {
    const sys::MutexLock lock(dropped_mutex_);
    has_dropped = has_dropped || !dropped_.empty();
    // Files that were being compacted are left over: now they may not be.
    for (const Dropped& range : dropped_) DropFiles(range.family, range.begin, range.end);
  }
  // Memtables take more in the log than they will as files; and compactions are to see what is
  // deleted in them. A flush that finds no space would only stand in the way.
  constexpr size_t kWorthFlushingBytes = 4 << 20;
  const bool is_worth_it =
      has_dropped || tuned_.memtables->mutable_memtable_memory_usage() >= kWorthFlushingBytes;
  if (!is_worth_it || spare_bytes < kWorthFlushingBytes) return;
  has_dropped_.store(false);
  rocksdb::FlushOptions options;
  options.wait = false;
  options.allow_write_stall = true;
  db_->Flush(options, handles_).PermitUncheckedError();
}

// RocksDB would not get to it: without writes, no compaction becomes due.
void RocksStore::SinkDropped() {
  const size_t turn = sink_count_.fetch_add(1, std::memory_order_relaxed);
  for (rocksdb::ColumnFamilyHandle* handle : handles_) SinkDeletions(*db_, handle, turn);
}

void RocksStore::Interrupt() {
  tuned_.watch->EndWaiting();
  db_->DisableManualCompaction();
}

std::vector<uint64_t> RocksStore::ApproximateSizes(Family family,
                                                   std::span<const KeyRangeView> ranges) {
  std::vector<uint64_t> sizes(ranges.size(), 0);
  if (ranges.empty()) return sizes;
  std::vector<rocksdb::Range> asked;
  asked.reserve(ranges.size());
  for (const KeyRangeView& range : ranges) {
    asked.emplace_back(ToSlice(range.begin), ToSlice(range.end));
  }
  rocksdb::SizeApproximationOptions options;
  options.include_memtables = true;
  options.include_files = true;
  if (!db_->GetApproximateSizes(options, Handle(family), asked.data(),
                                static_cast<int>(asked.size()), sizes.data())
           .ok()) {
    sizes.assign(ranges.size(), 0);
  }
  return sizes;
}

Status RocksStore::Flush() {
  const rocksdb::Status status = db_->Flush(rocksdb::FlushOptions(), handles_);
  return status.ok() ? Status::Ok() : WriteFailed(status);
}

Status RocksStore::CompactRange(Family family, std::string_view begin, std::string_view end) {
  const rocksdb::Slice first = ToSlice(begin);
  const rocksdb::Slice last = ToSlice(end);
  rocksdb::CompactRangeOptions options;
  options.exclusive_manual_compaction = false;
  options.bottommost_level_compaction = rocksdb::BottommostLevelCompaction::kForceOptimized;
  const rocksdb::Status status = db_->CompactRange(
      options, Handle(family), begin.empty() ? nullptr : &first, end.empty() ? nullptr : &last);
  return status.ok() ? Status::Ok() : FromRocksDb(status, options_.directory);
}

void RocksStore::ReclaimRange(Family family, std::string_view begin, std::string_view end) {
  DropFiles(family, begin, end);
  has_dropped_.store(true);
  if (health() != Health::kDiskFull) return;
  const sys::MutexLock lock(dropped_mutex_);
  dropped_.push_back({family, std::string(begin), std::string(end)});
}

// Files that are being compacted stay, and those of level 0.
void RocksStore::DropFiles(Family family, std::string_view begin, std::string_view end) {
  const rocksdb::Slice first = ToSlice(begin);
  const rocksdb::Slice last = ToSlice(end);
  const sys::MutexLock lock(freeze_mutex_);
  rocksdb::DeleteFilesInRange(db_.get(), Handle(family), &first, &last, /*include_end=*/false)
      .PermitUncheckedError();
}

Metrics RocksStore::GetMetrics() const {
  Metrics metrics;
  metrics.write_batches = write_batches_.load(std::memory_order_relaxed);
  metrics.syncs = tuned_.watch->syncs.load(std::memory_order_relaxed);
  metrics.bytes_written = bytes_written_.load(std::memory_order_relaxed);
  metrics.block_cache_bytes = tuned_.cache->GetUsage();
  metrics.block_cache_hits = tuned_.statistics->getTickerCount(rocksdb::BLOCK_CACHE_HIT);
  metrics.block_cache_misses = tuned_.statistics->getTickerCount(rocksdb::BLOCK_CACHE_MISS);
  for (rocksdb::ColumnFamilyHandle* handle : handles_) {
    uint64_t value = 0;
    if (db_->GetIntProperty(handle, rocksdb::DB::Properties::kCurSizeAllMemTables, &value)) {
      metrics.memtable_bytes += value;
    }
    if (db_->GetIntProperty(handle, rocksdb::DB::Properties::kTotalSstFilesSize, &value)) {
      metrics.table_file_bytes += value;
    }
    if (db_->GetIntProperty(handle, rocksdb::DB::Properties::kEstimatePendingCompactionBytes,
                            &value)) {
      metrics.pending_compaction_bytes += value;
    }
  }
  return metrics;
}

}  // namespace

std::string_view FamilyName(Family family) {
  static constexpr std::array<std::string_view, kFamilyCount> kNames = {
      "rows", "toast", "index", "segment", "delete", "raft", "local"};
  return kNames[static_cast<size_t>(family)];
}

Result<std::unique_ptr<KvStore>> OpenRocksDb(RocksDbOptions options) {
  HELIOS_TRY(std::shared_ptr<sys::KeyRing> keys, OpenStoreKeys(options));
  TunedOptions tuned = TuneRocksDb(options, std::move(keys));
  auto store = std::make_unique<RocksStore>(std::move(options), std::move(tuned));
  HELIOS_TRY(store->Open());
  return std::unique_ptr<KvStore>(std::move(store));
}

}  // namespace helios::kv
