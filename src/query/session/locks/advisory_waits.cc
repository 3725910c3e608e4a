#include "query/session/locks/advisory_waits.h"

#include <set>

#include "query/session/compute_nodes/session_coordinator.h"
#include "query/session/engine_core.h"

namespace helios::compute {

WaitGraph ReadWaits(EngineCore& core) {
  WaitGraph waits = core.coordinator->Waits();
  for (const hidb::LockState& wait : core.storage.Locks(hidb::LockScope::kWaits)) {
    std::vector<int32_t>& blockers = waits[static_cast<int32_t>(wait.who.owner)];
    for (const hidb::LockParty& blocker : wait.blockers) {
      blockers.push_back(static_cast<int32_t>(blocker.owner));
    }
  }
  return waits;
}

bool IsInCircle(const WaitGraph& waits, int32_t process_id) {
  std::set<int32_t> seen;
  std::vector<int32_t> open = {process_id};
  while (!open.empty()) {
    const auto found = waits.find(open.back());
    open.pop_back();
    if (found == waits.end()) continue;
    for (const int32_t blocker : found->second) {
      if (blocker == process_id) return true;
      if (seen.insert(blocker).second) open.push_back(blocker);
    }
  }
  return false;
}

}  // namespace helios::compute
