#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>

#include "common/base/status.h"
#include "common/sys/mutex.h"
#include "storage/kv/kv_store.h"
#include "storage_api/storage_service.h"

namespace helios::storage {

// The last key that the store has from `begin` to before `end`, which are stored ones of the space;
// absent: it has none. XX001 when that is damaged.
Result<std::optional<std::string>> FindLastKey(kv::KvStore& store, hidb::SpaceId space,
                                               std::string begin, std::string end);

// Remembers the highest key of each group of keys that begin alike. Some keys ascend within such
// groups alone: those of a tenant's events, or of the orders of a branch. A new one lies below the
// highest key of its table, but above that of its group.
//
// The keys of a group share their first bytes. How many bytes these are is learned for each space.
// If most questions meet a higher key, the groups are too large, and more bytes make them smaller.
// If keys come in no order at all, the space is left alone for a while.
//
// Thread safety: all calls, from any thread.
class HighestByPrefix {
 public:
  explicit HighestByPrefix(kv::KvStore& store) : store_(store) {}

  // Whether the store surely has no version of `key`. The answer holds for the same callers as that
  // of HighestKeys::IsAbove.
  Result<bool> IsNew(hidb::SpaceId space, std::string_view key);
  // Whether NoteStored must hear of each key that is stored in the space. Ask when the store has
  // the keys: groups that begin afterwards find them there.
  bool WantsEach(hidb::SpaceId space);
  void NoteStored(hidb::SpaceId space, std::string_view key);
  // Any keys from `first` to `last` were stored.
  void NoteStored(hidb::SpaceId space, std::string_view first, std::string_view last);
  void Forget(hidb::SpaceId space);

 private:
  struct Group {
    uint64_t number = 0;   // Never given twice.
    bool is_read = false;  // Else `highest` is what was stored since the group was first asked for.
    std::string highest;   // Empty: no key yet.

    void Raise(std::string_view key) {
      if (key > highest) highest.assign(key);
    }
  };
  struct Hash {
    using is_transparent = void;
    size_t operator()(std::string_view text) const { return std::hash<std::string_view>()(text); }
  };
  using Groups = std::unordered_map<std::string, Group, Hash, std::equal_to<>>;
  struct Space {
    size_t prefix_bytes = kStepBytes;
    uint32_t rest = 0;  // So many questions are not looked at.
    // Since the groups were last judged: new ones, answers that they gave, and those that were yes.
    uint32_t opened_count = 0;
    uint32_t answer_count = 0;
    uint32_t yes_count = 0;
    Groups groups;
  };

  void Judge(size_t key_bytes, Space* space) HELIOS_REQUIRES(mutex_);
  void DropGroups(Space* space) HELIOS_REQUIRES(mutex_);
  Result<std::string> ReadHighest(hidb::SpaceId space, const std::string& prefix) const;

  static constexpr size_t kStepBytes = 4;
  static constexpr size_t kGroupsMax = 32768;  // Of all spaces.
  static constexpr uint32_t kAnswersMin = 64;  // Before groups are judged.
  static constexpr uint32_t kOpenedMax = 4096;
  static constexpr uint32_t kRest = 1 << 20;

  kv::KvStore& store_;
  sys::Mutex mutex_;
  std::unordered_map<hidb::SpaceId, Space> spaces_ HELIOS_GUARDED_BY(mutex_);
  size_t group_count_ HELIOS_GUARDED_BY(mutex_) = 0;
  uint64_t last_number_ HELIOS_GUARDED_BY(mutex_) = 0;
};

}  // namespace helios::storage
