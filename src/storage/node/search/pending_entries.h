#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "storage/node/search/stored_entries.h"
#include "storage/node/search/visibility.h"

namespace helios::storage::search {

// An entry that a search compares by itself.
struct LooseEntry {
  std::string key;
  std::string value;
};

// The versions of entries that are in no search segment yet, with the later versions that hide
// them. Values are read from the store when a search needs them.
//
// Thread safety: none.
class PendingEntries {
 public:
  // In any order, also repeatedly. With no bytes, the version only hides older ones.
  void Add(const EntryVersion& entry, size_t value_bytes);
  void Undo(Timestamp version);

  // Ascending.
  std::vector<EntryVersion> List() const;
  // Tells a new segment what has become of an entry that it has under this ordinal. `is_final`: the
  // version is committed under its own timestamp.
  void Describe(const EntryVersion& entry, uint32_t ordinal,
                const std::function<bool(Timestamp)>& is_final, Visibility* visibility) const;
  void Remove(const EntryVersion& entry);

  // Searches share the entries with this object.
  Result<std::vector<std::shared_ptr<const LooseEntry>>> SeenFrom(const ReadPoint& read_point,
                                                                  kv::KvStore& store,
                                                                  hidb::SpaceId space);

  Timestamp oldest() const;  // kTimestampMax: there is none.
  size_t count() const { return count_; }
  size_t value_bytes() const { return value_bytes_; }

 private:
  struct Version {
    Timestamp timestamp = 0;
    size_t value_bytes = 0;
    std::shared_ptr<const LooseEntry> loaded = nullptr;
  };
  // Oldest first. The first one has a value.
  using Rows = std::map<std::string, std::vector<Version>>;

  void DropValue(Version& version);
  void Trim(Rows::iterator row);

  Rows rows_;
  size_t count_ = 0;
  size_t value_bytes_ = 0;
};

}  // namespace helios::storage::search
