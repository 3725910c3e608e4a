#include "protocol/databricks/internal/spark_type.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "common/base/ascii.h"

namespace helios::protocol::databricks {
namespace {

using gateway::WireType;

constexpr TypeNames kScalars[] = {
    {WireType::kText, "STRING", "STRING", 7, 12, type_oid::kText},
    {WireType::kBool, "BOOLEAN", "BOOLEAN", 0, 16, type_oid::kBool},
    {WireType::kInt16, "SMALLINT", "SHORT", 2, 5, type_oid::kInt2},
    {WireType::kInt32, "INT", "INT", 3, 4, type_oid::kInt4},
    {WireType::kInt64, "BIGINT", "LONG", 4, -5, type_oid::kInt8},
    {WireType::kFloat32, "FLOAT", "FLOAT", 5, 6, type_oid::kFloat4},
    {WireType::kFloat64, "DOUBLE", "DOUBLE", 6, 8, type_oid::kFloat8},
    {WireType::kDecimal, "DECIMAL", "DECIMAL", 15, 3, type_oid::kNumeric},
    {WireType::kDate, "DATE", "DATE", 17, 91, type_oid::kDate},
    {WireType::kTimestampTz, "TIMESTAMP", "TIMESTAMP", 8, 93, type_oid::kTimestamptz},
    {WireType::kTimestamp, "TIMESTAMP_NTZ", "TIMESTAMP", 8, 93, type_oid::kTimestamp},
    {WireType::kBinary, "BINARY", "BINARY", 9, -2, type_oid::kBytea},
    {WireType::kJson, "VARIANT", "STRING", 7, 1111, type_oid::kJsonb},
};
// In the order of SparkType::Shape, behind kScalar.
constexpr TypeNames kComposites[] = {
    {WireType::kJson, "ARRAY", "ARRAY", 10, 2003, type_oid::kJsonb},
    {WireType::kJson, "MAP", "MAP", 11, 2000, type_oid::kJsonb},
    {WireType::kJson, "STRUCT", "STRUCT", 12, 2002, type_oid::kJsonb},
};
constexpr std::pair<std::string_view, std::string_view> kTypeSynonyms[] = {
    {"TINYINT", "SMALLINT"}, {"BYTE", "SMALLINT"},   {"SHORT", "SMALLINT"},
    {"INTEGER", "INT"},      {"LONG", "BIGINT"},     {"REAL", "FLOAT"},
    {"DEC", "DECIMAL"},      {"NUMERIC", "DECIMAL"}, {"TIMESTAMP_LTZ", "TIMESTAMP"}};

constexpr int kTypeDepthMax = 32;

class TypeReader {
 public:
  explicit TypeReader(std::string_view text) : rest_(text) {}

  SparkType Read(int depth) {
    std::string name = AsciiUpper(Word());
    const auto* synonym = std::ranges::find(kTypeSynonyms, name, [](auto& s) { return s.first; });
    if (synonym != std::end(kTypeSynonyms)) name = synonym->second;
    SparkType type;
    const auto* scalar = std::ranges::find(kScalars, name, &TypeNames::sql);
    if (scalar != std::end(kScalars)) type.scalar = scalar->wire;
    if (type.scalar == WireType::kDecimal) type.precision = 10;
    if (Take('(')) {
      type.precision = std::clamp(Digits(), 1, gateway::kDecimalDigitsMax);
      if (Take(',')) type.scale = std::clamp(Digits(), 0, type.precision);
      Take(')');
    }
    const auto* composite = std::ranges::find(kComposites, name, &TypeNames::sql);
    if (composite == std::end(kComposites)) return type;
    type.shape = static_cast<SparkType::Shape>(composite - kComposites + 1);
    if (depth < kTypeDepthMax && Take('<')) ReadParts(depth, &type);
    const size_t count = type.parts.size();
    const bool is_whole = type.shape == SparkType::Shape::kStruct
                              ? count > 0
                              : count == (type.shape == SparkType::Shape::kMap ? 2 : 1);
    return is_whole ? type : SparkType{.scalar = WireType::kJson};
  }

 private:
  void ReadParts(int depth, SparkType* type) {
    do {
      std::string field_name;
      if (type->shape == SparkType::Shape::kStruct) field_name = Word();
      Take(':');
      type->parts.push_back(Read(depth + 1));
      type->parts.back().field_name = std::move(field_name);
      // NOT NULL, a comment, or the units of an interval.
      rest_.remove_prefix(std::min(rest_.find_first_of(",>"), rest_.size()));
    } while (Take(','));
    Take('>');
  }

  bool Take(char sign) {
    while (rest_.starts_with(' ')) rest_.remove_prefix(1);
    if (!rest_.starts_with(sign)) return false;
    rest_.remove_prefix(1);
    return true;
  }

  std::string_view Word() {
    const bool is_quoted = Take('`');
    const std::string_view word = rest_.substr(0, rest_.find_first_of(is_quoted ? "`" : " :,<>()"));
    rest_.remove_prefix(word.size());
    if (is_quoted) Take('`');
    return word;
  }

  int32_t Digits() {
    const std::string_view word = Word();
    int32_t number = 0;
    std::from_chars(word.data(), word.data() + word.size(), number);
    return number;
  }

  std::string_view rest_;
};

SparkType ScalarOf(const gateway::Column& column) {
  return {.scalar = column.type == WireType::kTime ? WireType::kText : column.type,
          .precision = column.precision,
          .scale = column.scale};
}

}  // namespace

SparkType ReadSparkType(std::string_view text) { return TypeReader(text).Read(0); }

SparkType SparkTypeOf(const gateway::Column& column) {
  if (column.type != WireType::kJson) return ScalarOf(column);
  SparkType declared = ReadSparkType(column.declared_type);
  if (declared.shape != SparkType::Shape::kScalar) return declared;
  const SqlType type = column.field.type;
  const TypeInfo* info = FindType(type.oid);
  SqlType element = {info == nullptr ? kInvalidOid : info->element, type.typmod};
  if (type.oid == type_oid::kVector || type.oid == type_oid::kHalfvec)
    element = {type_oid::kFloat4};
  if (!element.valid()) return ScalarOf(column);
  SparkType part = ScalarOf(gateway::ColumnOf({.type = element}));
  // Without a typmod the elements may have any scale. This is what Spark takes then.
  if (part.scalar == WireType::kDecimal && element.typmod < 0) part.scale = 18;
  return {.shape = SparkType::Shape::kArray, .parts = {std::move(part)}};
}

std::span<const TypeNames> ScalarTypeNames() { return kScalars; }

const TypeNames& NamesOf(const SparkType& type) {
  if (type.shape != SparkType::Shape::kScalar) return kComposites[static_cast<int>(type.shape) - 1];
  return *std::ranges::find(kScalars, type.scalar, &TypeNames::wire);
}

std::string FormatSparkType(const SparkType& type) {
  std::string text(NamesOf(type).sql);
  if (text == "DECIMAL") return fmt::format("DECIMAL({},{})", type.precision, type.scale);
  for (const SparkType& part : type.parts) {
    text += &part == &type.parts.front() ? "<" : ", ";
    if (type.shape == SparkType::Shape::kStruct) text += part.field_name + ": ";
    text += FormatSparkType(part);
  }
  return type.parts.empty() ? text : text + ">";
}

}  // namespace helios::protocol::databricks
