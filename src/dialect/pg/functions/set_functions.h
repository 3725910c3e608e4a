#pragma once

#include "query/engine/system_library.h"

namespace helios::compute {

// The function of this OID; null: it is a user's.
SetFunction FindSetFunction(Oid oid);

}  // namespace helios::compute
