#pragma once

#include <memory>

#include "cluster/sessions/host.h"
#include "query/session/compute_nodes/prepared_sweeper.h"
#include "query/session/compute_nodes/session_coordinator.h"

namespace helios::compute {

// Serves the calls of another compute node from `own`, the coordinator of `core`, and keeps what
// that server takes. The arguments outlive it.
std::unique_ptr<sessions::Handler> MakeNodeHandler(EngineCore& core, SessionCoordinator& own,
                                                   PreparedSweeper& sweeper,
                                                   sessions::ServerNumber server);

}  // namespace helios::compute
