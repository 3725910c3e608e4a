// The type cube of the extension of that name. At rest a value has its wire form
// (docs/formats/rows.md).
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/types/type.h"

namespace helios {

namespace type_oid {
inline constexpr Oid kCube = 11020;
}  // namespace type_oid

inline constexpr size_t kCubeDimensionsMax = 100;

// A box, as two opposite corners. It is 0 in the dimensions that it lacks.
struct Cube {
  // The coordinates of both corners in one dimension, in any order.
  struct Side {
    double first = 0;
    double second = 0;

    double low() const { return first < second ? first : second; }
    double high() const { return first > second ? first : second; }
  };
  std::vector<Side> sides;

  size_t size() const { return sides.size(); }
  Side side(size_t index) const { return index < size() ? sides[index] : Side(); }
  bool IsPoint() const;
};

// Requires: at most kCubeDimensionsMax sides.
std::string EncodeCube(const Cube& cube);
// Requires: bytes from EncodeCube.
Cube DecodeCube(std::string_view value);

// 22P02 for a malformed text, 22P03 for malformed bytes.
Result<std::string> ParseCube(std::string_view text);
Result<std::string> ParseCubeBinary(std::string_view bytes);
void FormatCube(std::string_view value, int32_t extra_float_digits, std::string* out);

// Bytes in the order of the values: by lower corner, upper corner, and number of dimensions.
std::string MakeCubeKey(std::string_view value);
// A value with this key. Nothing: it is no key.
std::optional<std::string> CubeOfKey(std::string_view key);

}  // namespace helios
