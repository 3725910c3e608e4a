// What Column::options may hold: how many different values ANALYZE is to take the column to have.
// Below zero it is a fraction of the rows; 0: as many as it counts.
#pragma once

#include <charconv>
#include <optional>
#include <string_view>

namespace helios::catalog {

inline constexpr char kDistinctOption[] = "n_distinct";
inline constexpr char kInheritedDistinctOption[] = "n_distinct_inherited";

// Nothing: it is no number.
inline std::optional<double> ParseDistinct(std::string_view text) {
  double count = 0;
  const auto [end, error] = std::from_chars(text.begin(), text.end(), count);
  if (error != std::errc() || end != text.end()) return std::nullopt;
  return count;
}

}  // namespace helios::catalog
