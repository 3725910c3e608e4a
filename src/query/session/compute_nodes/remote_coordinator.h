#pragma once

#include <memory>

#include "query/session/compute_nodes/session_coordinator.h"

namespace helios::compute {

// The coordinator of another server, at EngineOptions::coordinator.addresses. When it is lost, all
// sessions of `core` are told to end.
std::unique_ptr<SessionCoordinator> MakeRemoteCoordinator(EngineCore& core);

}  // namespace helios::compute
