// MySQL's paths into JSON documents: $.a."b c"[0], $[last - 1], $[1 to 3], $.*, $[*], $**.a.
#pragma once

#include <algorithm>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"

namespace helios::expr::internal {

// A place in an array, which may lie outside it.
struct JsonCell {
  int64_t In(size_t count) const {
    return is_from_end ? static_cast<int64_t>(count) - 1 - distance : distance;
  }

  int64_t distance = 0;
  bool is_from_end = false;
};

struct JsonLeg {
  enum class Kind : uint8_t { kMember, kCell, kAnyMember, kAnyCell, kRange, kAnyDepth };

  Kind kind = Kind::kMember;
  std::string key;
  JsonCell first, last;  // The same, unless it is a range.
};

inline bool MayFindSeveral(std::span<const JsonLeg> path) {
  return std::ranges::any_of(path, [](const JsonLeg& leg) {
    return leg.kind != JsonLeg::Kind::kMember && leg.kind != JsonLeg::Kind::kCell;
  });
}

// 22032 with MySQL's words for a text that is no path.
Result<std::vector<JsonLeg>> ReadMySqlJsonPath(std::string_view text);

// The values at the path, as parts of `document`, in its order. A value that is no array counts as
// an array that holds it. Requires: canonical jsonb.
std::vector<std::string_view> FindInJson(std::string_view document, std::span<const JsonLeg> path);

// The step to a member, as a path writes it: `.a`, `."b c"`.
std::string JsonLegText(std::string_view key);

}  // namespace helios::expr::internal
