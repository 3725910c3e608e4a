#pragma once

#include <atomic>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <unordered_set>
#include <vector>

#include "common/sys/mutex.h"
#include "storage/kv/kv_store.h"
#include "storage/node/commit_log.h"
#include "storage/node/internal/gaps.h"
#include "storage/node/internal/staged_registry.h"
#include "storage_api/layout.h"

namespace helios::storage {

class ColumnarVersions;

// Where the versions of a staged timestamp lie in one space. The extents are stored with the
// versions.
struct StagedExtent {
  hidb::SpaceId space = 0;
  std::string first;  // Keys without the space's prefix, both included.
  std::string last;
};
std::string EncodeExtents(std::span<const StagedExtent> extents);
Result<std::vector<StagedExtent>> DecodeExtents(std::string_view bytes);
// Adds the extents to the ranges. False: the bytes are damaged.
bool AddRanges(std::string_view extents, StagedRanges* ranges);

// Removes versions that nobody can see any more. A version is garbage when a newer version below
// the watermark supersedes it. A tombstone may go when no older version is left.
//
// The compaction filter drops garbage while files are rewritten anyway. It keeps tombstones,
// because an older version may lie in a file that the compaction does not read. It also keeps what
// only a staged version supersedes. That version may have been rolled back, and the entry that
// deletes it may lie in such a file.
//
// The collector walks a space and sees every version, so it removes both kinds. It runs where
// commits and scans have counted enough dead versions. In an inverted index, it keeps tombstones
// that stand above a row of a posting list. In a table, it keeps those above a columnar version.
//
// Nobody sees staged versions that were rolled back. The filter drops them where it meets them, and
// the collector sweeps the rest. Sweeping writes deletions, for which a full disk has no room:
// there the filter does all of it, and files are rewritten just for that.
//
// Thread safety: all calls, from any thread; Run from one thread at a time.
class GarbageCollector : public std::enable_shared_from_this<GarbageCollector> {
 public:
  // `watermark` returns the timestamp of the oldest reader, now or later. `row_count` returns the
  // rows of a table: callers of NoteDead may have seen only a part of it.
  GarbageCollector(std::function<Timestamp()> watermark, StagedRegistry& staged,
                   std::function<uint64_t(hidb::SpaceId)> row_count)
      : watermark_(std::move(watermark)), staged_(staged), row_count_(std::move(row_count)) {}
  // Sweeping goes through the log, because it concerns all members of a group. All other garbage is
  // removed from the own store alone.
  void SetStore(kv::KvStore* store, ColumnarVersions* columnar, CommitLog* log) {
    store_ = store;
    columnar_ = columnar;
    log_ = log;
  }
  // Where it notes for readers what it has emptied. Before the first collection.
  void SetGaps(Gaps* gaps) { gaps_ = gaps; }
  // Called before tombstones of a space are removed; an error keeps them. Before the first
  // collection.
  void SetBeforeRemoval(std::function<Status(hidb::SpaceId)> before_removal) {
    before_removal_ = std::move(before_removal);
  }
  // Called before a space is collected, or its entries are moved. It returns when nobody will write
  // there at or below the timestamp any more, and an error leaves the space as it is. Before the
  // first collection.
  void SetAwaitWrites(std::function<Status(hidb::SpaceId, Timestamp)> await_writes) {
    await_writes_ = std::move(await_writes);
  }

  // Filters that compactions have begun with keep the collector alive.
  kv::CompactionFilterFactory FilterFactory();
  // From now on `row_count` is not called: its owner goes, while compactions may go on.
  void ForgetRowCounts();

  // `dead` more versions of the space are dead, or will be soon; it has at least `live` live ones.
  void NoteDead(hidb::SpaceId space, uint64_t dead, uint64_t live);
  // The space is to be collected once the watermark has reached the timestamp.
  void CollectAfter(hidb::SpaceId space, Timestamp timestamp);
  // Searches had to read so many more single entries of an inverted index. When they are many, they
  // are moved into its posting lists.
  void NoteEntries(hidb::SpaceId index, uint64_t count);
  // Forgets a dropped space, which is emptied in another way.
  void Forget(hidb::SpaceId space);
  // The versions under the staged timestamps of an undone transaction, ascending, are to be swept.
  void Sweep(std::vector<Timestamp> staged);
  bool HasWork() const;
  // Does what was asked for. Stops early when `stop` turns true.
  Status Run(const std::function<bool()>& stop);
  // Does what is possible on a full disk, one part for each call. Call it from the thread that
  // calls Run.
  void FreeSpace(const std::function<bool()>& stop);
  Status CollectSpace(hidb::SpaceId space, const std::function<bool()>& stop);
  // Calls `write`, which may write versions again that it has read, while nothing is collected.
  // Otherwise a version could come back when the deletion above it is gone.
  Status WriteAgain(const std::function<Status()>& write) {
    const sys::MutexLock lock(collect_mutex_);
    return write();
  }

  uint64_t collected_count() const { return collected_.load(std::memory_order_relaxed); }

 private:
  struct Dead {
    uint64_t count = 0;
    uint64_t kept = 0;  // By the last collection.
    bool due = false;
  };
  struct Entries {
    uint64_t read_count = 0;
    uint64_t left_count = 0;  // After the last time that they were moved.
    bool IsDue() const { return read_count >= kEntriesMin + 4 * left_count; }
    static constexpr uint64_t kEntriesMin = 10'000;
  };
  // The watermark, once all that lies below it in the space is there.
  Result<Timestamp> AwaitWatermark(hidb::SpaceId space) const;
  Status MoveEntries(hidb::SpaceId index, const std::function<bool()>& stop);
  void MarkDue();
  void StopMoving(hidb::SpaceId index);
  // All that is to be swept, ascending.
  std::vector<Timestamp> Undone() const;
  bool IsInGroup() const { return log_ != nullptr && log_->is_shared(); }
  Result<std::vector<StagedExtent>> ExtentsOf(std::span<const Timestamp> staged) const;
  // False: `stop` turned true before all was done.
  Result<bool> SweepNow(std::span<const Timestamp> staged, const std::function<bool()>& stop);
  Result<bool> SweepExtent(const StagedExtent& extent, std::span<const Timestamp> staged,
                           const std::function<bool()>& stop);

  const std::function<Timestamp()> watermark_;
  StagedRegistry& staged_;
  kv::KvStore* store_ = nullptr;
  ColumnarVersions* columnar_ = nullptr;
  CommitLog* log_ = nullptr;
  Gaps* gaps_ = nullptr;
  std::function<Status(hidb::SpaceId)> before_removal_;
  std::function<Status(hidb::SpaceId, Timestamp)> await_writes_;  // Empty: they come in order.
  mutable sys::Mutex mutex_;
  std::function<uint64_t(hidb::SpaceId)> row_count_ HELIOS_GUARDED_BY(mutex_);
  std::map<hidb::SpaceId, Dead> dead_ HELIOS_GUARDED_BY(mutex_);
  std::multimap<Timestamp, hidb::SpaceId> due_after_ HELIOS_GUARDED_BY(mutex_);
  std::map<hidb::SpaceId, Entries> entries_ HELIOS_GUARDED_BY(mutex_);  // By inverted index.
  sys::Mutex move_mutex_;  // Held while entries are written elsewhere.
  hidb::SpaceId moved_index_ HELIOS_GUARDED_BY(move_mutex_) = 0;  // 0: none, or it was dropped.
  std::deque<std::vector<Timestamp>> sweeps_ HELIOS_GUARDED_BY(mutex_);  // Until they are done.
  sys::Mutex collect_mutex_;  // One collection at a time; taken before mutex_.
  // Removed since the space was rewritten.
  std::map<hidb::SpaceId, uint64_t> remains_ HELIOS_GUARDED_BY(collect_mutex_);
  // Of the thread that calls FreeSpace: files in which nothing is left of these timestamps.
  std::unordered_set<std::string> filtered_files_;
  std::vector<Timestamp> filtered_timestamps_;
  std::atomic<uint64_t> collected_{0};
};

}  // namespace helios::storage
