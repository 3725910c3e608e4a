// MySQL's types in catalog::Column::declared_type.
#pragma once

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>
#include <string_view>

namespace helios::sql::mysql {

inline constexpr std::array<std::string_view, 9> kSpatialTypes = {
    "geometry",        "point",        "linestring",     "polygon",           "multipoint",
    "multilinestring", "multipolygon", "geomcollection", "geometrycollection"};

inline bool IsSpatial(std::string_view declared) {
  return std::ranges::count(kSpatialTypes, declared) != 0;
}

// 4 for "int(4) unsigned zerofill". 0: it is no such type.
inline uint8_t ZeroFillOf(std::string_view declared) {
  uint8_t digits = 0;
  if (declared.ends_with(" zerofill"))
    std::from_chars(declared.data() + (declared.find('(') + 1), declared.data() + declared.size(),
                    digits);
  return digits;
}

}  // namespace helios::sql::mysql
