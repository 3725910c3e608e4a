#pragma once

#include <rocksdb/db.h>
#include <rocksdb/perf_level.h>

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/check.h"
#include "common/sys/mutex.h"
#include "storage/kv/internal/newest_version.h"
#include "storage/kv/internal/rocksdb_status.h"
#include "storage/kv/kv_store.h"

namespace helios::kv {

inline rocksdb::Slice ToSlice(std::string_view view) { return {view.data(), view.size()}; }
inline std::string_view ToView(const rocksdb::Slice& slice) { return {slice.data(), slice.size()}; }

// A RocksDB iterator with bounds that can be changed between uses: RocksDB keeps pointers to the
// slices and looks at them anew with each seek.
struct ReusableIterator {
  std::string lower;
  std::string upper;
  rocksdb::Slice lower_slice;
  rocksdb::Slice upper_slice;
  std::unique_ptr<rocksdb::Iterator> iterator;

  void SetBounds(std::string new_lower, std::string new_upper) {
    lower = std::move(new_lower);
    upper = new_upper.empty() ? std::string(kEndOfKeys) : std::move(new_upper);
    lower_slice = lower;
    upper_slice = upper;
  }

  // Above every key that we store: spaces and record kinds do not begin with 0xff bytes.
  static constexpr std::string_view kEndOfKeys = "\xff\xff\xff\xff\xff\xff\xff\xff";
};

// Iterators that wait to be used again: making one costs more than a seek. A waiting iterator keeps
// old files and memtables alive, so those that wait are thrown away now and then.
class IteratorPool {
 public:
  std::unique_ptr<ReusableIterator> Take() {
    const sys::MutexLock lock(mutex_);
    if (waiting_.empty()) return nullptr;
    std::unique_ptr<ReusableIterator> taken = std::move(waiting_.back());
    waiting_.pop_back();
    return taken;
  }
  void Return(std::unique_ptr<ReusableIterator> iterator) {
    HELIOS_CHECK(iterator != nullptr);
    const sys::MutexLock lock(mutex_);
    if (waiting_.size() < kWaitingMax) waiting_.push_back(std::move(iterator));
  }
  void Clear() {
    std::vector<std::unique_ptr<ReusableIterator>> dropped;
    const sys::MutexLock lock(mutex_);
    dropped.swap(waiting_);
  }

 private:
  static constexpr size_t kWaitingMax = 32;
  sys::Mutex mutex_;
  std::vector<std::unique_ptr<ReusableIterator>> waiting_ HELIOS_GUARDED_BY(mutex_);
};

class RocksIterator final : public Iterator {
 public:
  // `pool` may be null: then the iterator is not reused. Without `with_deleted_ranges` it may show
  // entries that DeleteRange has deleted, and need not check for them. Backwards, the check takes
  // microseconds for each key, even for keys beside the range that is read.
  RocksIterator(rocksdb::DB* db, rocksdb::ColumnFamilyHandle* family, ReadOptions options,
                bool with_deleted_ranges, IteratorPool* pool, const std::string& directory,
                const rocksdb::Snapshot* snapshot = nullptr)
      : pool_(pool), directory_(directory) {
    if (pool_ != nullptr) inner_ = pool_->Take();
    if (inner_ != nullptr) {
      inner_->SetBounds(std::move(options.lower), std::move(options.upper));
      if (inner_->iterator->Refresh().ok()) return;
      options.lower = std::move(inner_->lower);
      options.upper = std::move(inner_->upper);
    }
    inner_ = std::make_unique<ReusableIterator>();
    inner_->SetBounds(std::move(options.lower), std::move(options.upper));
    rocksdb::ReadOptions read;
    read.snapshot = snapshot;
    read.iterate_lower_bound = &inner_->lower_slice;
    read.iterate_upper_bound = &inner_->upper_slice;
    read.total_order_seek = !options.one_key;
    read.prefix_same_as_start = options.one_key;
    read.fill_cache = options.fill_cache;
    read.readahead_size = options.readahead_bytes;
    read.adaptive_readahead = true;
    read.ignore_range_deletions = !with_deleted_ranges;
    if (options.newer_than != 0) {
      read.table_filter = [newer_than = options.newer_than](const rocksdb::TableProperties& table) {
        return MayHaveNewer(table, newer_than);
      };
    }
    inner_->iterator.reset(db->NewIterator(read, family));
  }
  ~RocksIterator() override {
    if (pool_ != nullptr && inner_->iterator->status().ok()) pool_->Return(std::move(inner_));
  }
  bool Valid() const override { return inner_->iterator->Valid(); }
  void Seek(std::string_view key) override { Move(&rocksdb::Iterator::Seek, ToSlice(key)); }
  void SeekForPrev(std::string_view key) override {
    Move(&rocksdb::Iterator::SeekForPrev, ToSlice(key));
  }
  void SeekToFirst() override { Move(&rocksdb::Iterator::Seek, inner_->lower_slice); }
  void SeekToLast() override { Move(&rocksdb::Iterator::SeekForPrev, inner_->upper_slice); }
  void Next() override { inner_->iterator->Next(); }
  void Prev() override { inner_->iterator->Prev(); }
  std::string_view key() const override { return ToView(inner_->iterator->key()); }
  std::string_view value() const override { return ToView(inner_->iterator->value()); }
  Status status() const override {
    const rocksdb::Status status = inner_->iterator->status();
    return status.ok() ? Status::Ok() : FromRocksDb(status, directory_);
  }

 private:
  void Move(void (rocksdb::Iterator::*seek)(const rocksdb::Slice&), rocksdb::Slice target) {
    // RocksDB counts every step in thread-local counters, which nobody reads here, unless each
    // thread tells it not to.
    rocksdb::SetPerfLevel(rocksdb::PerfLevel::kDisable);
    (inner_->iterator.get()->*seek)(target);
  }

  IteratorPool* const pool_;
  const std::string& directory_;
  std::unique_ptr<ReusableIterator> inner_;
};

// As Freezer::Freeze. Requires: no files are dropped during the call.
inline std::vector<std::unique_ptr<Iterator>> FreezeFamilies(
    rocksdb::DB* db, const std::vector<rocksdb::ColumnFamilyHandle*>& families,
    const std::string& directory) {
  const rocksdb::Snapshot* const snapshot = db->GetSnapshot();
  std::vector<std::unique_ptr<Iterator>> iterators;
  iterators.reserve(families.size());
  for (rocksdb::ColumnFamilyHandle* family : families) {
    iterators.push_back(std::make_unique<RocksIterator>(db, family,
                                                        ReadOptions{.fill_cache = false},
                                                        /*with_deleted_ranges=*/true,
                                                        /*pool=*/nullptr, directory, snapshot));
  }
  // The iterators hold their files. A snapshot would keep compactions from dropping anything.
  db->ReleaseSnapshot(snapshot);
  return iterators;
}

}  // namespace helios::kv
