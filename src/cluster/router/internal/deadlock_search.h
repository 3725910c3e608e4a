#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "common/base/ids.h"
#include "storage_api/locks.h"

namespace helios::router {

// Who waits for whom, over all groups.
class WaitGraph {
 public:
  void Add(const std::vector<hidb::LockState>& waits);
  // Leaves only waits that `other` has too.
  void Intersect(const WaitGraph& other);
  // The youngest transaction of a cycle; none if there is no cycle.
  std::optional<TxnId> FindVictim() const;

 private:
  std::map<uint64_t, std::set<uint64_t>> blockers_;  // By the transaction that waits.
};

}  // namespace helios::router
