#include "storage/kv/internal/rocksdb_options.h"

#include <rocksdb/cache.h>
#include <rocksdb/compaction_filter.h>
#include <rocksdb/env.h>
#include <rocksdb/filter_policy.h>
#include <rocksdb/listener.h>
#include <rocksdb/slice_transform.h>
#include <rocksdb/statistics.h>
#include <rocksdb/table.h>
#include <rocksdb/utilities/table_properties_collectors.h>
#include <rocksdb/write_buffer_manager.h>

#include <algorithm>
#include <bit>

#include "storage/kv/internal/memtable_keys.h"
#include "storage/kv/internal/newest_version.h"
#include "storage/kv/internal/rocksdb_status.h"

namespace helios::kv {
namespace {

using rocksdb::Slice;

constexpr size_t kDeletionWindow = 8192;
constexpr size_t kDeletionsInWindow = 4096;

// A versioned key without its timestamp: all versions of a key share a filter entry.
class KeyWithoutVersion final : public rocksdb::SliceTransform {
 public:
  const char* Name() const override { return "helios.KeyWithoutVersion"; }
  Slice Transform(const Slice& key) const override {
    return Slice(key.data(), key.size() - kVersionSuffixBytes);
  }
  bool InDomain(const Slice& key) const override { return key.size() > kVersionSuffixBytes; }
};

class FilterAdapter final : public rocksdb::CompactionFilter {
 public:
  explicit FilterAdapter(std::unique_ptr<kv::CompactionFilter> filter)
      : filter_(std::move(filter)) {}
  const char* Name() const override { return "helios.CompactionFilter"; }
  Decision FilterV2(int, const Slice& key, ValueType type, const Slice& value, std::string*,
                    std::string*) const override {
    if (type != ValueType::kValue) return Decision::kKeep;
    return filter_->ShouldDrop({key.data(), key.size()}, {value.data(), value.size()})
               ? Decision::kRemove
               : Decision::kKeep;
  }

 private:
  const std::unique_ptr<kv::CompactionFilter> filter_;
};

class FilterFactoryAdapter final : public rocksdb::CompactionFilterFactory {
 public:
  FilterFactoryAdapter(Family family, kv::CompactionFilterFactory factory)
      : family_(family), factory_(std::move(factory)) {}
  const char* Name() const override { return "helios.CompactionFilterFactory"; }
  std::unique_ptr<rocksdb::CompactionFilter> CreateCompactionFilter(
      const rocksdb::CompactionFilter::Context&) override {
    return std::make_unique<FilterAdapter>(factory_(family_));
  }

 private:
  const Family family_;
  const kv::CompactionFilterFactory factory_;
};

// What RocksDB does about a full disk is not for us: it would look every five seconds, on a thread
// of its own, and refuse to be asked meanwhile. The store resumes it itself (CheckDisk).
class FullDiskListener final : public rocksdb::EventListener {
 public:
  explicit FullDiskListener(std::shared_ptr<FileSystemWatch> watch) : watch_(std::move(watch)) {}
  void OnBackgroundError(rocksdb::BackgroundErrorReason reason, rocksdb::Status* error) override {
    if (!IsDiskFull(*error)) return;
    if (reason == rocksdb::BackgroundErrorReason::kCompaction) {
      // It has changed nothing and is tried again. As an error it would stay, past Resume, and fail
      // the next flush, which then waits for itself for ever.
      *error = rocksdb::Status::OK();
    } else {
      watch_->engine_stopped.store(true, std::memory_order_release);
    }
  }
  void OnErrorRecoveryBegin(rocksdb::BackgroundErrorReason, rocksdb::Status error,
                            bool* auto_recovery) override {
    if (IsDiskFull(error)) *auto_recovery = false;
  }
  void OnCompactionCompleted(rocksdb::DB*, const rocksdb::CompactionJobInfo& job) override {
    watch_->compaction_lacks_space.store(IsDiskFull(job.status), std::memory_order_release);
  }
  void OnStallConditionsChanged(const rocksdb::WriteStallInfo& stall) override {
    constexpr auto kNormal = rocksdb::WriteStallCondition::kNormal;
    const int before = stall.condition.prev == kNormal ? 0 : 1;
    const int now = stall.condition.cur == kNormal ? 0 : 1;
    watch_->stalled_families.fetch_add(now - before, std::memory_order_acq_rel);
  }

 private:
  const std::shared_ptr<FileSystemWatch> watch_;
};

class TableListener final : public rocksdb::EventListener {
 public:
  explicit TableListener(std::shared_ptr<TableSizes> tables) : tables_(std::move(tables)) {}
  void OnTableFileCreated(const rocksdb::TableFileCreationInfo& table) override {
    if (table.status.ok()) tables_->Add(table.file_path, table.table_properties);
  }
  void OnExternalFileIngested(rocksdb::DB*,
                              const rocksdb::ExternalFileIngestionInfo& table) override {
    tables_->Add(table.internal_file_path, table.table_properties);
  }
  void OnTableFileDeleted(const rocksdb::TableFileDeletionInfo& table) override {
    tables_->Remove(table.file_path);
  }

 private:
  const std::shared_ptr<TableSizes> tables_;
};

rocksdb::ColumnFamilyOptions TuneFamily(Family family, const RocksDbOptions& options,
                                        const std::shared_ptr<rocksdb::Cache>& cache) {
  const bool versioned =
      family == Family::kRows || family == Family::kToast || family == Family::kIndex;
  rocksdb::ColumnFamilyOptions tuned;
  tuned.write_buffer_size =
      std::clamp<size_t>(options.memory_bytes / 16, size_t{4} << 20, size_t{64} << 20);
  tuned.max_write_buffer_number = 4;
  tuned.memtable_factory = NewMemtableFactory();
  tuned.level_compaction_dynamic_level_bytes = true;
  tuned.compression = rocksdb::kLZ4Compression;
  tuned.level0_file_num_compaction_trigger = 4;
  // Small buffers fill many files during one compaction, and a member whose writes stall loses the
  // lead.
  const auto more_files =
      static_cast<int>(std::min<size_t>((size_t{64} << 20) / tuned.write_buffer_size, 4));
  tuned.level0_slowdown_writes_trigger *= more_files;
  tuned.level0_stop_writes_trigger *= more_files;
  rocksdb::BlockBasedTableOptions table;
  table.block_cache = cache;
  table.block_size = 16 << 10;
  table.format_version = 5;
  table.filter_policy.reset(rocksdb::NewBloomFilterPolicy(10));
  table.whole_key_filtering = !versioned;
  // Indexes and filters count against the cache, so that the memory limit holds.
  table.cache_index_and_filter_blocks = true;
  table.cache_index_and_filter_blocks_with_high_priority = true;
  table.pin_l0_filter_and_index_blocks_in_cache = true;
  if (versioned) {
    tuned.prefix_extractor = std::make_shared<KeyWithoutVersion>();
    tuned.memtable_prefix_bloom_size_ratio = 0.05;
    // A file in which many neighbours are deletions is rewritten soon: scans would step over them.
    tuned.table_properties_collector_factories.push_back(
        rocksdb::NewCompactOnDeletionCollectorFactory(kDeletionWindow, kDeletionsInWindow));
    tuned.table_properties_collector_factories.push_back(NewNewestVersionCollectorFactory());
    if (options.compaction_filter) {
      tuned.compaction_filter_factory =
          std::make_shared<FilterFactoryAdapter>(family, options.compaction_filter);
    }
  }
  tuned.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
  return tuned;
}

}  // namespace

TunedOptions TuneRocksDb(const RocksDbOptions& options, std::shared_ptr<sys::KeyRing> keys) {
  TunedOptions tuned;
  std::shared_ptr<rocksdb::FileSystem> files = rocksdb::FileSystem::Default();
  if (keys != nullptr) files = tuned.cipher = std::make_shared<CipherFileSystem>(std::move(keys));
  // The filter of a file has several megabytes. One that does not fit its shard of the cache is
  // read
  // anew for each key.
  constexpr size_t kShardBytesMin = 32 << 20;
  const size_t shard_count = std::clamp<size_t>(options.memory_bytes / kShardBytesMin, 1, 16);
  tuned.cache =
      rocksdb::NewLRUCache(options.memory_bytes, static_cast<int>(std::bit_width(shard_count)) - 1,
                           /*strict_capacity_limit=*/false, /*high_pri_pool_ratio=*/0.2);
  tuned.memtables = std::make_shared<rocksdb::WriteBufferManager>(
      std::max<size_t>(options.memory_bytes / 4, size_t{8} << 20), tuned.cache);
  tuned.budget = std::make_shared<SpaceBudget>(options.directory, options.reserved_disk_bytes,
                                               tuned.memtables);
  tuned.watch = std::make_shared<FileSystemWatch>(tuned.budget);
  tuned.tables = std::make_shared<TableSizes>();
  tuned.logs = std::make_shared<LogInventory>(options.directory, options.faults);
  tuned.env = std::make_unique<CompactionEnv>(rocksdb::NewCompositeEnv(
      NewWatchedFileSystem(files, tuned.watch, tuned.logs, options.faults, options.durability)));
  tuned.statistics = rocksdb::CreateDBStatistics();
  tuned.statistics->set_stats_level(rocksdb::StatsLevel::kExceptHistogramOrTimers);

  rocksdb::DBOptions& db = tuned.db;
  db.env = tuned.env.get();
  db.create_if_missing = true;
  db.create_missing_column_families = true;
  db.paranoid_checks = true;
  // An incomplete record at the end of the log is what a crash leaves; anything else is damage, and
  // starting without the commits behind it would lose them silently.
  db.wal_recovery_mode = rocksdb::WALRecoveryMode::kTolerateCorruptedTailRecords;
  // The store keeps an inventory of its own, of the log in use too; an earlier release's directory
  // has none yet (Open).
  db.track_and_verify_wals_in_manifest = false;
  db.avoid_flush_during_recovery = true;
  db.max_total_wal_size =
      std::clamp<uint64_t>(options.memory_bytes, uint64_t{64} << 20, uint64_t{1} << 30);
  db.max_background_jobs = std::max(2, options.background_job_count);
  db.bytes_per_sync = 1 << 20;
  // Writers wait for a sync most of the time: spinning for it only takes the processor from others.
  db.enable_write_thread_adaptive_yield = false;
  db.wal_bytes_per_sync = 0;  // Commits sync the log themselves.
  // A crash recovers all families to one moment even when the log's end is lost (commits that did
  // not ask for durability): a flush takes all of them.
  db.atomic_flush = true;
  db.statistics = tuned.statistics;
  db.dump_malloc_stats = false;
  db.keep_log_file_num = 4;
  db.max_log_file_size = 16 << 20;
  db.stats_dump_period_sec = 0;
  db.stats_persist_period_sec = 0;
  db.listeners.push_back(std::make_shared<FullDiskListener>(tuned.watch));
  db.listeners.push_back(std::make_shared<TableListener>(tuned.tables));
  db.max_bgerror_resume_count = 0;  // The same for a log that was not begun on a full disk.
  db.write_buffer_manager = tuned.memtables;

  tuned.families.emplace_back(rocksdb::kDefaultColumnFamilyName, rocksdb::ColumnFamilyOptions());
  for (size_t index = 0; index < kFamilyCount; ++index) {
    const Family family = static_cast<Family>(index);
    tuned.families.emplace_back(std::string(FamilyName(family)),
                                TuneFamily(family, options, tuned.cache));
  }
  return tuned;
}

bool CompactionsHaveTime(rocksdb::DB& db, std::span<rocksdb::ColumnFamilyHandle* const> families) {
  // RocksDB slows writers down from 20 files, and from 64 GB.
  constexpr int kNewFileCountMax = 8;
  constexpr uint64_t kPendingBytesMax = uint64_t{2} << 30;
  using Properties = rocksdb::DB::Properties;
  return std::ranges::all_of(families, [&db](rocksdb::ColumnFamilyHandle* family) {
    std::string new_file_count;
    uint64_t pending_bytes = 0;
    return db.GetProperty(family, Properties::kNumFilesAtLevelPrefix + "0", &new_file_count) &&
           std::stoi(new_file_count) <= kNewFileCountMax &&
           db.GetIntProperty(family, Properties::kEstimatePendingCompactionBytes, &pending_bytes) &&
           pending_bytes <= kPendingBytesMax;
  });
}

}  // namespace helios::kv
