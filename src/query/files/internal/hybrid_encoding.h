#pragma once

#include <cstdint>
#include <span>
#include <string>

namespace helios::files {

// Appends small numbers in Parquet's mixture of runs and packed bits. Requires: 1 <= bit_width <=
// 32, and every number fits it.
//
// Thread safety: any thread.
void AppendHybrid(std::span<const uint32_t> numbers, int bit_width, std::string* out);
void AppendHybrid(std::span<const uint8_t> numbers, int bit_width, std::string* out);

// One number, so many times.
void AppendRun(uint32_t number, size_t count, int bit_width, std::string* out);

}  // namespace helios::files
