// Literals that only MySQL writes so, and variables.
#include "common/base/ascii.h"
#include "common/base/error_reasons.h"
#include "dialect/mysql/parser/readers.h"
#include "dialect/mysql/rules/datetime_text.h"
#include "dialect/mysql/system_views/variables.h"

namespace helios::sql::mysql {

using dialect::MakeCall;
using dialect::MakeCast;
using dialect::MakeText;

namespace {

std::string HexOf(std::string_view bytes) {
  constexpr std::string_view kDigits = "0123456789abcdef";
  std::string hex;
  hex.reserve(bytes.size() * 2);
  for (const char c : bytes) {
    hex.push_back(kDigits[static_cast<uint8_t>(c) >> 4]);
    hex.push_back(kDigits[static_cast<uint8_t>(c) & 15]);
  }
  return hex;
}

// Whole bytes, with zeros before the digits.
std::string HexOfBits(std::string_view bits) {
  std::string bytes;
  for (size_t end = bits.size(); end > 0; end = end > 8 ? end - 8 : 0) {
    uint8_t byte = 0;
    for (size_t at = end > 8 ? end - 8 : 0; at < end; ++at) {
      byte = static_cast<uint8_t>(byte << 1 | (bits[at] - '0'));
    }
    bytes.insert(bytes.begin(), static_cast<char>(byte));
  }
  return HexOf(bytes);
}

// Texts of other character sets would need other bytes. What is ASCII is the same in all.
bool IsCharacterSet(std::string_view name) {
  static constexpr std::string_view kKnown[] = {"utf8mb4", "utf8mb3", "utf8", "ascii", "latin1"};
  return std::ranges::find(kKnown, name) != std::end(kKnown);
}

// Behind `_name`: the text, or bytes.
ast::ExprPtr ReadIntroduced(Parser& parser, std::string_view name, int location) {
  const bool is_binary = name == "binary";
  const bool is_text = parser.Is(TokenKind::kText);
  if (!is_text) {
    ast::ExprPtr bytes = ReadSpecial(parser);
    return is_binary ? std::move(bytes) : MakeCast(std::move(bytes), "text", location);
  }
  std::string text = parser.token().value;
  parser.Advance();
  return is_binary ? MakeBytes(HexOf(text), location) : MakeText(std::move(text), location);
}

// The text behind DATE, TIME or TIMESTAMP, as a literal that PostgreSQL reads in the same way.
ast::ExprPtr ReadTemporal(Parser& parser, std::string_view type, int location) {
  const std::string text = parser.ReadText();
  const size_t point = text.find('.', text.rfind(':'));
  const int digits = point == std::string::npos
                         ? 0
                         : static_cast<int>(std::min<size_t>(text.size() - point - 1, 6));
  if (type == "time") {
    if (ReadMySqlTime(text).has_value()) {
      return MakeCall({kSchema, "_as_time"}, location, MakeText(text, location),
                      dialect::MakeInteger(digits, location));
    }
  } else if (const auto read = ReadMySqlDateTime(text);
             read && read->has_time != (type == "date")) {
    const std::string iso = !IsFiniteTimestamp(read->timestamp) ? "-infinity"
                            : read->has_time ? MySqlDateTimeText(read->timestamp, digits)
                                             : MySqlDateText(DateFromTimestamp(read->timestamp));
    return MakeCast(MakeText(iso, location), std::string(type), location,
                    read->has_time ? digits : -1);
  }
  parser.Fail(Error(ErrorCode::kDataException, ErrorReason::kInvalidDatetimeLiteral)
                  .Message("Incorrect {} value: '{}'",
                           type == "timestamp" ? "DATETIME" : AsciiUpper(type), text));
  return dialect::MakeNull(location);
}

}  // namespace

ast::ExprPtr MakeBytes(std::string_view hex, int location) {
  return MakeCast(MakeText("\\x" + std::string(hex), location), "bytea", location);
}

ast::ExprPtr ReadLiteral(Parser& parser) {
  const int location = parser.location();
  const std::string word = AsciiLower(parser.token().text);
  if (word.size() > 1 && word[0] == '_') {
    const std::string_view name = std::string_view(word).substr(1);
    if (name != "binary" && !IsCharacterSet(name)) return nullptr;
    parser.Advance();
    return ReadIntroduced(parser, name, location);
  }
  const char* const type = word == "date"        ? "date"
                           : word == "time"      ? "time"
                           : word == "timestamp" ? "timestamp"
                                                 : nullptr;
  if (type == nullptr || parser.Ahead().kind != TokenKind::kText) return nullptr;
  parser.Advance();
  return ReadTemporal(parser, type, location);
}

ast::ExprPtr ReadBraces(Parser& parser, const Prefix&) {
  const int location = parser.location();
  parser.Advance();
  const std::string word = AsciiLower(parser.token().text);
  const char* const type = word == "d"    ? "date"
                           : word == "t"  ? "time"
                           : word == "ts" ? "timestamp"
                                          : nullptr;
  ast::ExprPtr value;
  if (type != nullptr && parser.Ahead().kind == TokenKind::kText) {
    parser.Advance();
    value = ReadTemporal(parser, type, location);
  } else {
    if (parser.Is(TokenKind::kWord)) parser.Advance();
    value = dialect::ReadExpr(parser);
  }
  parser.Expect(Word::kRightBrace);
  return value;
}

ast::ExprPtr ReadSpecial(Parser& parser) {
  const dialect::Token& token = parser.token();
  const int location = token.location;
  ast::ExprPtr value;
  switch (token.kind) {
    case TokenKind::kHex:
      value = MakeBytes(token.value.size() % 2 == 0 ? token.value : "0" + token.value, location);
      break;
    case TokenKind::kBits:
      value = MakeBytes(HexOfBits(token.value), location);
      break;
    case TokenKind::kVariable:
      value = MakeCall({kSchema, "user_variable"}, location,
                       MakeText(AsciiLower(token.value), location));
      break;
    case TokenKind::kSystemVariable:
      return ReadSystemVariable(parser);
    case TokenKind::kParameter: {
      auto parameter = Make<ast::Parameter>(location);
      parameter->number = parser.NextParameter();
      value = std::move(parameter);
      break;
    }
    default:
      parser.Fail();
      return dialect::MakeNull(location);
  }
  parser.Advance();
  return value;
}

}  // namespace helios::sql::mysql
