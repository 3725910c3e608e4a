#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "common/types/vector.h"

namespace helios {

// Sets an element of an encoded array (common/types/array.h) where it lies, or adds one behind the
// last of a one-dimensional array. Row `row` of `value` has the element's physical type. Takes a
// time that does not grow with the array, or no more than moving its bytes.
//
// False: the array has to be built anew, and has not changed.
bool EditArrayElement(std::span<const int32_t> subscripts, const Vector& value, size_t row,
                      std::string* array);

}  // namespace helios
