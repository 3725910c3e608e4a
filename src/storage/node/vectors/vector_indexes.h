#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>

#include "common/sys/mutex.h"
#include "common/sys/thread.h"
#include "storage/kv/kv_store.h"
#include "storage/node/internal/staged_registry.h"
#include "storage/node/node_options.h"
#include "storage/node/search/disk_indexes.h"
#include "storage/node/vectors/fetch_rows.h"
#include "storage/node/vectors/vector_index.h"
#include "storage_api/storage_service.h"

namespace helios::storage {

// The vector indexes of a node that are in memory, by their space, and the thread that keeps them
// up. An index comes into memory when it is first searched. Those that do not fit, and BM25
// indexes, go to `on_disk`.
//
// Thread safety: all calls, from any thread.
class VectorIndexes {
 public:
  explicit VectorIndexes(IndexEnvironment environment);
  ~VectorIndexes();

  // The index, which is built from its entries if it is not in memory. Null: it belongs on disk.
  // 57014 when it is canceled.
  Result<std::shared_ptr<VectorIndex>> Open(const hidb::IndexLayout& layout,
                                            const hidb::VectorIndexBuild& build);
  // 53200 when one more index of so many vectors would not fit.
  Status CheckMemory(const hidb::VectorIndexOptions& options, uint64_t vector_count) const;

  search::DiskIndexes& on_disk() { return on_disk_; }

  // Fills in what concerns vector indexes.
  void Measure(NodeMetrics* metrics) const;

  // Whether changes of entries must be noted at all.
  bool empty() const { return count_.load(std::memory_order_acquire) == 0 && on_disk_.empty(); }
  // Tells the indexes what a commit, or a stage, has stored, before anybody sees it.
  class Changes;
  void NoteUndone(std::span<const Timestamp> versions);
  // It is not in memory any more; the next search brings it back.
  void Forget(hidb::SpaceId space);
  // Its space is gone, and so are its files.
  void Drop(hidb::SpaceId space);
  // To be called after a commit: if the background thread has fallen behind, the writer helps it.
  void Help();
  // To be called when a search has begun: the columns that its filter lacks are read at once.
  void NoteSearch(VectorIndex& index);

 private:
  // Empty until the index has been built.
  struct Slot {
    sys::Mutex build_mutex;              // Held by the one who builds.
    std::shared_ptr<VectorIndex> index;  // Guarded by the mutex of the indexes.
    std::atomic<bool> ready{false};
  };

  std::string DirectoryOf(hidb::SpaceId space) const;
  std::shared_ptr<Slot> SlotOf(hidb::SpaceId space, bool create);
  Status Build(const hidb::IndexLayout& layout, const hidb::VectorIndexBuild& build, Slot* slot);
  Status Load(hidb::SpaceId space, VectorIndex* index, const std::atomic<bool>* canceled);
  void NoteMemory();
  std::vector<std::shared_ptr<VectorIndex>> Ready() const;
  // Keeps the columns that filters of this index have asked for.
  Status KeepColumns(const std::shared_ptr<VectorIndex>& index);
  // Moves the largest index to disk if they have outgrown their memory together.
  void Evict();
  void DropFromMemory(hidb::SpaceId space);
  std::map<hidb::SpaceId, std::shared_ptr<VectorIndex>> ReadyBySpace() const;
  // By indexes in memory, those of other groups too.
  size_t UsedBytes() const;
  void Wake();
  void KeepUp();

  const IndexEnvironment environment_;
  search::DiskIndexes on_disk_;
  mutable sys::Mutex mutex_;
  std::map<hidb::SpaceId, std::shared_ptr<Slot>> slots_ HELIOS_GUARDED_BY(mutex_);
  // By the space of a table: its indexes that keep columns.
  std::map<hidb::SpaceId, std::vector<std::shared_ptr<VectorIndex>>> tables_
      HELIOS_GUARDED_BY(mutex_);
  std::atomic<size_t> count_{0};
  std::atomic<size_t> noted_bytes_{0};
  std::atomic<size_t> noted_cache_bytes_{0};

  sys::Mutex work_mutex_;
  sys::CondVar work_;
  bool stopping_ HELIOS_GUARDED_BY(work_mutex_) = false;
  bool has_work_ HELIOS_GUARDED_BY(work_mutex_) = false;
  sys::Thread thread_;
};

// What is stored under one timestamp, collected while a write set is walked and handed over at the
// end.
//
// Thread safety: none.
class VectorIndexes::Changes {
 public:
  Changes(VectorIndexes& indexes, Timestamp version) : indexes_(indexes), version_(version) {}

  void Add(hidb::SpaceId space, std::string_view key, const std::optional<std::string>& value);
  void Finish();

 private:
  void ApplyEntries();

  VectorIndexes& indexes_;
  const Timestamp version_;
  hidb::SpaceId space_ = 0;
  std::shared_ptr<VectorIndex> index_;  // Of that space; null: it has none.
  std::vector<IndexedChange> changes_;
  // Indexes on disk of that space, or that keep columns of it.
  std::vector<std::pair<std::shared_ptr<search::DiskIndex>, std::vector<search::DiskIndex::Change>>>
      queued_;
  // Those that keep columns of the table with that space, and changed rows of any such table.
  std::vector<std::shared_ptr<VectorIndex>> keepers_;
  std::vector<std::pair<std::vector<std::shared_ptr<VectorIndex>>, std::string>> rows_;
};

}  // namespace helios::storage
