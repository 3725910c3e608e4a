#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace helios::expr {

// pg_warehouse.convert(value, bits) gives a value of the type that its expression has, as
// Snowflake or Databricks would. These are the bits.
inline constexpr int32_t kConvertsAsDatabricks = 1;
inline constexpr int32_t kConvertsOrGivesNull = 2;

// Cuts a time behind its microseconds. Rounding would turn the last tick of a day into the next
// day.
std::string WithoutNanoseconds(std::string_view text);

// As Java's toString: 1.0, 1.0E7.
std::string JavaTextOf(double number);

}  // namespace helios::expr
