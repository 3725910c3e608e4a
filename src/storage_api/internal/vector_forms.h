#pragma once

#include <cstdint>

#include "common/types/vector.h"

namespace helios::hidb {

// For tests: shows the same rows by other forms of vectors, as `seed` chooses. What reads rows must
// take flat vectors, selections, dictionaries, constants and, where it asked for them, scaled
// numerics, from any scan and in any mixture.
void VaryForms(uint64_t seed, bool takes_scaled, Chunk* rows);

}  // namespace helios::hidb
