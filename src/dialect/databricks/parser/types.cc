#include "dialect/databricks/parser/types.h"

#include <algorithm>
#include <utility>

#include "common/base/ascii.h"
#include "dialect/common/parser/expressions.h"

namespace helios::sql::dialect::databricks {

namespace {

struct PlainType {
  std::string_view name, stored, shown;
};

constexpr PlainType kPlainTypes[] = {
    {"boolean", "bool", "boolean"},
    {"tinyint", "int2", "tinyint"},
    {"byte", "int2", "tinyint"},
    {"smallint", "int2", "smallint"},
    {"short", "int2", "smallint"},
    {"int", "int4", "int"},
    {"integer", "int4", "int"},
    {"bigint", "int8", "bigint"},
    {"long", "int8", "bigint"},
    {"float", "float4", "float"},
    {"real", "float4", "float"},
    {"double", "float8", "double"},
    {"string", "text", "string"},
    {"binary", "bytea", "binary"},
    {"date", "date", "date"},
    {"timestamp", "timestamptz", "timestamp"},
    {"timestamp_ltz", "timestamptz", "timestamp"},
    {"timestamp_ntz", "timestamp", "timestamp_ntz"},
    {"variant", "jsonb", "variant"},
};

using warehouse::ColumnType;

int ReadTypeSize(Parser& parser) {
  return static_cast<int>(std::min<int64_t>(parser.ReadWholeNumber(), INT32_MAX));
}

ColumnType ReadDecimalType(Parser& parser, int location) {
  constexpr int kDigitsMax = 38;
  int digits = 10, scale = 0;
  if (parser.Take(Word::kLeftParen)) {
    digits = ReadTypeSize(parser);
    if (parser.Take(Word::kComma)) scale = ReadTypeSize(parser);
    if (digits > kDigitsMax || scale > digits) parser.FailBefore();
    parser.Expect(Word::kRightParen);
  }
  return {MakeType("numeric", location, {digits, scale}),
          fmt::format("decimal({},{})", digits, scale)};
}

// Reads types that may hold others. The lexer makes one sign of two that close them.
class TypeReader {
 public:
  explicit TypeReader(Parser& parser) : parser_(parser) {}

  // `declared` is always set.
  ColumnType Read() {
    const Parser::Level level(parser_);
    const int location = parser_.location();
    if (!parser_.Is(TokenKind::kWord) || has_closed_) parser_.Fail();
    const std::string name = AsciiLower(parser_.ReadLabel());
    if (name == "decimal" || name == "dec" || name == "numeric") {
      return ReadDecimalType(parser_, location);
    }
    if (name == "array" || name == "map" || name == "struct") return ReadNested(name, location);
    if (name == "varchar" || name == "char") {
      parser_.Expect(Word::kLeftParen);
      const int length = ReadTypeSize(parser_);
      parser_.Expect(Word::kRightParen);
      return {MakeType(name == "char" ? "bpchar" : "varchar", location, {length}),
              fmt::format("{}({})", name, length)};
    }
    const auto plain = std::ranges::find(kPlainTypes, name, &PlainType::name);
    if (plain != std::end(kPlainTypes)) {
      return {MakeType(std::string(plain->stored), location), std::string(plain->shown)};
    }
    parser_.Refuse("the type " + AsciiUpper(name), location);
    return {MakeType("text", location)};
  }
  bool has_closed_too_much() const { return has_closed_; }

 private:
  ColumnType ReadNested(const std::string& name, int location) {
    if (name == "struct" && parser_.Take(Word::kNotEquals)) {
      return {MakeType("jsonb", location), "struct<>"};
    }
    parser_.Expect(Word::kLess);
    ColumnType inner = name == "struct" ? ColumnType{{}, ReadFields()} : Read();
    if (name == "map") {
      if (has_closed_) parser_.Fail();
      parser_.Expect(Word::kComma);
      inner.declared += "," + Read().declared;
    }
    Close();
    inner.declared = fmt::format("{}<{}>", name, inner.declared);
    if (name == "array" && inner.type.array_bounds.empty() && inner.type.names.back() != "jsonb") {
      inner.type.array_bounds = {-1};
    } else {
      inner.type = MakeType("jsonb", location);
    }
    return inner;
  }

  std::string ReadFields() {
    std::string fields;
    do {
      const std::string name = parser_.ReadLabel();
      // They would end the name in the type's text.
      if (name.find_first_of("<>,:") != std::string::npos) {
        parser_.Refuse("one of the signs < > , : in the name of a struct's field");
      }
      fields += (fields.empty() ? "" : ",") + name + ":";
      parser_.Take(Word::kColon);
      fields += Read().declared;
      if (has_closed_) break;
      if (parser_.Is(Word::kNot)) parser_.Refuse("NOT NULL on the field of a struct");
      if (parser_.Take(Word::kComment)) warehouse::ReadString(parser_);
    } while (parser_.Take(Word::kComma));
    return fields;
  }

  void Close() {
    if (std::exchange(has_closed_, false)) return;
    has_closed_ = parser_.Take(Word::kShiftRight);
    if (!has_closed_) parser_.Expect(Word::kGreater);
  }

  Parser& parser_;
  bool has_closed_ = false;  // The last sign has closed the type around the present one too.
};

}  // namespace

ColumnType ReadColumnType(Parser& parser) {
  TypeReader reader(parser);
  ColumnType type = reader.Read();
  if (reader.has_closed_too_much()) parser.FailBefore();
  const bool is_json = type.type.names.back() == "jsonb" && type.declared != "variant";
  if (!is_json && !type.declared.contains("tinyint")) type.declared.clear();
  return type;
}

ast::TypeName ReadType(Parser& parser) { return ReadColumnType(parser).type; }

}  // namespace helios::sql::dialect::databricks
