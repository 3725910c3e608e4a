#pragma once

#include <string>

#include "common/types/text_format.h"
#include "common/types/vector.h"

namespace helios::exec {

// A value as the detail of an error shows it: "null", or its text, cut when it is long.
std::string ShownValue(const Vector& column, size_t row, const TextFormat& format);

}  // namespace helios::exec
