// DB2's types, and casts to them.
#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "common/base/ascii.h"
#include "dialect/db2/db2.h"
#include "dialect/db2/parser/readers.h"

namespace helios::sql::dialect::db2 {
namespace {

// What a varchar can have.
constexpr int64_t kClobLengthMax = 10'485'760;

// (10), and for large objects (10 K), (1M), (2G).
std::optional<int64_t> ReadTypeLength(Parser& parser) {
  if (!parser.Take(Word::kLeftParen)) return std::nullopt;
  // The lexer takes 1M for one word.
  std::string text = AsciiLower(parser.token().text);
  parser.Advance();
  if (parser.Is(TokenKind::kWord)) text += parser.ReadLabel();
  const size_t digits = std::min(text.find_first_not_of("0123456789"), text.size());
  const std::string unit = text.substr(digits);
  const int shift = unit == "k" ? 10 : unit == "m" ? 20 : unit == "g" ? 30 : 0;
  int64_t length = 0;
  if (digits == 0 || digits > 10 || (shift == 0 && !unit.empty()) || (shift == 30 && digits > 1)) {
    parser.FailBefore();
  } else {
    length = std::stoll(text.substr(0, digits)) << shift;
  }
  parser.Expect(Word::kRightParen);
  return length;
}

TypeText ReadDecimalRest(Parser& parser) {
  int64_t precision = 5, scale = 0;
  if (parser.Take(Word::kLeftParen)) {
    precision = parser.ReadWholeNumber();
    if (parser.Take(Word::kComma)) scale = parser.ReadWholeNumber();
    parser.Expect(Word::kRightParen);
  }
  if (precision < 1 || precision > kDecimalDigitsMax || scale > precision) {
    parser.Fail(Error(ErrorCode::kInvalidParameterValue)
                    .Message("a decimal has 1 to 31 digits, and no more behind the point"));
  }
  return DecimalText(precision, scale);
}

// Behind CHAR, VARCHAR and their kin. `length` is given if the name says it.
TypeText ReadStringRest(Parser& parser, bool is_varying, bool is_binary,
                        std::optional<int64_t> length) {
  if (!length.has_value()) length = ReadTypeLength(parser);
  if (!length.has_value() && is_varying) parser.Fail();
  if (parser.Take(Word::kFor, Word::kBit)) {
    parser.Expect(Word::kData);
    is_binary = true;
  }
  const char* const name = is_binary ? (is_varying ? "mysql.varbinary" : "mysql.binary")
                                     : (is_varying ? "pg_catalog.varchar" : "pg_catalog.bpchar");
  return {fmt::format("{}({})", name, length.value_or(1))};
}

bool IsDigits(std::string_view text) {
  return text.find_first_not_of("0123456789") == std::string_view::npos;
}

}  // namespace

TypeText DecimalText(int64_t precision, int64_t scale) {
  return {fmt::format("pg_catalog.numeric({},{})", precision, scale), TypeText::Kind::kDecimal,
          scale};
}

TypeText ReadTypeText(Parser& parser) {
  using enum TypeText::Kind;
  const int location = parser.location();
  const std::string name = parser.ReadLabel();
  if (name == "smallint") return {"pg_catalog.int2", kInteger};
  if (name == "int" || name == "integer") return {"pg_catalog.int4", kInteger};
  if (name == "bigint") return {"pg_catalog.int8", kInteger};
  if (name == "decimal" || name == "dec" || name == "numeric") return ReadDecimalRest(parser);
  if (name == "real") return {"pg_catalog.float4"};
  if (name == "double") {
    parser.Take(Word::kPrecision);
    return {"pg_catalog.float8"};
  }
  if (name == "float") return {fmt::format("float({})", ReadTypeLength(parser).value_or(53))};
  if (name == "boolean") return {"pg_catalog.bool"};
  if (name == "date") return {"pg_catalog.date", kDateTime};
  if (name == "time") return {"pg_catalog.time(0)", kDateTime};
  if (name == "timestamp") {
    const int64_t digits = ReadTypeLength(parser).value_or(6);
    if (digits > 6) parser.Refuse("a timestamp with more than 6 digits", location);
    return {fmt::format("pg_catalog.timestamp({})", digits), kDateTime};
  }
  if (name == "char" || name == "character" || name == "binary") {
    return ReadStringRest(parser, parser.Take(Word::kVarying), name == "binary", std::nullopt);
  }
  if (name == "varchar" || name == "varbinary") {
    return ReadStringRest(parser, /*is_varying=*/true, name == "varbinary", std::nullopt);
  }
  if (name == "long" && parser.Take(Word::kVarchar)) {
    return ReadStringRest(parser, /*is_varying=*/true, /*is_binary=*/false, 32'700);
  }
  if (name == "clob") {
    const int64_t length = std::clamp<int64_t>(ReadTypeLength(parser).value_or(kClobLengthMax),
                                               kVarcharLengthMax + 1, kClobLengthMax);
    return {fmt::format("pg_catalog.varchar({})", length)};
  }
  if (name == "blob") {
    ReadTypeLength(parser);
  } else {
    parser.Refuse("the type " + AsciiUpper(name), location);
  }
  return {"pg_catalog.bytea"};
}

ast::ExprPtr MakeDb2Cast(Parser& parser, ast::ExprPtr value, const TypeText& type) {
  using enum TypeText::Kind;
  auto* const constant = ast::TryAs<ast::Constant>(value.get());
  if (type.kind == kDateTime && constant != nullptr) constant->text = WithIsoTime(constant->text);
  std::string text = "$1";
  // A parameter gets the type of its cast.
  const bool is_plain = type.kind == kInteger && value->kind == ast::ExprKind::kParameter;
  if ((type.kind == kInteger || type.kind == kDecimal) && !is_plain) {
    text = fmt::format("pg_catalog.trunc({}::pg_catalog.numeric, {})", text, type.scale);
  }
  ast::ExprList arguments;
  arguments.push_back(std::move(value));
  return SpellOut(parser, fmt::format("CAST({} AS {})", text, type.text), std::move(arguments));
}

std::string WithIsoTime(std::string_view text) {
  constexpr size_t kDateBytes = 10, kTimeBytes = 8;
  if (text.size() == kDateBytes && text[2] == '.' && text[5] == '.' && IsDigits(text.substr(6))) {
    return fmt::format("{}-{}-{}", text.substr(6), text.substr(3, 2), text.substr(0, 2));
  }
  std::string iso(text);
  const bool has_date = text.size() > kDateBytes && text[4] == '-' && text[kDateBytes] == '-';
  const size_t at = has_date ? kDateBytes + 1 : 0;
  if (text.size() < at + kTimeBytes || text[at + 2] != '.' || text[at + 5] != '.' ||
      !IsDigits(text.substr(at + 6, 2)) || (!has_date && text.size() != kTimeBytes)) {
    return iso;
  }
  if (has_date) iso[kDateBytes] = ' ';
  iso[at + 2] = iso[at + 5] = ':';
  return iso;
}

}  // namespace helios::sql::dialect::db2
