#include "dialect/mysql/parser/normalize.h"

#include <charconv>

#include "common/types/type.h"
#include "dialect/common/parser/syntax.h"
#include "dialect/mysql/parser/readers.h"

namespace helios::sql::mysql {

namespace {

constexpr size_t kTextBytesMax = 4096;
constexpr size_t kConstantsMax = 200;

bool IsStatement(Word word) {
  return word == Word::kSelect || word == Word::kInsert || word == Word::kUpdate ||
         word == Word::kDelete;
}

// Behind these words constants are values, and no parts of names, types or clauses.
bool BeginsValues(Word word) {
  return word == Word::kWhere || word == Word::kSet || word == Word::kValues ||
         word == Word::kValue || word == Word::kOn;
}
bool EndsValues(Word word) {
  return word == Word::kSelect || word == Word::kOrder || word == Word::kGroup ||
         word == Word::kLimit || word == Word::kHaving || word == Word::kInterval ||
         word == Word::kCase || word == Word::kMatch;
}

// A constant behind one of these has a place of its own.
bool IsBeforeValue(Word word) {
  switch (word) {
    case Word::kEquals:
    case Word::kNullSafeEquals:
    case Word::kLess:
    case Word::kGreater:
    case Word::kLessEquals:
    case Word::kGreaterEquals:
    case Word::kNotEquals:
    case Word::kBangEquals:
    case Word::kPlus:
    case Word::kMinus:
    case Word::kStar:
    case Word::kComma:
    case Word::kLeftParen:
    case Word::kAnd:
    case Word::kOr:
    case Word::kBetween:
    case Word::kLike:
      return true;
    default:
      return false;
  }
}

// Whether a parenthesis behind the word holds values of the statement, and no arguments of a call.
bool IsBeforeList(const dialect::Token& token) {
  return token.kind == TokenKind::kSign || token.word == Word::kIn || BeginsValues(token.word) ||
         token.word == Word::kAnd || token.word == Word::kOr || token.word == Word::kNot;
}

Oid TypeOfNumber(const dialect::Token& token) {
  if (token.kind == TokenKind::kFloat) return type_oid::kFloat8;
  int64_t value = 0;
  const std::string_view text = token.text;
  const auto read = std::from_chars(text.data(), text.data() + text.size(), value);
  if (token.kind == TokenKind::kDecimal || read.ec != std::errc()) return type_oid::kNumeric;
  return value <= INT32_MAX ? type_oid::kInt4 : type_oid::kInt8;
}

class Normalizer {
 public:
  Normalizer(std::string_view sql, Modes modes)
      : sql_(sql), lexer_(sql, LexisOf(modes), SyntaxOf(modes).signs()) {}

  std::optional<NormalizedStatement> Run() {
    lexer_.Next(&token_);
    if (!IsStatement(token_.word)) return std::nullopt;
    for (; token_.kind != TokenKind::kEnd; lexer_.Next(&token_)) {
      if (!Read()) return std::nullopt;
      std::swap(token_, last_);
    }
    if (result_.constants.size() > kConstantsMax) return std::nullopt;
    result_.text += sql_.substr(copied_, end_ - copied_);
    return std::move(result_);
  }

 private:
  // False: the statement is not worth the look.
  bool Read() {
    if (is_over_) return token_.word == Word::kSemicolon;
    switch (token_.kind) {
      case TokenKind::kBad:
      case TokenKind::kParameter:
        return false;
      case TokenKind::kSign:
      case TokenKind::kWord:
        ReadWord();
        break;
      case TokenKind::kInteger:
      case TokenKind::kDecimal:
      case TokenKind::kFloat:
        if (MayLift()) Lift(std::string(token_.text), TypeOfNumber(token_));
        break;
      case TokenKind::kText:
        if (last_.kind == TokenKind::kText) return false;  // The two are one.
        if (MayLift()) Lift(std::move(token_.value), kInvalidOid);
        break;
      default:
        break;
    }
    if (!is_over_) end_ = token_.begin + token_.text.size();
    return true;
  }

  void ReadWord() {
    if (token_.word == Word::kSemicolon) is_over_ = true;
    if (BeginsValues(token_.word)) has_values_ = true;
    if (EndsValues(token_.word)) has_values_ = false;
    if (token_.word == Word::kLeftParen && (calls_ > 0 || !IsBeforeList(last_))) ++calls_;
    if (token_.word == Word::kRightParen && calls_ > 0) --calls_;
  }

  bool MayLift() const { return has_values_ && calls_ == 0 && IsBeforeValue(last_.word); }

  void Lift(std::string text, Oid type) {
    result_.text += sql_.substr(copied_, token_.begin - copied_);
    result_.text += '?';
    copied_ = token_.begin + token_.text.size();
    result_.constants.push_back({std::move(text), type});
  }

  const std::string_view sql_;
  dialect::Lexer lexer_;
  dialect::Token token_, last_;
  NormalizedStatement result_;
  size_t copied_ = 0;  // Bytes of the text that are in the result, or left out of it.
  size_t end_ = 0;     // Of the statement.
  int calls_ = 0;      // Parentheses that are open since the first one of a call.
  bool has_values_ = false;
  bool is_over_ = false;  // There has been a semicolon.
};

}  // namespace

std::optional<NormalizedStatement> Normalize(std::string_view sql, Modes modes) {
  if (sql.size() > kTextBytesMax) return std::nullopt;
  return Normalizer(sql, modes).Run();
}

}  // namespace helios::sql::mysql
