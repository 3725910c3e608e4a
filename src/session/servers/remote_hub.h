#pragma once

#include <memory>

#include "session/servers/session_hub.h"

namespace helios::compute {

// The hub of another server, at EngineOptions::hub.addresses. When it is lost, all sessions of
// `core` are told to end.
std::unique_ptr<SessionHub> MakeRemoteHub(EngineCore& core);

}  // namespace helios::compute
