// Types in CAST, and the names of collations.
#include <ranges>

#include "common/base/ascii.h"
#include "common/base/error_reasons.h"
#include "common/catalog/mysql_collations.h"
#include "dialect/mysql/parser/readers.h"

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

template <typename... Numbers>
ast::ExprPtr MakeConversion(const char* function, ast::ExprPtr operand, int location,
                            Numbers... numbers) {
  return dialect::MakeCall({kSchema, function}, location, std::move(operand),
                           dialect::MakeInteger(numbers, location)...);
}

// Behind CHAR or BINARY. All texts are UTF-8, whatever character set is named.
ast::ExprPtr ReadString(Parser& parser, bool is_binary, ast::ExprPtr operand, int location) {
  const int length = ReadOptionalLength(parser);
  if (!is_binary && (parser.Take(Word::kCharset) || parser.Take(Word::kCharacter, Word::kSet))) {
    is_binary = parser.Take(Word::kBinary) || AsciiLower(parser.ReadText()) == "binary";
  }
  const char* const function = is_binary ? "_as_binary" : "_as_char";
  if (length < 0) return MakeConversion(function, std::move(operand), location);
  return MakeConversion(function, std::move(operand), location, length);
}

ast::ExprPtr ReadDecimal(Parser& parser, ast::ExprPtr operand, int location) {
  int64_t precision = 10, scale = 0;
  if (parser.Take(Word::kLeftParen)) {
    precision = parser.ReadWholeNumber();
    if (parser.Take(Word::kComma)) scale = parser.ReadWholeNumber();
    parser.Expect(Word::kRightParen);
  }
  constexpr int64_t kPrecisionMax = 65, kScaleMax = 30;
  if (precision > kPrecisionMax || scale > kScaleMax || scale > precision) parser.Fail();
  return MakeConversion("_as_decimal", std::move(operand), location, static_cast<int>(precision),
                        static_cast<int>(scale));
}

ast::ExprPtr ReadClock(Parser& parser, const char* function, ast::ExprPtr operand, int location) {
  constexpr int kDigitsMax = 6;
  const int digits = std::max(0, ReadOptionalLength(parser));
  if (digits > kDigitsMax) {
    parser.Fail(Error(ErrorCode::kInvalidParameterValue, ErrorReason::kPrecisionTooLarge)
                    .Message("Too-big precision {} specified. Maximum is 6.", digits));
  }
  return MakeConversion(function, std::move(operand), location, digits);
}

bool TakeOneOf(Parser& parser, std::initializer_list<Word> words) {
  return std::ranges::any_of(words, [&parser](Word word) { return parser.Take(word); });
}

}  // namespace

ast::ExprPtr ReadCastTarget(Parser& parser, ast::ExprPtr operand, int location) {
  const char* function = "_as_double";
  if (parser.Is(Word::kSigned) || parser.Is(Word::kUnsigned)) {
    function = parser.Is(Word::kSigned) ? "_as_signed" : "_as_unsigned";
    parser.Advance();
    TakeOneOf(parser, {Word::kInteger, Word::kInt});
  } else if (TakeOneOf(parser, {Word::kChar, Word::kCharacter, Word::kNchar})) {
    return ReadString(parser, /*is_binary=*/false, std::move(operand), location);
  } else if (parser.Take(Word::kBinary)) {
    return ReadString(parser, /*is_binary=*/true, std::move(operand), location);
  } else if (TakeOneOf(parser, {Word::kDecimal, Word::kDec})) {
    return ReadDecimal(parser, std::move(operand), location);
  } else if (parser.Take(Word::kDatetime)) {
    return ReadClock(parser, "_as_datetime", std::move(operand), location);
  } else if (parser.Take(Word::kTime)) {
    return ReadClock(parser, "_as_time", std::move(operand), location);
  } else if (parser.Take(Word::kDate)) {
    function = "date";
  } else if (parser.Take(Word::kJson)) {
    function = "_as_json";
  } else if (parser.Take(Word::kYear)) {
    function = "_as_year";
  } else if (parser.Take(Word::kFloat)) {
    constexpr int kSingleDigitsMax = 24;
    if (ReadOptionalLength(parser) <= kSingleDigitsMax) function = "_as_float";
  } else if (parser.Take(Word::kDouble)) {
    parser.Take(Word::kPrecision);
  } else {
    parser.Expect(Word::kReal);
  }
  return MakeConversion(function, std::move(operand), location);
}

ast::ExprPtr ReadColumnAsCast(Parser& parser, ast::ExprPtr operand, int location) {
  using enum Word;
  if (TakeOneOf(parser, {kInt, kInteger, kTinyint, kSmallint, kMediumint, kBigint})) {
    ReadOptionalLength(parser);
    const char* const function = parser.Take(kUnsigned) ? "_as_unsigned" : "_as_signed";
    return MakeConversion(function, std::move(operand), location);
  }
  if (TakeOneOf(parser, {kVarchar, kText, kTinytext, kMediumtext, kLongtext})) {
    return ReadString(parser, /*is_binary=*/false, std::move(operand), location);
  }
  if (parser.Take(kNumeric)) return ReadDecimal(parser, std::move(operand), location);
  if (parser.Take(kTimestamp)) {
    return ReadClock(parser, "_as_datetime", std::move(operand), location);
  }
  return ReadCastTarget(parser, std::move(operand), location);
}

ast::ExprPtr ReadCharacterSetAsCast(Parser& parser, ast::ExprPtr operand, int location) {
  const bool is_binary = parser.Take(Word::kBinary) || AsciiLower(parser.ReadText()) == "binary";
  return MakeConversion(is_binary ? "_as_binary" : "_as_char", std::move(operand), location);
}

ast::NameList CollationOf(std::string_view name) {
  std::string lower = AsciiLower(name);
  if (lower.starts_with("utf8_")) lower.insert(4, "mb3");
  for (const catalog::MySqlCollation& known : std::views::reverse(catalog::MySqlCollations())) {
    if (known.shown() == lower) return {"pg_catalog", std::string(known.name)};
  }
  if (lower.ends_with("_bin")) return {"pg_catalog", "C"};
  // Case and accents count, and the order is Unicode's own.
  if (lower.ends_with("_0900_as_cs")) return {"pg_catalog", "und-x-icu"};
  // The languages of Latin-1 have the rules of Unicode.
  if (lower.starts_with("latin1_") && lower.ends_with("_ci")) lower = "utf8mb4_general_ci";
  return {"pg_catalog", lower};
}

ast::NameList DefaultCollationOf(std::string_view charset) {
  const std::string lower = AsciiLower(charset);
  if (lower == "utf8" || lower == "utf8mb3" || lower == "ascii")
    return CollationOf(lower + "_general_ci");
  if (lower == "latin1") return CollationOf("latin1_swedish_ci");
  return CollationOf(lower == "binary" ? lower : kDefaultCollation);
}

std::string ReadCharsetName(Parser& parser) {
  return parser.Take(Word::kBinary) ? "binary" : parser.ReadText();
}

}  // namespace helios::sql::mysql
