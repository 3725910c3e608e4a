#pragma once

#include <atomic>
#include <deque>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "common/sys/shared_mutex.h"
#include "storage/ann/recall_curve.h"
#include "storage/node/vectors/ann_index.h"
#include "storage/node/vectors/index_files.h"
#include "storage/node/vectors/indexed_versions.h"
#include "storage/node/vectors/kept_columns.h"
#include "storage/node/vectors/vector_rows.h"
#include "storage_api/vector_index.h"

namespace helios::storage {

// A change of one entry of a vector index, as it was stored.
struct IndexedChange {
  std::string key;  // Of the row.
  Timestamp version = 0;
  std::optional<std::string> vector;  // Absent: deleted.
};

// The graph over the entries of one vector index, kept in memory beside them. It can be made anew
// from the entries at any time (docs/adr/0028-vector-indexes.md).
//
// Each version of a row has an ordinal. A commit only notes what it changed, and a thread links the
// new ordinals into the graph. Until then, searches compare them with the query one by one.
//
// A search may meet every version that is stored. Their timestamps tell which of them its snapshot
// has. Versions that no snapshot needs any more leave the graph.
//
// Thread safety: all calls, from any thread, except as they say.
class VectorIndex {
 public:
  // An empty index, or the one that was last saved in the files, as far as they can be used.
  static Result<std::unique_ptr<VectorIndex>> Open(const hidb::VectorIndexOptions& options,
                                                   IndexFiles files);

  const hidb::VectorIndexOptions& options() const { return options_; }

  // Changes of one row must come in their order. Changes that the index knows already are ignored.
  // After an error the index lacks some of them and must be built anew.
  Status Apply(std::span<const IndexedChange> changes);
  // What was stored under these timestamps, ascending, is undone.
  void Undo(std::span<const Timestamp> versions);

  // From now on changes wait until Build has ended. Call it before the entries are read.
  void HoldBackChanges();
  // Adds a version of a row that is stored, before Build. Versions of a row come in their order.
  // 22000 for a vector that does not fit the index, which only a damaged entry is.
  Status Load(const IndexedChange& change);
  // Links the loaded versions that the saved graph lacks, with several threads, and removes saved
  // versions that have no entry any more. Until it returns, call only Apply and Undo. 57014 when it
  // was stopped.
  Status Build(const ann::BuildOptions& options);

  bool CanBeSaved() const;
  // Whether enough has changed since the last save to be worth another.
  bool IsWorthSaving() const;
  // Writes what has changed since the last save. One caller at a time, and none beside Clean. An
  // error leaves the earlier save. Does nothing for an index that cannot be saved.
  Status Save();
  // Versions added and ended since the last save.
  size_t unsaved_count() const { return unsaved_count_.load(std::memory_order_relaxed); }

  // Links up to `count` of those that wait. Returns whether there are more.
  bool Link(size_t count);
  // Removes versions that ended at or before the watermark, and repairs a part of the graph.
  // Returns whether there is more to repair. One caller at a time.
  bool Clean(Timestamp watermark);

  // Searches for samples of its own vectors, if many have changed since it last did. Not beside
  // Clean.
  Status MeasureRecall();
  ann::RecallCurve::Point EffortFor(float target) const;
  // Raises the effort to what the options' target needs.
  hidb::NearestOptions Tune(hidb::NearestOptions options) const;

  // A version that a search found. The row may have changed since.
  struct Found {
    std::string key;
    float distance = 0;
    Timestamp created = 0;
    Timestamp ended = 0;
  };
  // The versions that are not linked yet, with their distances, in no order. `ordinals` gets their
  // ordinals, so that the caller does not take them twice.
  std::vector<Found> CompareWaiting(const ann::VectorRef& query,
                                    std::vector<uint32_t>* ordinals) const;
  // What the ordinals stand for now; those that stand for nothing are left out.
  std::vector<Found> Describe(std::span<const ann::Neighbor> neighbors) const;
  const AnnIndex& graph() const { return *graph_; }
  // The ordinal of the row's newest version; kNone: it has none.
  uint32_t Find(std::string_view key) const;
  // Sets the bits of all versions of these rows, as far as `words` reaches. Those of all versions
  // that have ended are set too: nothing leads reliably from a row to its older versions.
  void MarkVersionsOf(std::span<const std::string> keys, std::span<uint64_t> words) const;
  // The row that the ordinal stands for, if that is its newest version; else empty.
  std::string NewestRowOf(uint32_t ordinal) const;
  // For filters. VectorIndexes fills and updates them, because it can read the table's rows.
  KeptColumns& columns() { return columns_; }

  size_t waiting_count() const { return waiting_count_.load(std::memory_order_relaxed); }
  uint32_t size() const;
  size_t memory_bytes() const;

 private:
  VectorIndex(const hidb::VectorIndexOptions& options, IndexFiles files,
              std::unique_ptr<VectorRows> rows, std::unique_ptr<AnnIndex> graph,
              std::optional<IndexedVersions> saved);
  Status LinkLoaded(const ann::BuildOptions& options);

  Status ApplyOne(const IndexedChange& change) HELIOS_REQUIRES(mutex_);
  Result<uint32_t> TakeOrdinal() HELIOS_REQUIRES(mutex_);
  bool Release(uint32_t ordinal) HELIOS_REQUIRES(mutex_);

  const hidb::VectorIndexOptions options_;
  IndexFiles files_;
  const std::unique_ptr<VectorRows> rows_;
  const std::unique_ptr<AnnIndex> graph_;
  KeptColumns columns_;

  mutable sys::SharedMutex mutex_;
  IndexedVersions versions_ HELIOS_GUARDED_BY(mutex_);
  std::unordered_set<uint32_t> waiting_ HELIOS_GUARDED_BY(mutex_);  // Ordinals that are not linked.
  // Of them, those that nobody links now, oldest first.
  std::deque<uint32_t> unclaimed_ HELIOS_GUARDED_BY(mutex_);
  std::vector<uint32_t> spare_ HELIOS_GUARDED_BY(mutex_);  // Given out by the graph and not used.
  // Replaced, deleted or undone, not yet let go of.
  std::vector<uint32_t> ended_ HELIOS_GUARDED_BY(mutex_);
  // What the loaded graph has; until Build.
  std::optional<IndexedVersions> saved_ HELIOS_GUARDED_BY(mutex_);
  bool is_building_ HELIOS_GUARDED_BY(mutex_) = false;
  // While it is being built: what comes, and which versions are undone that may be loaded yet.
  std::vector<IndexedChange> held_back_ HELIOS_GUARDED_BY(mutex_);
  std::set<Timestamp> undone_ HELIOS_GUARDED_BY(mutex_);
  ann::RecallCurve recall_ HELIOS_GUARDED_BY(mutex_);
  size_t unmeasured_count_ HELIOS_GUARDED_BY(mutex_) = 0;
  std::atomic<size_t> waiting_count_{0};
  std::atomic<size_t> unsaved_count_{0};
};

}  // namespace helios::storage
