#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "storage/column/internal/byte_section.h"

namespace helios::column {

// Appends the values as IntegerStream reads them, in the form that suits the writer's mode best.
void EncodeIntegers(std::span<const int64_t> values, SectionWriter* sections, std::string* out);

}  // namespace helios::column
