#pragma once

#include "common/base/ids.h"

namespace helios::expr {

// Whether the function or aggregate came with PostgreSQL 16 or later. Users of earlier releases may
// have one of their own by its name.
bool IsNewerFunction(Oid function);

}  // namespace helios::expr
