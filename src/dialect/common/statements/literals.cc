// Operands that begin with a word of the grammar: casts, intervals, values of the session.
#include <algorithm>
#include <charconv>

#include "common/base/ascii.h"
#include "dialect/common/functions/kernels/conversions.h"
#include "dialect/common/statements/readers.h"

namespace helios::sql::dialect::warehouse {

namespace {

// Appends "3 day " as PostgreSQL reads it. False: the unit is none of an interval.
bool AppendSpan(std::string_view count, std::string_view unit, std::string* text) {
  constexpr std::string_view kPlain[] = {"year",   "month",  "week",        "day",        "hour",
                                         "minute", "second", "millisecond", "microsecond"};
  const bool is_quarter = unit == "quarter";
  if (!is_quarter && std::ranges::find(kPlain, unit) == std::end(kPlain)) return false;
  if (!is_quarter) {
    *text += fmt::format("{} {} ", count, unit);
    return true;
  }
  int32_t quarters = 0;
  const char* const end = count.data() + count.size();
  if (std::from_chars(count.data(), end, quarters).ptr != end) return false;
  *text += fmt::format("{} month ", int64_t{quarters} * 3);
  return true;
}

// '1 year, 3 d'. What has other forms is left to PostgreSQL.
std::string SpansOfText(const std::string& written, Vendor vendor) {
  std::string blanked = written;
  std::ranges::replace(blanked, ',', ' ');
  std::vector<std::string_view> words = SplitAt(blanked, ' ');
  std::erase(words, "");
  if (words.size() == 1) words.emplace_back("second");
  std::string text;
  for (size_t i = 0; i < words.size(); i += 2) {
    if (i + 1 == words.size() || !AppendSpan(words[i], UnitNamed(words[i + 1], vendor), &text)) {
      return written;
    }
  }
  return text;
}

// A unit in its full name, which no alias has; empty: none is here.
std::string_view TakeIntervalUnit(Parser& parser) {
  if (!parser.Is(TokenKind::kWord)) return "";
  const std::string word = AsciiLower(parser.token().text);
  const std::string_view unit = UnitNamed(word, FlavorOf(parser).vendor);
  if (unit.empty() || (word != unit && word != std::string(unit) + "s")) return "";
  parser.Advance();
  return unit;
}

bool BeginsCount(Parser& parser) {
  return parser.Is(TokenKind::kText) || parser.Is(TokenKind::kInteger) ||
         parser.Is(TokenKind::kDecimal);
}

// '1 2:03' DAY TO MINUTE, behind TO. A sign holds for all fields.
std::string SpansOfRange(Parser& parser, std::string count, std::string_view first) {
  const std::string_view last = TakeIntervalUnit(parser);
  if (last.empty()) parser.Fail();
  if (first == "day" && last == "hour") count += ":00";
  const bool is_negative = count.starts_with('-');
  if (first == "minute") count.insert(is_negative ? 1 : 0, "0:");
  const size_t blank = count.find(' ');
  if (is_negative && blank != std::string::npos) count.insert(blank + 1, "-");
  return count;
}

// Reads the names that a text holds, by the dialect's own rules.
ast::NameList NamesInText(Parser& parser, const std::string& text) {
  Parser inner(text, parser.syntax(), parser.lexis());
  ast::NameList names;
  do {
    names.push_back(inner.ReadLabel());
  } while (inner.Take(Word::kDot));
  if (inner.has_failed() || !inner.AtEnd()) {
    parser.Fail(Error(ErrorCode::kSyntaxError).Message("invalid identifier '{}'", text));
  }
  return names;
}

}  // namespace

ast::ExprPtr ReadCast(Parser& parser, const Prefix& prefix) {
  const int location = parser.location();
  parser.Advance();
  parser.Expect(Word::kLeftParen);
  ast::ExprPtr value = ReadExpr(parser);
  parser.Expect(Word::kAs);
  value =
      FlavorOf(parser).read_cast(parser, std::move(value), prefix.word == Word::kTryCast, location);
  parser.Expect(Word::kRightParen);
  parser.AddHeight();
  return value;
}

ast::ExprPtr ReadInterval(Parser& parser, const Prefix&) {
  const Token& ahead = parser.Ahead();
  const bool is_literal = ahead.kind == TokenKind::kText || ahead.kind == TokenKind::kInteger ||
                          ahead.kind == TokenKind::kDecimal ||
                          (ahead.word == Word::kMinus && !IsSnowflake(parser));
  if (!is_literal) return ReadNamed(parser);
  const int location = parser.location();
  parser.Advance();
  std::string text;
  do {
    std::string count = parser.Take(Word::kMinus) ? "-" : "";
    const bool is_text = parser.Is(TokenKind::kText);
    if (!BeginsCount(parser)) parser.Fail();
    count += is_text ? std::string_view(parser.token().value) : parser.token().text;
    parser.Advance();
    const std::string_view unit = TakeIntervalUnit(parser);
    if (unit.empty() && is_text) {
      text += SpansOfText(count, FlavorOf(parser).vendor);
      break;
    }
    if (parser.Take(Word::kTo)) {
      text += SpansOfRange(parser, std::move(count), unit);
    } else if (!AppendSpan(count, unit, &text)) {
      parser.Fail();
    }
  } while (BeginsCount(parser));
  return MakeCast(MakeText(std::move(text), location), "interval", location);
}

ast::ExprPtr ReadSessionValue(Parser& parser, const Prefix& prefix) {
  using Kind = ast::SqlValueKind;
  const Word word = prefix.word;
  auto value = Make<ast::SqlValue>(parser.location());
  const bool is_local = word == Word::kLocaltimestamp && !IsSnowflake(parser);
  value->value = word == Word::kCurrentDate                               ? Kind::kCurrentDate
                 : word == Word::kCurrentUser                             ? Kind::kSessionUser
                 : word == Word::kCurrentTime || word == Word::kLocaltime ? Kind::kLocalTime
                 : is_local                                               ? Kind::kLocalTimestamp
                                                                          : Kind::kCurrentTimestamp;
  parser.Advance();
  if (!parser.Take(Word::kLeftParen)) return value;
  if (word == Word::kCurrentUser) {
    ast::ExprPtr own = FlavorOf(parser).read_session_call(parser, TextOf(word), value->location);
    if (own != nullptr) return own;
  }
  constexpr int64_t kDigitsMax = 6;
  if (parser.Is(TokenKind::kInteger) && word != Word::kCurrentDate && word != Word::kCurrentUser) {
    value->precision = static_cast<int>(std::min(parser.ReadWholeNumber(), kDigitsMax));
  }
  parser.Expect(Word::kRightParen);
  return value;
}

ast::ExprPtr ReadDefaultOrName(Parser& parser, const Prefix& prefix) {
  if (!parser.IsAhead(Word::kDot)) return ReadDefault(parser, prefix);
  ast::ExprPtr named = ReadNamed(parser);
  auto* const call = ast::TryAs<ast::FunctionCall>(named.get());
  if (!IsSnowflake(parser) && call != nullptr) call->name[0] = "public";
  return named;
}

bool ReadIdentifier(Parser& parser, ast::NameList* names) {
  if (!parser.Take(Word::kIdentifier, Word::kLeftParen)) return false;
  if (!parser.Is(TokenKind::kText)) parser.Refuse("IDENTIFIER of a variable or a parameter");
  std::string text;
  do {
    text += parser.token().value;
    if (!parser.Is(TokenKind::kText)) parser.Refuse("IDENTIFIER of an expression");
    parser.Advance();
  } while (parser.Take(Word::kBarBar));
  *names = NamesInText(parser, text);
  parser.Expect(Word::kRightParen);
  return true;
}

ast::ExprPtr ReadIdentifierExpr(Parser& parser, const Prefix&) {
  const int location = parser.location();
  ast::NameList names = parser.ReadNames();
  if (!parser.Take(Word::kLeftParen)) return MakeColumn(std::move(names), location);
  return ReadFunctionCall(parser, std::move(names), location);
}

ast::ExprPtr ReadTypedLiteral(Parser& parser) {
  const bool is_zoned = parser.Is("timestamp_ltz") || parser.Is("timestamp_tz") ||
                        (parser.Is(Word::kTimestamp) && !IsSnowflake(parser));
  const char* const type = is_zoned ? "timestamptz"
                           : parser.Is(Word::kTimestamp) || parser.Is("timestamp_ntz") ? "timestamp"
                           : parser.Is(Word::kDate)                                    ? "date"
                           : parser.Is(Word::kTime)                                    ? "time"
                                                                                       : nullptr;
  if (type == nullptr || parser.Ahead().kind != TokenKind::kText) return nullptr;
  const int location = parser.location();
  parser.Advance();
  const int text_location = parser.location();
  return MakeCast(MakeText(expr::WithoutNanoseconds(parser.ReadText()), text_location), type,
                  location);
}

ast::ExprPtr MakeParameter(int number, int location) {
  auto parameter = Make<ast::Parameter>(location);
  parameter->number = number;
  return parameter;
}

ast::ExprPtr ReadSharedSpecial(Parser& parser) {
  const int location = parser.location();
  ast::ExprPtr value = MakeNull(location);
  if (parser.Is(TokenKind::kParameter)) {
    value = MakeParameter(parser.NextParameter(), location);
  } else if (parser.Is(TokenKind::kHex)) {
    value = MakeCast(MakeText("\\x" + parser.token().value, location), "bytea", location);
  } else {
    parser.Fail();
  }
  parser.Advance();
  return value;
}

}  // namespace helios::sql::dialect::warehouse
