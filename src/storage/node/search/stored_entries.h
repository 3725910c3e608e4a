#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "storage/kv/kv_store.h"
#include "storage/node/internal/staged_registry.h"
#include "storage/node/search/search_segment.h"

namespace helios::storage::search {

// The versions of an index's entries in the store, as they were when the object was made.
//
// Thread safety: none.
class StoredEntries {
 public:
  // Leaves out what `staged` (may be null) knows to be rolled back.
  StoredEntries(kv::KvStore& store, hidb::SpaceId space, std::shared_ptr<const StagedStates> staged,
                Timestamp newer_than = 0);

  // Nothing: the version is collected or undone. Empty: it is a deletion. Valid until the next
  // call.
  Result<std::optional<std::string_view>> Find(const EntryVersion& entry);

  struct Version {
    Timestamp timestamp = 0;
    std::string value;  // Empty: a deletion.
  };
  using Visit =
      std::function<Status(const std::string& key, std::span<const Version> oldest_first)>;
  // For each key, the versions that a snapshot at or above the watermark may see.
  Status ForEachKey(Timestamp watermark, const Visit& visit);

 private:
  bool IsUndone(Timestamp version) const;
  Result<std::string_view> CurrentValue() const;

  const std::string prefix_;
  const std::shared_ptr<const StagedStates> staged_;
  const Timestamp newer_than_;
  const std::unique_ptr<kv::Iterator> iterator_;
};

}  // namespace helios::storage::search
