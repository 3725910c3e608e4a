// Types in CAST, and the names of collations.
#include "base/ascii.h"
#include "sql/dialect/mysql/readers.h"

namespace helios::sql::mysql {

namespace {

constexpr int64_t kLengthMax = 10485760;  // Of PostgreSQL's varchar.

// `(n)`; -1: it is not there.
int ReadOptionalLength(Parser& parser) {
  if (!parser.Take(Word::kLeftParen)) return -1;
  const int64_t length = parser.ReadWholeNumber();
  parser.Expect(Word::kRightParen);
  if (length > kLengthMax) parser.Fail();
  return static_cast<int>(length);
}

// CHARACTER SET x and the like, behind CHAR(n). All texts are UTF-8.
void ReadCharacterSet(Parser& parser) {
  if (parser.Take(Word::kCharset) || parser.Take(Word::kCharacter, Word::kSet)) parser.ReadText();
}

ast::TypeName ReadDecimal(Parser& parser, int location) {
  int64_t precision = 10, scale = 0;
  if (parser.Take(Word::kLeftParen)) {
    precision = parser.ReadWholeNumber();
    if (parser.Take(Word::kComma)) scale = parser.ReadWholeNumber();
    parser.Expect(Word::kRightParen);
  }
  constexpr int64_t kPrecisionMax = 65, kScaleMax = 30;
  if (precision > kPrecisionMax || scale > kScaleMax || scale > precision) parser.Fail();
  return dialect::MakeType("numeric", location,
                           {static_cast<int>(precision), static_cast<int>(scale)});
}

ast::TypeName MakeWithLength(const char* type, int length, int location) {
  return length < 0 ? dialect::MakeType(type, location)
                    : dialect::MakeType(type, location, {length});
}

}  // namespace

ast::ExprPtr ReadCastTarget(Parser& parser, ast::ExprPtr operand, int location) {
  auto cast = Make<ast::Cast>(location);
  cast->operand = std::move(operand);
  const int at = parser.location();
  if (parser.Take(Word::kSigned)) {
    if (!parser.Take(Word::kInteger)) parser.Take(Word::kInt);
    cast->type = dialect::MakeType("int8", at);
  } else if (parser.Take(Word::kUnsigned)) {
    if (!parser.Take(Word::kInteger)) parser.Take(Word::kInt);
    return dialect::MakeCall({kSchema, "to_unsigned"}, location, std::move(cast->operand));
  } else if (parser.Take(Word::kChar) || parser.Take(Word::kCharacter) ||
             parser.Take(Word::kNchar)) {
    const int length = ReadOptionalLength(parser);
    ReadCharacterSet(parser);
    cast->type = MakeWithLength(length < 0 ? "text" : "varchar", length, at);
  } else if (parser.Take(Word::kBinary)) {
    const int length = ReadOptionalLength(parser);
    cast->type = dialect::MakeType("bytea", at);
    if (length >= 0) {
      return dialect::MakeCall({kSchema, "fit_bytes"}, location, std::move(cast),
                               dialect::MakeInteger(length, at));
    }
  } else if (parser.Take(Word::kDecimal) || parser.Take(Word::kDec)) {
    cast->type = ReadDecimal(parser, at);
  } else if (parser.Take(Word::kDate)) {
    cast->type = dialect::MakeType("date", at);
  } else if (parser.Take(Word::kDatetime)) {
    cast->type = MakeWithLength("timestamp", std::max(0, ReadOptionalLength(parser)), at);
  } else if (parser.Take(Word::kTime)) {
    cast->type = MakeWithLength("time", std::max(0, ReadOptionalLength(parser)), at);
  } else if (parser.Take(Word::kJson)) {
    cast->type = dialect::MakeType("jsonb", at);
  } else if (parser.Take(Word::kDouble)) {
    parser.Take(Word::kPrecision);
    cast->type = dialect::MakeType("float8", at);
  } else if (parser.Take(Word::kReal)) {
    cast->type = dialect::MakeType("float8", at);
  } else if (parser.Take(Word::kFloat)) {
    constexpr int kSingleDigitsMax = 24;
    cast->type =
        dialect::MakeType(ReadOptionalLength(parser) > kSingleDigitsMax ? "float8" : "float4", at);
  } else if (parser.Take(Word::kYear)) {
    cast->type = dialect::MakeType("int4", at);
  } else {
    parser.Fail();
  }
  return cast;
}

ast::NameList CollationOf(std::string_view name) {
  std::string lower = AsciiLower(name);
  if (lower == "binary" || lower.ends_with("_bin")) return {"pg_catalog", "C"};
  // All texts are UTF-8. The older character sets have the rules of the general collation.
  for (const std::string_view prefix : {"utf8_", "utf8mb3_"}) {
    if (lower.starts_with(prefix)) lower.replace(0, prefix.size(), "utf8mb4_");
  }
  const bool is_older = lower.starts_with("latin1_") || lower.starts_with("ascii_");
  if (is_older && lower.ends_with("_ci")) lower = "utf8mb4_general_ci";
  return {"pg_catalog", lower};
}

}  // namespace helios::sql::mysql
