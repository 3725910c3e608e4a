// Order and text of structs, maps and arrays. jsonb sorts keys, so only the shape has the order of
// fields.
#include <algorithm>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/ascii.h"
#include "common/types/array.h"
#include "common/types/json/json.h"
#include "dialect/common/functions/kernels/conversions.h"
#include "dialect/common/functions/kernels/families.h"
#include "dialect/databricks/functions/kernels/families.h"
#include "dialect/databricks/rules/shapes.h"

namespace helios::expr {
namespace {

namespace shapes = sql::dialect::databricks;

constexpr int kNestingMax = 64;

struct Part {
  std::string_view key;  // Of an entry of a map, as JSON.
  std::string_view value;
  std::string_view shape;
};

bool HasParts(std::string_view json, std::string_view shape, int depth) {
  return (json.starts_with('{') || json.starts_with('[')) && depth < kNestingMax &&
         (shape.contains('<') || !shapes::FieldsOfShape(shape).empty());
}

std::vector<Part> PartsOf(std::string_view json, std::string_view shape) {
  CountSteps(json.size());
  std::vector<Part> parts;
  const std::vector<JsonMember> members = JsonMembers(json);
  for (const shapes::ShapeField& field : shapes::FieldsOfShape(shape)) {
    const std::string key = JsonString(field.name);
    const auto found = std::ranges::find_if(
        members, [&](const JsonMember& member) { return EqualsIgnoringCase(member.key, key); });
    parts.push_back({{}, found == members.end() ? "null" : found->value, field.shape});
  }
  if (!parts.empty()) return parts;
  const std::string_view inner =
      json.starts_with('[') ? shapes::ElementShape(shape) : shapes::ValueShape(shape);
  for (const JsonMember& member : members) parts.push_back({member.key, member.value, inner});
  return parts;
}

// NULL is below all values.
int CompareParts(const Part& left, const Part& right, int depth) {
  if (left.value == "null" || right.value == "null")
    return int{right.value == "null"} - int{left.value == "null"};
  if (!HasParts(left.value, left.shape, depth) || !HasParts(right.value, right.shape, depth))
    return CompareJsonb(left.value, right.value);
  const std::vector<Part> lefts = PartsOf(left.value, left.shape),
                          rights = PartsOf(right.value, right.shape);
  for (size_t at = 0; at < std::min(lefts.size(), rights.size()); ++at) {
    if (const int order = lefts[at].key.compare(rights[at].key); order != 0) return order;
    if (const int order = CompareParts(lefts[at], rights[at], depth + 1); order != 0) return order;
  }
  return static_cast<int>(std::ssize(lefts) - std::ssize(rights));
}

int32_t CompareNested(std::string_view left, std::string_view left_shape, std::string_view right,
                      std::string_view right_shape) {
  return CompareParts({{}, left, left_shape}, {{}, right, right_shape}, 0);
}

std::optional<std::string> SortNested(std::string_view json, std::string_view shape,
                                      bool is_ascending, bool nulls_first) {
  if (JsonTypeOf(json) != JsonType::kArray) return std::nullopt;
  std::vector<Part> parts = PartsOf(json, shape);
  std::ranges::stable_sort(parts, [&](const Part& left, const Part& right) {
    const bool has_null = left.value == "null" || right.value == "null";
    const int order = CompareParts(left, right, 0);
    return (has_null ? nulls_first : is_ascending) ? order < 0 : order > 0;
  });
  std::vector<std::string> sorted(parts.size());
  std::ranges::transform(parts, sorted.begin(), &Part::value);
  return JsonbFromElements(sorted);
}

Result<std::string> TextOfPart(const Part& part, int depth) {
  if (!HasParts(part.value, part.shape, depth)) {
    HELIOS_TRY(std::optional<std::string> text, JsonToText(CompactJson(part.value)));
    if (!text.has_value()) return std::string("null");
    if (EqualsIgnoringCase(part.shape, "double"))
      return JavaTextOf(std::strtod(text->c_str(), nullptr));
    const size_t time = text->find('T');
    if (AsciiLower(part.shape).starts_with("timestamp") && time != std::string::npos)
      return text->replace(time, 1, " ").substr(0, text->find_first_of("+-", time));
    return *std::move(text);
  }
  std::string text(1, part.value.front());
  std::string_view separator;
  for (const Part& inner : PartsOf(part.value, part.shape)) {
    text += std::exchange(separator, ", ");
    if (!inner.key.empty()) {
      HELIOS_TRY(const std::string key, JsonUnescape(inner.key));
      text += key + " -> ";
    }
    HELIOS_TRY(const std::string value, TextOfPart(inner, depth + 1));
    text += value;
  }
  return text + part.value.back();
}

Result<std::string> TextOfNested(std::string_view json, std::string_view shape) {
  return TextOfPart({{}, json, shape}, 0);
}

}  // namespace

std::span<const KernelEntry> DatabricksNestedKernels() {
  static constexpr KernelEntry kKernels[] = {
      {"spark_compare", Map<CompareNested>},
      {"spark_sort", Map<SortNested>},
      {"spark_text", Map<TextOfNested>},
  };
  return kKernels;
}

}  // namespace helios::expr
