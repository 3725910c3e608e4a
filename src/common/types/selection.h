// Loops that make selections: the rows of a chunk that are left, ascending.
#pragma once

#include <cstddef>
#include <cstdint>

#include "common/types/vector.h"

namespace helios {

// Writes the rows whose mark is not 0 to `out`, and returns how many they are. `out` has room for
// `row_count` rows.
size_t SelectMarked(const uint8_t* marks, size_t row_count, SelectionIndex* out);

// Keeps those of rows[0..count) in which the vector is not NULL, and returns how many they are.
size_t DropNulls(const Vector& vector, SelectionIndex* rows, size_t count);

// Row i of the result is outer[inner[i]].
Selection Compose(const Selection& outer, const Selection& inner);

// What is left of `rows` without those at the ascending places `taken`.
Selection Without(const Selection& rows, const Selection& taken);

}  // namespace helios
