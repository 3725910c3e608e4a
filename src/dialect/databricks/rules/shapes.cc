#include "dialect/databricks/rules/shapes.h"

#include <algorithm>
#include <vector>

#include "common/base/ascii.h"
#include "common/types/numeric/numeric.h"

namespace helios::sql::dialect::databricks {

namespace {

using NamedType = std::pair<std::string_view, Oid>;
// The first name of a type is the one that is shown.
constexpr NamedType kPlainShapes[] = {
    {"string", type_oid::kText},
    {"string", type_oid::kVarchar},
    {"varchar", type_oid::kText},
    {"char", type_oid::kText},
    {"int", type_oid::kInt4},
    {"integer", type_oid::kInt4},
    {"bigint", type_oid::kInt8},
    {"long", type_oid::kInt8},
    {"smallint", type_oid::kInt2},
    {"short", type_oid::kInt2},
    {"tinyint", type_oid::kInt2},
    {"byte", type_oid::kInt2},
    {"double", type_oid::kFloat8},
    {"float", type_oid::kFloat4},
    {"real", type_oid::kFloat4},
    {"boolean", type_oid::kBool},
    {"date", type_oid::kDate},
    {"timestamp", type_oid::kTimestamptz},
    {"timestamp_ntz", type_oid::kTimestamp},
    {"decimal", type_oid::kNumeric},
    {"numeric", type_oid::kNumeric},
    {"interval", type_oid::kInterval},
};

std::string_view WithoutBlanks(std::string_view text) {
  constexpr std::string_view kBlanks = " \t\r\n";
  text.remove_prefix(std::min(text.size(), text.find_first_not_of(kBlanks)));
  return text.substr(0, text.find_last_not_of(kBlanks) + 1);
}

// The pieces between those commas that no bracket holds.
std::vector<std::string_view> ShapesOfList(std::string_view list) {
  std::vector<std::string_view> parts;
  int depth = 0;
  size_t begin = 0;
  bool is_quoted = false;
  for (size_t i = 0; i <= list.size(); ++i) {
    const char c = i < list.size() ? list[i] : ',';
    if (c == '`') is_quoted = !is_quoted;
    if (is_quoted) continue;
    depth += c == '<' || c == '(' ? 1 : c == '>' || c == ')' ? -1 : 0;
    if (c != ',' || depth != 0) continue;
    parts.push_back(WithoutBlanks(list.substr(begin, i - begin)));
    begin = i + 1;
  }
  return parts;
}

// Of kind<a, b>; empty: the shape is of another kind.
std::vector<std::string_view> PartsOfShape(std::string_view shape, std::string_view kind) {
  const size_t open = shape.find('<'), close = shape.rfind('>');
  if (close == std::string_view::npos || open > close ||
      !EqualsIgnoringCase(WithoutBlanks(shape.substr(0, open)), kind)) {
    return {};
  }
  return ShapesOfList(shape.substr(open + 1, close - open - 1));
}

// kInvalidOid: it is no plain shape.
Oid PlainTypeOf(std::string_view shape) {
  const std::string name = AsciiLower(shape.substr(0, shape.find_first_of("( ")));
  const auto* const known = std::ranges::find(kPlainShapes, name, &NamedType::first);
  return known == std::end(kPlainShapes) ? kInvalidOid : known->second;
}

}  // namespace

std::string_view ElementShape(std::string_view shape) {
  const std::vector<std::string_view> parts = PartsOfShape(shape, "array");
  return parts.size() == 1 ? parts[0] : "";
}

std::string_view KeyShape(std::string_view shape) {
  const std::vector<std::string_view> parts = PartsOfShape(shape, "map");
  return parts.size() == 2 ? parts[0] : "";
}

std::string_view ValueShape(std::string_view shape) {
  const std::vector<std::string_view> parts = PartsOfShape(shape, "map");
  return parts.size() == 2 ? parts[1] : "";
}

std::vector<ShapeField> FieldsOfShape(std::string_view shape) {
  std::vector<std::string_view> fields = PartsOfShape(shape, "struct");
  const bool is_list = shape.find_first_of(" :") < shape.find('<');
  if (fields.empty() && is_list) fields = ShapesOfList(shape);
  std::vector<ShapeField> found;
  for (const std::string_view field : fields) {
    const bool is_quoted = field.starts_with('`');
    const size_t end = is_quoted ? field.find('`', 1) : field.find_first_of(" :");
    if (end == std::string_view::npos) continue;
    found.push_back({is_quoted ? field.substr(1, end - 1) : field.substr(0, end),
                     field.substr(std::min(field.size(), field.find_first_not_of(" :", end + 1)))});
  }
  return found;
}

std::optional<std::string_view> FieldShape(std::string_view shape, std::string_view name) {
  const std::vector<ShapeField> fields = FieldsOfShape(shape);
  if (fields.empty()) return "";
  for (const ShapeField& field : fields) {
    if (EqualsIgnoringCase(field.name, name)) return field.shape;
  }
  return std::nullopt;
}

SqlType TypeOfShape(const binder::TypeRules& types, std::string_view shape) {
  const bool has_parts = shape.find('<') != std::string_view::npos;
  const Oid plain = PlainTypeOf(has_parts ? ElementShape(shape) : shape);
  const bool is_list =
      !has_parts && shape.find(' ') < shape.find('(') && shape.find(',') != std::string_view::npos;
  if (plain == kInvalidOid || is_list) return {type_oid::kJsonb};
  return {has_parts ? types.ArrayOf(plain) : plain};
}

std::string ShapeOfType(const binder::TypeRules& types, SqlType type) {
  type = types.BaseType(type);
  if (types.IsArray(type.oid)) {
    return fmt::format("array<{}>", ShapeOfType(types, {types.Element(type.oid), type.typmod}));
  }
  if (type.oid == type_oid::kNumeric && type.typmod >= 0) {
    return fmt::format("decimal({},{})", NumericTypmodPrecision(type.typmod),
                       NumericTypmodScale(type.typmod));
  }
  const auto* const known = std::ranges::find(kPlainShapes, type.oid, &NamedType::second);
  if (known != std::end(kPlainShapes)) return std::string(known->first);
  return type.oid == type_oid::kUnknown ? "string"
         : type.oid == type_oid::kBytea ? "binary"
                                        : "variant";
}

}  // namespace helios::sql::dialect::databricks
