#pragma once

#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "query/exec/internal/write/index_encoder.h"
#include "query/exec/internal/write/row_locker.h"

namespace helios::exec {

// The unique keys that new rows bring: those of their table, and those of its unique indexes. They
// are locked first, and looked for then. So two transactions never both believe that a key is free.
// Storage does all of that in one call.
//
// Thread safety: none. Lifetime: shorter than that of all that it gets.
class NewKeys {
 public:
  NewKeys(QueryState& query, const plan::WriteTarget& target, const Chunk& rows)
      : query_(query), target_(target), rows_(rows) {}

  // Before the entries.
  void AddRowKeys(std::span<const std::string> keys);
  // Those of an index, if it is unique. Deferrable constraints are noted for later, and their keys
  // only locked.
  Status AddEntries(const IndexEncoder& index, const IndexEncoder::Entries& entries);
  // 23505 for the first key, in the order of the calls above, that is taken or comes twice.
  Status Claim(RowLocker& locker);

 private:
  // Of one index.
  struct Part {
    const IndexEncoder* index;
    const IndexEncoder::Entries* entries;
    std::vector<std::string> keys = {};
    std::vector<size_t> rows = {};  // By key.
  };

  // Also notes whether a key comes twice: then nobody needs those behind.
  void NoteRepeated(std::span<const std::string> keys);
  // The key belongs to the claim with this number.
  Status Violation(size_t claim, size_t key) const;

  QueryState& query_;
  const plan::WriteTarget& target_;
  const Chunk& rows_;
  std::span<const std::string> row_keys_;
  std::vector<Part> parts_;
  std::optional<size_t> repeated_;  // Of the last keys, the first that came before.
};

// Keys of several spaces that are locked in one call, in the order in which they come.
//
// Thread safety: none.
class KeyLocks {
 public:
  void Add(hidb::SpaceId space, std::vector<std::string> keys) {
    if (!keys.empty()) parts_.emplace_back(space, std::move(keys));
  }
  // As RowLocker::LockNew.
  Status Take(RowLocker& locker) const;

 private:
  std::vector<std::pair<hidb::SpaceId, std::vector<std::string>>> parts_;
};

}  // namespace helios::exec
