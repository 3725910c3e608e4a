#pragma once

#include <string_view>

#include "common/base/memory.h"
#include "query/exec/worker_pool.h"
#include "query/session/access/role_limits.h"
#include "query/session/access/statement_places.h"

namespace helios::compute {

// The part of the server that the sessions of a role with limits work in.
//
// Thread safety: all calls, from any thread. Lifetime: `core` outlives it.
class RoleShare {
 public:
  RoleShare(EngineCore& core, std::string_view role_name, const RoleLimits& limits);

  // The parent of the sessions' trackers.
  MemoryTracker& memory() { return memory_; }
  exec::WorkerPool& workers() { return workers_; }
  StatementPlaces& places() { return places_; }

 private:
  MemoryTracker memory_;
  exec::WorkerPool workers_;
  StatementPlaces places_;
};

}  // namespace helios::compute
