#pragma once

#include <string_view>

#include "common/base/status.h"

namespace helios::compute {

class SessionCatalog;

// At version 15 the dump tools do not ask for what later versions added. 0A000 if the session is
// one of theirs, so that no restore lacks `what` unnoticed.
Status RefuseInOldDump(SessionCatalog& catalog, std::string_view what);

}  // namespace helios::compute
