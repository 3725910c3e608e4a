#pragma once

#include <optional>

#include "query/session/session.h"
#include "query/session/settings/settings.h"

namespace helios::compute {

// How long a client may stay idle before its connection ends: idle_session_timeout, or
// idle_in_transaction_session_timeout between BEGIN and COMMIT. The time that logging in may take
// is the listener's (protocol/common/listener.h).
std::optional<Session::IdleLimit> IdleLimitOf(const Settings& settings, bool is_in_transaction);

}  // namespace helios::compute
