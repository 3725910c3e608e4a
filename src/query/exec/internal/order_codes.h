#pragma once

#include "common/types/vector.h"

namespace helios::exec {

// Writes for each row a code that never falls as the value rises; any code for NULL. Dates are
// coded as timestamps, and numerics may be scaled. False: the type has no codes.
bool FindOrderCodes(const Vector& values, size_t row_count, uint64_t* codes);

}  // namespace helios::exec
