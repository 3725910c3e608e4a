#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "common/sys/thread.h"
#include "storage/node/search/disk_index.h"

namespace helios::storage::search {

// The indexes of a node that lie on disk, with their cache. One thread flushes and saves them, and
// another one opens and merges them.
//
// Thread safety: all calls, from any thread. Lifetime: outlives the searches, which share the
// indexes.
class DiskIndexes {
 public:
  explicit DiskIndexes(const IndexEnvironment& environment);
  ~DiskIndexes();

  // Finds those that were saved, and opens them in the background. Call it before garbage is
  // collected.
  Status Resume();
  // Builds the index in the background, unless it is there.
  Result<std::shared_ptr<DiskIndex>> Adopt(hidb::SpaceId space,
                                           const hidb::VectorIndexOptions& options);
  Result<std::shared_ptr<DiskIndex>> Open(const hidb::IndexLayout& layout,
                                          const hidb::VectorIndexBuild& build);
  void Drop(hidb::SpaceId space);

  bool empty() const { return count_ == 0; }
  std::shared_ptr<DiskIndex> Find(hidb::SpaceId space) const;
  std::vector<std::shared_ptr<DiskIndex>> All() const;
  // Whether it is built, so that opening it takes little time.
  bool Has(hidb::SpaceId space) const;

  // Call it before deletions leave the space. After an error they must stay.
  Status KeepDeletions(hidb::SpaceId space);
  // After a write: where the thread has fallen behind, the writer flushes.
  void Help();
  void Wake();
  BlockCache& cache() { return cache_; }

 private:
  Result<std::shared_ptr<DiskIndex>> Register(hidb::SpaceId space,
                                              const hidb::VectorIndexOptions& options);
  std::string DirectoryOf(hidb::SpaceId space) const HELIOS_REQUIRES(mutex_);
  // False: the node stops.
  bool AwaitWork(uint64_t* wake_count);
  void KeepUp();
  void KeepMerging();

  const IndexEnvironment& environment_;
  BlockCache cache_;
  std::atomic<size_t> count_{0};
  mutable sys::Mutex mutex_;
  sys::CondVar work_;
  std::string directory_ HELIOS_GUARDED_BY(mutex_);
  std::map<hidb::SpaceId, std::shared_ptr<DiskIndex>> indexes_ HELIOS_GUARDED_BY(mutex_);
  std::set<hidb::SpaceId> adopted_ HELIOS_GUARDED_BY(mutex_);
  uint64_t wake_count_ HELIOS_GUARDED_BY(mutex_) = 0;
  bool is_stopping_ HELIOS_GUARDED_BY(mutex_) = false;
  std::vector<sys::Thread> threads_ HELIOS_GUARDED_BY(mutex_);
};

}  // namespace helios::storage::search
