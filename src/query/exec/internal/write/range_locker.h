#pragma once

#include <span>
#include <string>
#include <vector>

#include "query/exec/internal/operator.h"
#include "storage_api/locks.h"

namespace helios::exec {

// Gathers ranges of a table and of its indexes, and locks them in one call
// (docs/adr/0104-range-locks.md).
//
// Thread safety: none.
class RangeLocker {
 public:
  void Add(hidb::SpaceId space, hidb::KeyRange range) {
    ranges_.push_back({space, std::move(range)});
  }
  // All that begins with the key.
  void AddKey(hidb::SpaceId space, const std::string& key);
  void AddKeys(hidb::SpaceId space, std::span<const std::string> keys) {
    for (const std::string& key : keys) AddKey(space, key);
  }
  // False: with kSkipLocked, somebody has one of them. Errors: those of
  // hidb::StorageService::LockRows.
  Result<bool> Take(QueryState& query, const std::string& relation,
                    hidb::RowLockMode mode = hidb::RowLockMode::kUpdate,
                    hidb::LockWait wait = hidb::LockWait::kWait);

 private:
  std::vector<hidb::KeySearch> ranges_;
};

}  // namespace helios::exec
