#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "common/base/status.h"
#include "storage/kv/backup.h"

namespace helios::kv {

// The ordered maps of a store; docs/formats/kv.md says what each holds. Keys compare bytewise.
enum class Family : uint8_t { kRows, kToast, kIndex, kSegment, kDelete, kRaft, kLocal };
inline constexpr size_t kFamilyCount = 7;
std::string_view FamilyName(Family family);

// Keys of rows, toast and index end in this many bytes of inverted timestamp. Bloom filters and
// ReadOptions::one_key go by the bytes before them.
inline constexpr size_t kVersionSuffixBytes = 8;

// Bytes that live as long as this object: a value in the block cache, without a copy.
class PinnedValue {
 public:
  PinnedValue() = default;
  std::string_view view() const { return view_; }
  void Set(std::string_view view, std::shared_ptr<const void> owner) {
    view_ = view;
    owner_ = std::move(owner);
  }

 private:
  std::string_view view_;
  std::shared_ptr<const void> owner_;  // Shared: the store and this value may both hold the block.
};

struct ReadOptions {
  std::string lower;  // Keys below are not shown; empty: no bound.
  std::string upper;  // Nor keys from here on; empty: no bound.
  // Every Seek looks for the versions of one key, in rows, toast or index. The store may then use
  // bloom filters. What the iterator shows behind those versions is undefined.
  bool one_key = false;
  bool fill_cache = true;      // False for scans that would flush the cache.
  size_t readahead_bytes = 0;  // 0: the store decides.
  // In rows, toast and index: the reader wants only versions above this timestamp. The store may
  // leave out files that have none, and with them versions of other keys. 0: all versions are
  // wanted.
  uint64_t newer_than = 0;
};

// Shows the store as it was when the iterator was made.
//
// Thread safety: none. Views are valid until the next call. Lifetime: shorter than its store.
class Iterator {
 public:
  virtual ~Iterator() = default;
  virtual bool Valid() const = 0;
  virtual void Seek(std::string_view key) = 0;         // The first key >= `key`.
  virtual void SeekForPrev(std::string_view key) = 0;  // The last key <= `key`.
  virtual void SeekToFirst() = 0;
  virtual void SeekToLast() = 0;
  virtual void Next() = 0;  // Requires: Valid().
  virtual void Prev() = 0;
  virtual std::string_view key() const = 0;
  virtual std::string_view value() const = 0;
  // Why Valid() is false: OK at the end of the keys.
  virtual Status status() const = 0;
};

// Changes that are applied all at once. Thread safety: none.
class WriteBatch {
 public:
  virtual ~WriteBatch() = default;
  virtual void Put(Family family, std::string_view key, std::string_view value) = 0;
  virtual void Delete(Family family, std::string_view key) = 0;
  // Deletes the keys with begin <= key < end. In rows, toast and index nobody may read the range
  // from then on, because iterators may still show the old entries.
  virtual void DeleteRange(Family family, std::string_view begin, std::string_view end) = 0;
  virtual void Clear() = 0;
  virtual size_t operation_count() const = 0;
  virtual size_t byte_count() const = 0;
  // Marks a small batch that leads to space being freed. A full disk accepts it too.
  void SetFreesSpace() { frees_space_ = true; }
  bool frees_space() const { return frees_space_; }

 private:
  bool frees_space_ = false;
};

// Decides which entries of rows, toast and index a compaction drops. One object serves one
// compaction of one family and sees its entries in key order. The store may have further entries.
class CompactionFilter {
 public:
  virtual ~CompactionFilter() = default;
  virtual bool ShouldDrop(std::string_view key, std::string_view value) = 0;
};
using CompactionFilterFactory = std::function<std::unique_ptr<CompactionFilter>(Family)>;

enum class Health : uint8_t {
  kServing,
  kDiskFull,  // Reads work; writes that free no space get 53100 until there is some again.
  kStopped,   // Reads work; a failed sync or a damaged file ended writing until a restart.
};

struct KeyRangeView {
  std::string_view begin;
  std::string_view end;
};

struct Metrics {
  uint64_t write_batches = 0;
  uint64_t syncs = 0;
  uint64_t bytes_written = 0;
  uint64_t block_cache_bytes = 0;
  uint64_t memtable_bytes = 0;
  uint64_t table_file_bytes = 0;
  uint64_t pending_compaction_bytes = 0;
  uint64_t block_cache_hits = 0;
  uint64_t block_cache_misses = 0;
};

// An ordered, durable map of bytes: the base of everything that a node keeps.
//
// Thread safety: all calls, from any thread. Errors: kDiskFull (53100), kIoError (58030),
// kDataCorrupted (XX001), each naming the file where the cause is known. After a failed sync of the
// log every write is refused: nobody knows what reached the disk.
class KvStore {
 public:
  virtual ~KvStore() = default;

  // Whether the key is there; `value` gets what it maps to.
  virtual Result<bool> Get(Family family, std::string_view key, PinnedValue* value) = 0;
  virtual std::unique_ptr<Iterator> NewIterator(Family family, ReadOptions options) = 0;

  virtual std::unique_ptr<WriteBatch> NewBatch() = 0;
  // Applies the batch. With `sync` it is durable on return; concurrent callers share one sync. An
  // error of kStatementCompletionUnknown leaves open whether the batch is in the log; any other
  // error: it is not applied.
  virtual Status Write(WriteBatch* batch, bool sync) = 0;
  // Makes durable what Write returned OK for before this call. Others may write meanwhile: their
  // batches wait for the next sync. An error is kStatementCompletionUnknown: nobody knows what of
  // it is durable, and every later write is refused.
  virtual Status Sync() = 0;

  // Roughly the bytes in each range, on disk and in memory.
  virtual std::vector<uint64_t> ApproximateSizes(Family family,
                                                 std::span<const KeyRangeView> ranges) = 0;
  // Writes memory to table files.
  virtual Status Flush() = 0;
  // Rewrites the range, so that deleted and filtered entries are gone from disk.
  virtual Status CompactRange(Family family, std::string_view begin, std::string_view end) = 0;
  // Drops whole files in the range at once; a hint after DeleteRange.
  virtual void ReclaimRange(Family family, std::string_view begin, std::string_view end) = 0;
  // Rewrites the files of the range one by one, without the entries that the compaction filter
  // drops. That needs hardly any space. It is a hint; level 0 goes last, whole. It skips the files
  // in `done` and adds those that it filters. `stop` is asked once before each rewrite, and ends
  // it.
  virtual void FilterFiles(Family family, const KeyRangeView& range,
                           const std::function<bool()>& stop,
                           std::unordered_set<std::string>* done) = 0;

  // Copies the store as it is at one moment, while others read and write, and checks the copy.
  virtual Result<Backup> TakeBackup(const BackupRequest& request) = 0;

  virtual Health health() const = 0;
  // The error that writes get now; OK when serving.
  virtual Status WriteStatus() const = 0;
  // To be called every second or so. Notices when the disk fills up or has space again, and frees
  // files and memory that were kept for reuse. On a full disk it also compacts reclaimed ranges.
  virtual void CheckDisk() = 0;
  // Prepares closing: calls that wait for space or rewrite a range end soon, with an error.
  virtual void Interrupt() = 0;
  // While this is false, CompactRange and FilterFiles end soon without having done everything. That
  // includes calls under way.
  virtual void AllowRewriting(bool is_allowed) = 0;
  virtual Metrics GetMetrics() const = 0;
  // Sets the memory that caches and write buffers may take together from now on.
  virtual void SetMemory(size_t /*bytes*/) {}
};

}  // namespace helios::kv
