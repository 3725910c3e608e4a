#include "dialect/snowflake/parser/types.h"

#include <algorithm>

#include "common/base/ascii.h"
#include "dialect/common/parser/expressions.h"

namespace helios::sql::dialect::snowflake {

namespace {

// What may follow the name in parentheses.
enum class TypeSize : uint8_t { kNone, kDigits, kLength, kOneByDefault, kFraction, kIgnored };

struct NamedType {
  std::string_view name, stored;
  TypeSize size = TypeSize::kNone;
  std::string_view declared = {};
};

constexpr NamedType kNamedTypes[] = {
    {"number", "numeric", TypeSize::kDigits},
    {"numeric", "numeric", TypeSize::kDigits},
    {"decimal", "numeric", TypeSize::kDigits},
    {"dec", "numeric", TypeSize::kDigits},
    {"int", "int8"},
    {"integer", "int8"},
    {"bigint", "int8"},
    {"smallint", "int8"},
    {"tinyint", "int8"},
    {"byteint", "int8"},
    {"float", "float8", TypeSize::kIgnored},
    {"float4", "float8"},
    {"float8", "float8"},
    {"double", "float8"},
    {"real", "float8"},
    {"varchar", "text", TypeSize::kLength},
    {"varchar2", "text", TypeSize::kLength},
    {"nvarchar", "text", TypeSize::kLength},
    {"nvarchar2", "text", TypeSize::kLength},
    {"string", "text", TypeSize::kLength},
    {"text", "text", TypeSize::kLength},
    {"char", "text", TypeSize::kOneByDefault},
    {"character", "text", TypeSize::kOneByDefault},
    {"nchar", "text", TypeSize::kOneByDefault},
    {"binary", "bytea", TypeSize::kIgnored},
    {"varbinary", "bytea", TypeSize::kIgnored},
    {"boolean", "bool"},
    {"date", "date"},
    {"time", "time", TypeSize::kFraction},
    {"datetime", "timestamp", TypeSize::kFraction},
    {"timestamp", "timestamp", TypeSize::kFraction},
    {"timestamp_ntz", "timestamp", TypeSize::kFraction},
    {"timestampntz", "timestamp", TypeSize::kFraction},
    {"timestamp_ltz", "timestamptz", TypeSize::kFraction},
    {"timestampltz", "timestamptz", TypeSize::kFraction},
    {"timestamp_tz", "timestamptz", TypeSize::kFraction, "TIMESTAMP_TZ"},
    {"timestamptz", "timestamptz", TypeSize::kFraction, "TIMESTAMP_TZ"},
    {"variant", "jsonb"},
    {"object", "jsonb", TypeSize::kNone, "OBJECT"},
    {"array", "jsonb", TypeSize::kNone, "ARRAY"},
};

constexpr int kNumberDigitsMax = 38;
constexpr int kVarcharLengthMax = 10 << 20;  // PostgreSQL's. Longer ones have no limit.
constexpr int kStoredFractionDigits = 6;

// The numbers in parentheses, if they are there.
std::vector<int> ReadTypeSizes(Parser& parser, size_t count_max) {
  std::vector<int> sizes;
  if (!parser.Is(Word::kLeftParen)) return sizes;
  ReadListInParentheses(parser, [&] {
    if (sizes.size() == count_max) parser.Fail();
    sizes.push_back(static_cast<int>(std::min<int64_t>(parser.ReadWholeNumber(), INT32_MAX)));
  });
  return sizes;
}

ast::TypeName ReadSizedType(Parser& parser, const NamedType& named, int location) {
  const std::vector<int> sizes = ReadTypeSizes(parser, named.size == TypeSize::kDigits ? 2 : 1);
  const std::string stored(named.stored);
  switch (named.size) {
    case TypeSize::kDigits: {
      const int digits = sizes.empty() ? kNumberDigitsMax : sizes[0];
      const int scale = sizes.size() < 2 ? 0 : sizes[1];
      if (digits > kNumberDigitsMax || scale > digits) parser.FailBefore();
      return MakeType(stored, location, {digits, scale});
    }
    case TypeSize::kOneByDefault:
      if (sizes.empty()) return MakeType("varchar", location, {1});
      [[fallthrough]];
    case TypeSize::kLength:
      if (sizes.empty() || sizes[0] > kVarcharLengthMax) break;
      return MakeType("varchar", location, {sizes[0]});
    case TypeSize::kFraction:
      if (sizes.empty() || sizes[0] > kStoredFractionDigits) break;
      return MakeType(stored, location, {sizes[0]});
    default:
      break;
  }
  return MakeType(stored, location);
}

}  // namespace

warehouse::ColumnType ReadColumnType(Parser& parser) {
  const int location = parser.location();
  if (!parser.Is(TokenKind::kWord)) parser.Fail();
  std::string name = AsciiLower(parser.ReadLabel());
  if (name == "double") parser.Take("precision");
  if ((name == "char" || name == "character" || name == "nchar") && parser.Take("varying")) {
    name = "varchar";
  }
  const auto named = std::ranges::find(kNamedTypes, name, &NamedType::name);
  if (named == std::end(kNamedTypes)) {
    parser.Refuse("the type " + AsciiUpper(name), location);
    return {MakeType("text", location)};
  }
  if (named->size == TypeSize::kNone) {
    if (!named->declared.empty() && parser.Is(Word::kLeftParen)) parser.Refuse("a structured type");
    return {MakeType(std::string(named->stored), location), std::string(named->declared)};
  }
  warehouse::ColumnType type = {ReadSizedType(parser, *named, location),
                                std::string(named->declared)};
  if (name != "timestamp") return type;
  const bool is_local = warehouse::TakeWords(parser, "with", "local");
  if (is_local) parser.Expect("time");
  if (is_local || warehouse::TakeWords(parser, "with", "time")) {
    type.type.names.back() = "timestamptz";
    type.declared = is_local ? "" : "TIMESTAMP_TZ";
  } else if (!warehouse::TakeWords(parser, "without", "time")) {
    return type;
  }
  parser.Expect("zone");
  return type;
}

ast::TypeName ReadType(Parser& parser) { return ReadColumnType(parser).type; }

}  // namespace helios::sql::dialect::snowflake
