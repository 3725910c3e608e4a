#pragma once

#include <string>
#include <string_view>
#include <unordered_map>

#include "common/base/status.h"
#include "common/sys/mutex.h"
#include "storage/kv/kv_store.h"
#include "storage/node/internal/highest_by_prefix.h"
#include "storage_api/storage_service.h"

namespace helios::storage {

// Remembers the highest key of each space that was asked for. Rows with ascending keys, such as
// those from a sequence, lie above it. So an insert need not search the levels of the store for an
// equal key. Keys are those of storage_api/layout.h. Deletions do not lower the mark.
//
// Thread safety: all calls, from any thread.
class HighestKeys {
 public:
  explicit HighestKeys(kv::KvStore& store) : store_(store), groups_(store) {}

  // Whether the store has no version of `key`, nor of any key above it. The answer holds for a
  // caller that has the locks of those keys, or reads at a snapshot that it took before the call.
  Result<bool> IsAbove(hidb::SpaceId space, std::string_view key);
  // Whether the store surely has no version of `key`, whatever lies above it. The answer holds for
  // the same callers. Ask it about rows, whose keys often ascend only among those that begin alike.
  Result<bool> IsNew(hidb::SpaceId space, std::string_view key);

  // Versions of `key` were stored. Call it after the store has them, and before anybody can see
  // them or get their locks. Of several keys of a space the highest is enough, unless WantsEach
  // says otherwise when the store has them.
  void NoteStored(hidb::SpaceId space, std::string_view key);
  // Versions of any keys from `first` to `last` were stored.
  void NoteStored(hidb::SpaceId space, std::string_view first, std::string_view last);
  bool WantsEach(hidb::SpaceId space) { return groups_.WantsEach(space); }
  // Of a space that was dropped.
  void Forget(hidb::SpaceId space);

 private:
  struct Highest {
    bool is_read = false;  // Else `key` is what was stored since the store is being looked at.
    bool is_empty = true;  // No key yet.
    std::string key;

    void Raise(std::string_view stored);
  };
  Status ReadStored(hidb::SpaceId space);
  void Raise(hidb::SpaceId space, std::string_view key);

  kv::KvStore& store_;
  HighestByPrefix groups_;
  sys::Mutex mutex_;
  std::unordered_map<hidb::SpaceId, Highest> spaces_ HELIOS_GUARDED_BY(mutex_);
};

}  // namespace helios::storage
