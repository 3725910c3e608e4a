#include "common/base/ascii.h"
#include "common/base/hash.h"
#include "common/types/integer_range.h"
#include "common/types/text.h"
#include "dialect/mysql/declared_types.h"
#include "dialect/mysql/mysql.h"
#include "dialect/mysql/parser/definitions.h"
#include "dialect/mysql/parser/derived.h"
#include "dialect/mysql/rules/fit.h"
#include "query/sql/deparse/deparse.h"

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
bool ReadUnsigned(Parser& parser, Definition* definition) {
  bool is_unsigned = false;
  while (true) {
    if (parser.Take(Word::kUnsigned)) {
      is_unsigned = true;
    } else if (parser.Take(Word::kZerofill)) {
      is_unsigned = true;
      definition->Warn("ZEROFILL makes a column unsigned, and adds no zeros");
    } else if (!parser.Take(Word::kSigned)) {
      return is_unsigned;
    }
  }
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
std::string TypeNameOf(std::string_view prefix, const std::vector<std::string>& labels) {
  std::string name(prefix);
  for (const std::string& label : labels) {
    if (name.back() != '(') name += ',';
    name += QuoteLiteral(label);
  }
  name += ')';
  if (name.size() <= kNameBytesMax) return name;
  const std::string hash = fmt::format("~{:016x}", HashBytes(name));
  return std::string(TruncateName(name.substr(0, kNameBytesMax - hash.size()))) + hash;
}

ast::TypeName TypeBeside(const ast::RelationName& table, std::string name, int location) {
  ast::TypeName type;
  type.location = location;
  if (!table.schema.empty()) type.names.push_back(table.schema);
  type.names.push_back(std::move(name));
  return type;
}

void ReadEnum(Parser& parser, int location, Definition* definition, ColumnType* type) {
  auto create = Make<ast::CreateTypeStatement>(location);
  type->labels = ReadLabels(parser);
  create->labels = type->labels;
  create->if_not_exists = true;
  type->type = TypeBeside(definition->table(), TypeNameOf("enum(", create->labels), location);
  if (!create->labels.empty()) type->implicit_default = create->labels[0];
  create->name = type->type.names;
  definition->AddBefore(std::move(create));
}

void ReadSet(Parser& parser, int location, Definition* definition, ColumnType* type) {
  type->labels = ReadLabels(parser);
  type->type = TypeBeside(definition->table(), TypeNameOf(kSetPrefix, type->labels), location);
  type->is_text = true;
  definition->AddBefore(MakeSetType(type->type.names, type->labels));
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
    {Word::kBigint, "int8", nullptr, "unsigned64"},
    {Word::kInt8, "int8", nullptr, "unsigned64"},
};

ast::TypeName TypeWithRange(const char* name, int location) {
  ast::TypeName type;
  type.names = {kSchema, name};
  type.location = location;
  return type;
}

ast::TypeName FloatType(bool is_double, const std::vector<int>& digits, int location) {
  if (digits.size() != 2) return MakeType(is_double ? "float8" : "float4", location);
  ast::TypeName type = TypeWith(is_double ? "double" : "float", location, digits);
  type.names = {kSchema, type.names.back()};
  return type;
}

// Their values are kept as MySQL has them: the SRID, then WKB.
bool ReadSpatialType(Parser& parser, ColumnType* type) {
  for (const std::string_view name : kSpatialTypes) {
    if (!parser.Take(name)) continue;
    type->type = MakeType("bytea", parser.location());
    type->declared = name;
    return true;
  }
  return false;
}

bool ReadInteger(Parser& parser, Definition* definition, ColumnType* type) {
  const int location = parser.location();
  const auto* const integer = std::ranges::find(kIntegers, parser.token().word, &IntegerWord::word);
  if (integer == std::end(kIntegers)) return false;
  parser.Advance();
  const std::vector<int> width = ReadModifiers(parser);
  const bool is_bool = integer->word == Word::kTinyint && width == std::vector<int>{1};
  bool is_unsigned = parser.Take(Word::kUnsigned);
  if (parser.Take(Word::kZerofill)) {
    is_unsigned = true;
    const IntegerRange* const range = FindIntegerRange(integer->without_minus);
    const std::string_view shown = range == nullptr ? "bigint" : range->shown;
    const size_t digits = fmt::formatted_size(
        "{}", range == nullptr ? UINT64_MAX : static_cast<uint64_t>(range->last));
    type->declared = fmt::format("{}({}) unsigned zerofill", shown.substr(0, shown.find(' ')),
                                 width.empty() ? digits : std::min(width[0], 255));
  }
  is_unsigned |= ReadUnsigned(parser, definition);
  type->is_number = true;
  type->type = is_unsigned                ? TypeWithRange(integer->without_minus, location)
               : is_bool                  ? TypeWithRange("bool", location)
               : integer->type != nullptr ? MakeType(integer->type, location)
                                          : TypeWithRange(integer->with_range, location);
  return true;
}

bool ReadOtherNumber(Parser& parser, const std::string& column, Definition* definition,
                     ColumnType* type) {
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
    type->type = FloatType(is_double, modifiers, location);
  } else if (parser.Take(Word::kDouble) || parser.Take(Word::kReal) || parser.Take(Word::kFloat8)) {
    parser.Take(Word::kPrecision);
    type->type = FloatType(/*is_double=*/true, ReadModifiers(parser), location);
  } else {
    type->is_number = false;
    return false;
  }
  if (ReadUnsigned(parser, definition)) {
    type->check = dialect::MakeOperator({">="}, dialect::MakeColumn({column}, location),
                                        dialect::MakeInteger(0, location), location);
  }
  return true;
}

// CHARACTER SET and COLLATE behind a text's type.
void ReadCharacterSet(Parser& parser, ColumnType* type) {
  while (true) {
    if (parser.Take(Word::kCharset) || parser.Take(Word::kCharacter, Word::kSet)) {
      // All texts are UTF-8. What another character set lacks can be stored all the same.
      const std::string charset = ReadCharsetName(parser);
      if (type->collation.empty()) type->collation = DefaultCollationOf(charset);
    } else if (parser.Take(Word::kCollate)) {
      const bool is_binary = parser.Take(Word::kBinary);
      type->collation = CollationOf(is_binary ? "binary" : parser.ReadText());
    } else if (parser.Take(Word::kBinary)) {
      type->collation = CollationOf("utf8mb4_bin");
    } else {
      return;
    }
  }
}

// TINYTEXT, TEXT and MEDIUMTEXT, or the like for `kind` "blob". TEXT(n) is one that holds n bytes.
ast::TypeName ReadSized(Parser& parser, std::string_view kind) {
  const int location = parser.location();
  std::string name = AsciiLower(parser.token().text);
  parser.Advance();
  const std::vector<int> length = ReadModifiers(parser);
  if (!length.empty() && length[0] > UINT16_MAX) name = fmt::format("medium{}", kind);
  return TypeWithRange(name.c_str(), location);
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
  } else if (parser.Is(Word::kText) || parser.Is(Word::kTinytext) || parser.Is(Word::kMediumtext)) {
    type->type = ReadSized(parser, "text");
  } else if (parser.Take(Word::kLong)) {
    type->is_text = !parser.Take(Word::kVarbinary) && !parser.Take("byte");
    parser.Take(Word::kVarchar);
    type->type = TypeWithRange(type->is_text ? "mediumtext" : "mediumblob", location);
  } else if (parser.Take(Word::kLongtext)) {
    type->type = MakeType("text", location);
  } else {
    type->is_text = false;
    return false;
  }
  ReadCharacterSet(parser, type);
  return true;
}

bool ReadBytesType(Parser& parser, ColumnType* type) {
  const int location = parser.location();
  const bool is_fixed = parser.Is(Word::kBinary);
  if (parser.Take(Word::kBinary) || parser.Take(Word::kVarbinary)) {
    const std::vector<int> length = ReadModifiers(parser);
    type->type = TypeWithRange(is_fixed ? "binary" : "varbinary", location);
    type->type.modifiers.push_back(dialect::MakeInteger(length.empty() ? 1 : length[0], location));
  } else if (parser.Is(Word::kBlob) || parser.Is(Word::kTinyblob) || parser.Is(Word::kMediumblob)) {
    type->type = ReadSized(parser, "blob");
  } else if (parser.Take(Word::kLongblob)) {
    type->type = MakeType("bytea", location);
  } else {
    return false;
  }
  return true;
}

bool ReadDayType(Parser& parser, ColumnType* type) {
  const int location = parser.location();
  const char* name = parser.Is(Word::kDate)        ? "date"
                     : parser.Is(Word::kDatetime)  ? "timestamp"
                     : parser.Is(Word::kTimestamp) ? "timestamptz"
                     : parser.Is(Word::kTime)      ? "interval"  // Of up to 838 hours.
                                                   : nullptr;
  if (name == nullptr) return false;
  type->is_day = !parser.Is(Word::kTime);
  const bool has_clock = !parser.Is(Word::kDate);
  parser.Advance();
  std::vector<int> digits = ReadModifiers(parser);
  if (digits.empty()) digits = {0};
  constexpr int kAllFields = 0x7fff;
  if (!type->is_day) digits.insert(digits.begin(), kAllFields);
  type->implicit_default = type->is_day ? "-infinity" : "0";
  type->type = has_clock ? TypeWith(name, location, digits) : MakeType(name, location);
  return true;
}

}  // namespace

ColumnType ReadColumnType(Parser& parser, const std::string& column, Definition* definition) {
  ColumnType type;
  const int location = parser.location();
  if (ReadInteger(parser, definition, &type) ||
      ReadOtherNumber(parser, column, definition, &type) || ReadTextType(parser, &type) ||
      ReadBytesType(parser, &type) || ReadDayType(parser, &type) ||
      ReadSpatialType(parser, &type)) {
    if (type.is_number) type.implicit_default = "0";
    return type;
  }
  if (parser.Take(Word::kEnum)) {
    ReadEnum(parser, location, definition, &type);
    ReadCharacterSet(parser, &type);
    type.collation.clear();  // Its values are no texts.
  } else if (parser.Take(Word::kSet)) {
    ReadSet(parser, location, definition, &type);
    ReadCharacterSet(parser, &type);
  } else if (parser.Take(Word::kJson)) {
    type.type = MakeType("jsonb", location);
    type.implicit_default = "null";
  } else if (parser.Take(Word::kBit)) {
    std::vector<int> length = ReadModifiers(parser);
    if (length.empty()) length = {1};
    type.type = TypeWith("bit", location, length);
    type.implicit_default = std::string(std::min(length[0], 64), '0');
  } else if (parser.Take("vector")) {
    constexpr int kDimensions = 2048;
    const std::vector<int> dimensions = ReadModifiers(parser);
    type.type =
        TypeWith("vector", location, dimensions.empty() ? std::vector{kDimensions} : dimensions);
    type.type.names = {"vector", "vector"};  // The extension's, in whatever schema it is.
    definition->AddBefore(MakeVectorExtension());
  } else if (parser.IsName()) {
    // Types that MySQL has not.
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
