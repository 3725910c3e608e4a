#pragma once

#include <atomic>

#include "server/member_host.h"

namespace helios::server {

// The life of a server with the role compute. It opens an engine once group 0 answers. When its
// lease there ends, it ends all sessions and begins anew.
//
// Returns when `is_stopping` is set, and leaves the engine to those who stop the sessions.
void RunComputeRole(MemberHost& host, const std::atomic<bool>& is_stopping);

}  // namespace helios::server
