#pragma once

#include <cstdint>

namespace helios::expr {

// pg_warehouse.convert(value, bits) gives a value of the type that its expression has, as
// Snowflake or Databricks would. These are the bits.
inline constexpr int32_t kConvertsAsDatabricks = 1;
inline constexpr int32_t kConvertsOrGivesNull = 2;

}  // namespace helios::expr
