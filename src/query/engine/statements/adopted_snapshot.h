#pragma once

#include <memory>

#include "query/session/session_state.h"

namespace helios::compute {

// The session's transaction reads from now on what the snapshot shows. Requires: REPEATABLE READ or
// above, and no query yet.
void AdoptSnapshot(SessionState& state, std::shared_ptr<hidb::SnapshotLease> lease);

}  // namespace helios::compute
