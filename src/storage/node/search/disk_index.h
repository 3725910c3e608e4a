#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/node/node_options.h"
#include "storage/node/search/pending_entries.h"
#include "storage/node/vectors/index_environment.h"

namespace helios::storage::search {

// The options that decide what the files hold, as bytes, and back.
std::string EncodeOptions(const hidb::VectorIndexOptions& options);
Result<hidb::VectorIndexOptions> DecodeOptions(std::string_view bytes);

// A vector or BM25 index as search segments: a cache on disk of its entries in the store
// (docs/adr/0106-search-segments.md).
//
// A commit only appends to a queue. Whoever looks at the index next works the queue off: a change
// hides the older versions in the segments, and becomes a pending entry. A flush writes the pending
// entries as a segment, and merges keep the segments few.
//
// - The manifest has all changes up to its timestamp. A start reads later ones from the store.
// - Deletions stay in the store until the manifest has them.
//
// Thread safety: all calls, from any thread. Those after Open require that it has succeeded.
class DiskIndex {
 public:
  struct Change {
    enum class Kind : uint8_t { kEntry, kRow, kUndo };
    Kind kind = Kind::kEntry;
    EntryVersion entry;
    size_t value_bytes = 0;  // 0: the entry is deleted.
  };

  // What a snapshot sees.
  struct View {
    struct Part {
      std::shared_ptr<SearchSegment> segment;
      Hidden hidden;
    };
    std::vector<Part> parts;  // The largest first.
    std::vector<std::shared_ptr<const LooseEntry>> loose;
  };

  DiskIndex(const IndexEnvironment& environment, BlockCache& cache, hidb::SpaceId space,
            const hidb::VectorIndexOptions& options, std::string directory);
  static Result<hidb::VectorIndexOptions> SavedOptions(const std::string& directory,
                                                       const FileAccess& access);

  hidb::SpaceId space() const { return space_; }
  const hidb::VectorIndexOptions& options() const { return options_; }
  bool is_open() const { return is_open_; }
  bool has_manifest() const { return has_manifest_; }
  // The table whose changed rows must be queued too; 0: none.
  hidb::SpaceId kept_table() const { return kept_table_; }

  // Call it after the changes are stored, and before anybody sees them.
  void Queue(std::vector<Change> changes);
  // Builds and merges end soon, with 57014.
  void Stop() { is_stopped_ = true; }
  // Takes the saved segments and catches up, or builds them. After an error it may be called again.
  Status Open(const hidb::VectorIndexBuild& build);

  Result<View> ViewFrom(const ReadPoint& read_point);
  // How many flushes' worth of changes wait.
  size_t backlog() const;
  Status Flush();
  // Writes the manifest, if it has changed. Only with `advances` does its timestamp rise, for which
  // the call may wait for other groups.
  Status Save(bool advances);
  // Forgets timestamps that the watermark has passed. True: a segment has just lost its last
  // unsettled creation.
  Result<bool> Settle();
  // Fills and refreshes the columns that filters have asked for. One caller at a time.
  Status KeepColumns();
  // Does one merge. False: none is due. One caller at a time.
  Result<bool> Merge();
  VectorIndexMetrics Measure() const;

 private:
  struct Part {
    std::shared_ptr<SearchSegment> segment;
    Visibility visibility;
  };
  using Parts = std::map<uint64_t, Part>;  // By the number in the files' names.

  std::string PathOf(uint64_t number) const;
  BuildLimits Limits() const;
  // What tells the versions that cannot be undone any more, unless the queue says so.
  std::function<bool(Timestamp)> FinalVersions() const;
  Status Drain() HELIOS_REQUIRES(mutex_);
  Status Apply(const Change& change, bool is_final) HELIOS_REQUIRES(mutex_);
  void NotePending() HELIOS_REQUIRES(mutex_);
  // Writes the first of the entries as a segment, and returns how many.
  Result<size_t> FlushSome(std::span<const EntryVersion> entries);
  Parts ChooseMerge() const;

  Status Build(const hidb::VectorIndexBuild& build);
  Status Recover();
  Status Verify(Part& part) const;
  Status CatchUp(Timestamp complete);

  const IndexEnvironment& environment_;
  const FileAccess access_;
  const hidb::SpaceId space_;
  const hidb::VectorIndexOptions options_;
  const std::string directory_;
  std::atomic<bool> is_open_{false};
  std::atomic<bool> is_stopped_{false};
  std::atomic<bool> has_manifest_;
  std::atomic<hidb::SpaceId> kept_table_{0};
  std::atomic<uint64_t> next_number_{1};
  std::atomic<size_t> pending_load_{0};
  std::atomic<size_t> queued_load_{0};

  // In the order in which they are taken.
  sys::Mutex open_mutex_;
  sys::Mutex flush_mutex_;
  sys::Mutex save_mutex_;
  mutable sys::Mutex mutex_;
  sys::Mutex queue_mutex_;

  Parts parts_ HELIOS_GUARDED_BY(mutex_);
  PendingEntries pending_ HELIOS_GUARDED_BY(mutex_);
  std::vector<uint64_t> merged_ HELIOS_GUARDED_BY(mutex_);  // The manifest may still name these.
  Timestamp complete_ HELIOS_GUARDED_BY(mutex_) = 0;
  Timestamp newest_ HELIOS_GUARDED_BY(mutex_) = 0;
  bool is_saved_ HELIOS_GUARDED_BY(mutex_) = false;
  Status failure_ HELIOS_GUARDED_BY(mutex_);  // A change is lost: nobody may search any more.
  bool is_queueing_ HELIOS_GUARDED_BY(queue_mutex_) = false;
  std::vector<Change> queue_ HELIOS_GUARDED_BY(queue_mutex_);
};

}  // namespace helios::storage::search
