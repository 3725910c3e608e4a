#pragma once

#include <map>
#include <unordered_map>

#include "common/sys/mutex.h"
#include "storage/kv/kv_store.h"
#include "storage_api/layout.h"

namespace helios::storage {

// Estimates of how many rows each table has. Commits update them, and they are stored every second.
// A count that has changed a lot is stored at once: after a crash, a plan made by an old count
// could take for ever.
//
// Thread safety: all calls, from any thread.
class RowCounts {
 public:
  Status Load(kv::KvStore& store);
  // Returns whether some count is now far from its stored value.
  bool Add(const std::map<hidb::SpaceId, int64_t>& deltas);
  uint64_t Get(hidb::SpaceId space) const;
  // What another node has stored.
  void Set(hidb::SpaceId space, int64_t rows);
  void Forget(hidb::SpaceId space);
  // Adds the counts that have changed since they were last stored, and counts them as stored. False
  // if there are none.
  bool AddChanges(kv::WriteBatch* batch);

 private:
  struct Count {
    int64_t rows = 0;
    int64_t stored = 0;
  };
  mutable sys::Mutex mutex_;
  std::unordered_map<hidb::SpaceId, Count> counts_ HELIOS_GUARDED_BY(mutex_);
};

}  // namespace helios::storage
