#pragma once

#include <memory>

#include "hub/host.h"
#include "session/servers/prepared_sweeper.h"
#include "session/servers/session_hub.h"

namespace helios::compute {

// Serves the calls of another SQL server from `own`, the hub of `core`, and keeps what that server
// takes. The arguments outlive it.
std::unique_ptr<hub::Guest> MakeHubGuest(EngineCore& core, SessionHub& own,
                                         PreparedSweeper& sweeper, hub::ServerNumber server);

}  // namespace helios::compute
