#include "base/ascii.h"
#include "base/hash.h"
#include "sql/deparse/deparse.h"
#include "sql/dialect/mysql/definitions.h"
#include "sql/parser/parser.h"
#include "types/text.h"

namespace helios::sql::mysql {

using dialect::MakeType;

namespace {

constexpr int64_t kLengthMax = 10485760;  // Of PostgreSQL's varchar.

// `(n)` or `(n, m)`, which tell nothing of integers.
std::vector<int> ReadModifiers(Parser& parser) {
  std::vector<int> modifiers;
  if (!parser.Is(Word::kLeftParen)) return modifiers;
  dialect::ReadListInParentheses(parser, [&] {
    const int64_t modifier = parser.ReadWholeNumber();
    if (modifier > kLengthMax) parser.Fail();
    modifiers.push_back(static_cast<int>(modifier));
  });
  return modifiers;
}

ast::TypeName TypeWith(const char* name, int location, const std::vector<int>& modifiers) {
  ast::TypeName type = MakeType(name, location);
  for (const int modifier : modifiers) {
    type.modifiers.push_back(dialect::MakeInteger(modifier, location));
  }
  return type;
}

// UNSIGNED and ZEROFILL, which makes a number unsigned too.
bool ReadUnsigned(Parser& parser) {
  bool is_unsigned = false;
  while (true) {
    if (parser.Take(Word::kUnsigned)) {
      is_unsigned = true;
    } else if (parser.Is(Word::kZerofill)) {
      parser.Refuse("ZEROFILL");
    } else if (!parser.Take(Word::kSigned)) {
      return is_unsigned;
    }
  }
}

// The parser's own conditions are written as texts: they are PostgreSQL's.
ast::ExprPtr Condition(const std::string& sql) {
  auto parsed = ParseExpression(sql);
  HELIOS_CHECK(parsed.ok());
  return std::move(*parsed);
}

std::vector<std::string> ReadLabels(Parser& parser) {
  std::vector<std::string> labels;
  dialect::ReadListInParentheses(parser, [&] {
    if (!parser.Is(TokenKind::kText)) parser.Fail();
    labels.push_back(parser.ReadText());
  });
  return labels;
}

// Equal lists of labels are one type, which is called what MySQL would write: enum('a','b').
std::string EnumName(const std::vector<std::string>& labels) {
  std::string name = "enum(";
  for (const std::string& label : labels) {
    if (name.back() != '(') name += ',';
    name += QuoteLiteral(label);
  }
  name += ')';
  if (name.size() <= kNameBytesMax) return name;
  const std::string hash = fmt::format("~{:016x}", HashBytes(name));
  return std::string(TruncateName(name.substr(0, kNameBytesMax - hash.size()))) + hash;
}

ast::TypeName MakeEnum(Parser& parser, int location, Definition* definition) {
  auto create = Make<ast::CreateTypeStatement>(location);
  create->labels = ReadLabels(parser);
  create->if_not_exists = true;
  ast::TypeName type;
  type.location = location;
  if (!definition->table().schema.empty()) type.names.push_back(definition->table().schema);
  type.names.push_back(EnumName(create->labels));
  create->name = type.names;
  definition->AddBefore(std::move(create));
  return type;
}

// SET('a','b') is a text that has some of the members.
ast::ExprPtr MemberCheck(const std::string& column, const std::vector<std::string>& members) {
  std::string list;
  for (const std::string& member : members) {
    if (!list.empty()) list += ", ";
    list += QuoteLiteral(member);
  }
  return Condition(
      fmt::format("string_to_array({}, ',') <@ ARRAY[{}]::text[]", QuoteIdentifier(column), list));
}

struct IntegerWord {
  Word word;
  const char* type;           // Of pg_catalog; null: it has a range.
  const char* with_range;     // Of the schema `mysql`.
  const char* without_minus;  // UNSIGNED, likewise.
};
constexpr IntegerWord kIntegers[] = {
    {Word::kTinyint, nullptr, "tinyint", "tinyint_unsigned"},
    {Word::kInt1, nullptr, "tinyint", "tinyint_unsigned"},
    {Word::kSmallint, "int2", nullptr, "smallint_unsigned"},
    {Word::kInt2, "int2", nullptr, "smallint_unsigned"},
    {Word::kMediumint, nullptr, "mediumint", "mediumint_unsigned"},
    {Word::kInt3, nullptr, "mediumint", "mediumint_unsigned"},
    {Word::kInt, "int4", nullptr, "int_unsigned"},
    {Word::kInteger, "int4", nullptr, "int_unsigned"},
    {Word::kInt4, "int4", nullptr, "int_unsigned"},
    {Word::kBigint, "int8", nullptr, "bigint_unsigned"},
    {Word::kInt8, "int8", nullptr, "bigint_unsigned"},
};

ast::TypeName TypeWithRange(const char* name, int location) {
  ast::TypeName type;
  type.names = {kSchema, name};
  type.location = location;
  return type;
}

bool ReadInteger(Parser& parser, ColumnType* type) {
  const int location = parser.location();
  const auto* const integer = std::ranges::find(kIntegers, parser.token().word, &IntegerWord::word);
  if (integer == std::end(kIntegers)) return false;
  parser.Advance();
  const std::vector<int> width = ReadModifiers(parser);
  const bool is_bool = integer->word == Word::kTinyint && width == std::vector<int>{1};
  const bool is_unsigned = ReadUnsigned(parser);
  type->is_number = true;
  type->type = is_unsigned                ? TypeWithRange(integer->without_minus, location)
               : is_bool                  ? TypeWithRange("bool", location)
               : integer->type != nullptr ? MakeType(integer->type, location)
                                          : TypeWithRange(integer->with_range, location);
  return true;
}

bool ReadOtherNumber(Parser& parser, const std::string& column, ColumnType* type) {
  const int location = parser.location();
  type->is_number = true;
  if (parser.Take(Word::kBool) || parser.Take(Word::kBoolean)) {
    type->type = TypeWithRange("bool", location);
    return true;
  }
  if (parser.Take(Word::kSerial)) {
    type->type = TypeWithRange("bigint_unsigned", location);
    type->is_serial = true;
    return true;
  }
  if (parser.Take(Word::kYear)) {
    ReadModifiers(parser);
    type->type = TypeWithRange("year", location);
    return true;
  }
  if (parser.Take(Word::kDecimal) || parser.Take(Word::kDec) || parser.Take(Word::kNumeric) ||
      parser.Take(Word::kFixed)) {
    std::vector<int> modifiers = ReadModifiers(parser);
    if (modifiers.empty()) modifiers = {10};
    if (modifiers.size() == 1) modifiers.push_back(0);
    type->type = TypeWith("numeric", location, modifiers);
  } else if (parser.Take(Word::kFloat) || parser.Take(Word::kFloat4)) {
    constexpr int kSingleDigitsMax = 24;
    const std::vector<int> modifiers = ReadModifiers(parser);
    const bool is_double = modifiers.size() == 1 && modifiers[0] > kSingleDigitsMax;
    type->type = MakeType(is_double ? "float8" : "float4", location);
  } else if (parser.Take(Word::kDouble) || parser.Take(Word::kReal) || parser.Take(Word::kFloat8)) {
    parser.Take(Word::kPrecision);
    ReadModifiers(parser);
    type->type = MakeType("float8", location);
  } else {
    type->is_number = false;
    return false;
  }
  if (ReadUnsigned(parser)) type->check = Condition(QuoteIdentifier(column) + " >= 0");
  return true;
}

// CHARACTER SET and COLLATE behind a text's type.
void ReadCharacterSet(Parser& parser, ColumnType* type) {
  while (true) {
    if (parser.Take(Word::kCharset) || parser.Take(Word::kCharacter, Word::kSet)) {
      // All texts are UTF-8. What another character set lacks can be stored all the same.
      if (!parser.Take(Word::kBinary)) parser.ReadText();
    } else if (parser.Take(Word::kCollate)) {
      const bool is_binary = parser.Take(Word::kBinary);
      type->collation = CollationOf(is_binary ? "binary" : parser.ReadText());
    } else if (!parser.Take(Word::kBinary)) {
      return;
    }
  }
}

bool ReadTextType(Parser& parser, ColumnType* type) {
  const int location = parser.location();
  type->is_text = true;
  if (parser.Take(Word::kNational)) {
    // NATIONAL CHAR and NATIONAL VARCHAR
  }
  if (parser.Take(Word::kChar) || parser.Take(Word::kCharacter) || parser.Take(Word::kNchar)) {
    const bool is_varying = parser.Take(Word::kVarying);
    std::vector<int> length = ReadModifiers(parser);
    if (length.empty()) length = {1};
    type->type = TypeWith(is_varying ? "varchar" : "bpchar", location, length);
  } else if (parser.Take(Word::kVarchar) || parser.Take(Word::kNvarchar) ||
             parser.Take(Word::kVarcharacter)) {
    const std::vector<int> length = ReadModifiers(parser);
    if (length.size() != 1) parser.Fail();
    type->type = TypeWith("varchar", location, length);
  } else if (parser.Take(Word::kText) || parser.Take(Word::kTinytext) ||
             parser.Take(Word::kMediumtext) || parser.Take(Word::kLongtext) ||
             parser.Take(Word::kLong)) {
    ReadModifiers(parser);
    type->type = MakeType("text", location);
  } else {
    type->is_text = false;
    return false;
  }
  ReadCharacterSet(parser, type);
  return true;
}

bool ReadBytesType(Parser& parser, const std::string& column, ColumnType* type) {
  const int location = parser.location();
  const bool is_fixed = parser.Is(Word::kBinary);
  if (parser.Take(Word::kBinary) || parser.Take(Word::kVarbinary)) {
    std::vector<int> length = ReadModifiers(parser);
    if (length.empty()) length = {1};
    type->check = Condition(fmt::format("octet_length({}) {} {}", QuoteIdentifier(column),
                                        is_fixed ? "=" : "<=", length[0]));
  } else if (parser.Take(Word::kBlob) || parser.Take(Word::kTinyblob) ||
             parser.Take(Word::kMediumblob) || parser.Take(Word::kLongblob)) {
    ReadModifiers(parser);
  } else {
    return false;
  }
  type->type = MakeType("bytea", location);
  return true;
}

bool ReadDayType(Parser& parser, ColumnType* type) {
  const int location = parser.location();
  const char* name = parser.Is(Word::kDate)        ? "date"
                     : parser.Is(Word::kDatetime)  ? "timestamp"
                     : parser.Is(Word::kTimestamp) ? "timestamptz"
                     : parser.Is(Word::kTime)      ? "time"
                                                   : nullptr;
  if (name == nullptr) return false;
  type->is_day = !parser.Is(Word::kTime);
  const bool has_clock = !parser.Is(Word::kDate);
  parser.Advance();
  std::vector<int> digits = ReadModifiers(parser);
  if (digits.empty()) digits = {0};
  type->type = has_clock ? TypeWith(name, location, digits) : MakeType(name, location);
  return true;
}

}  // namespace

ColumnType ReadColumnType(Parser& parser, const std::string& column, Definition* definition) {
  ColumnType type;
  const int location = parser.location();
  if (ReadInteger(parser, &type) || ReadOtherNumber(parser, column, &type) ||
      ReadTextType(parser, &type) || ReadBytesType(parser, column, &type) ||
      ReadDayType(parser, &type)) {
    return type;
  }
  if (parser.Take(Word::kEnum)) {
    type.type = MakeEnum(parser, location, definition);
    ReadCharacterSet(parser, &type);
    type.collation.clear();  // Its values are no texts.
  } else if (parser.Take(Word::kSet)) {
    type.check = MemberCheck(column, ReadLabels(parser));
    type.type = MakeType("text", location);
    type.is_text = true;
    ReadCharacterSet(parser, &type);
  } else if (parser.Take(Word::kJson)) {
    type.type = MakeType("jsonb", location);
  } else if (parser.Take(Word::kBit)) {
    std::vector<int> length = ReadModifiers(parser);
    if (length.empty()) length = {1};
    type.type = TypeWith("bit", location, length);
  } else if (parser.Is(Word::kGeometry) || parser.Is(Word::kPoint) || parser.Is(Word::kPolygon) ||
             parser.Is(Word::kLinestring)) {
    parser.Refuse("a spatial type");
  } else if (parser.IsName()) {
    // vector(3) and other types that MySQL has not.
    type.type.names = parser.ReadNames();
    type.type.location = location;
    for (const int modifier : ReadModifiers(parser)) {
      type.type.modifiers.push_back(dialect::MakeInteger(modifier, location));
    }
  } else {
    parser.Fail();
  }
  return type;
}

}  // namespace helios::sql::mysql
