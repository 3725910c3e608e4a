#pragma once

#include <cstddef>

#include "common/base/status.h"
#include "common/types/text_format.h"
#include "common/types/vector.h"

namespace helios::files {

// Files of one table may differ in how they store a column: pandas makes numbers with a gap floats,
// and integers without one.

// Whether values of one type may be read as the other, as long as each stays the same.
bool CanBecome(SqlType from, SqlType to);

// Requires: CanBecome. 22003 with the value in the message for one that would change.
Result<Vector> CastExactly(const Vector& values, size_t count, SqlType to,
                           const TextFormat& format);

}  // namespace helios::files
