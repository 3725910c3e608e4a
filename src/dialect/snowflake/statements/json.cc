#include "dialect/snowflake/statements/json.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/types/json/json.h"
#include "common/types/text.h"

namespace helios::protocol::snowflake {
namespace {

// Deeper values stay as they are stored: blanks and work grow with the square of the depth.
constexpr int kShownDepthMax = 32;

void AppendVariantAt(std::string_view json, int indent, int depth, std::string* out) {
  const JsonType type = JsonTypeOf(json);
  const bool is_object = type == JsonType::kObject;
  if ((!is_object && type != JsonType::kArray) || depth == kShownDepthMax) {
    out->append(json);
    return;
  }
  std::vector<JsonMember> members = JsonMembers(json);
  if (is_object) {
    std::ranges::stable_sort(members, {}, [](const JsonMember& member) {
      return member.key.substr(0, member.key.size() - 1);
    });
  }
  const auto begin_line = [&](int level) {
    if (indent > 0) out->append("\n").append(static_cast<size_t>(level) * indent, ' ');
  };
  out->push_back(is_object ? '{' : '[');
  for (const JsonMember& member : members) {
    if (&member != &members.front()) out->push_back(',');
    begin_line(depth + 1);
    if (is_object) out->append(member.key).append(indent > 0 ? ": " : ":");
    AppendVariantAt(member.value, indent, depth + 1, out);
  }
  if (!members.empty()) begin_line(depth);
  out->push_back(is_object ? '}' : ']');
}

}  // namespace

void AppendVariant(std::string_view json, int indent, std::string* out) {
  AppendVariantAt(json, indent, 0, out);
}

}  // namespace helios::protocol::snowflake
