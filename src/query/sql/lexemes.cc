#include "query/sql/lexemes.h"

#include <algorithm>

#include "common/base/ascii.h"

namespace helios::sql {

namespace {

constexpr bool BeginsWord(char c) { return IsAsciiLetter(c) || c == '_' || (c & 0x80) != 0; }

// Only the dot changes how the next token is read. Each other sign comes as a kBad of one byte.
constexpr dialect::Lexer::Signs kDotAlone = [] {
  dialect::Lexer::Signs signs = {};
  for (auto& of_character : signs) of_character.fill(dialect::Word::kNoWord);
  signs['.'][0] = dialect::Word::kDot;
  return signs;
}();

Lexeme LexemeOf(const dialect::Token& token) {
  using enum dialect::TokenKind;
  switch (token.kind) {
    case kWord:
    case kVariable:
    case kSystemVariable:
      return Lexeme::kWord;
    case kName:
    case kStage:
      return Lexeme::kName;
    case kParameter:
      return Lexeme::kParameter;
    case kSign:
    case kBad:
      return token.text.size() == 1 ? Lexeme::kSign : Lexeme::kConstant;
    default:
      return Lexeme::kConstant;
  }
}

}  // namespace

LexemeScanner::LexemeScanner(std::string_view text, const Quoting& quoting) : text_(text) {
  if (quoting.has_value()) lexer_.emplace(text, *quoting, kDotAlone).Next(&next_);
}

Lexeme LexemeScanner::Next(bool expects_value, std::string_view* token) {
  const size_t begin = at_;
  const Lexeme lexeme =
      lexer_.has_value() ? ReadByLexer(expects_value) : ReadPostgreSql(expects_value);
  at_ = std::min(at_, text_.size());
  *token = text_.substr(begin, at_ - begin);
  return lexeme;
}

void LexemeScanner::SkipWhile(bool (*holds)(char)) {
  while (!AtEnd() && holds(text_[at_])) ++at_;
}

Lexeme LexemeScanner::ReadByLexer(bool expects_value) {
  if (at_ < next_.begin) {
    const bool is_blank = IsBlankOrControl(At(0));
    while (at_ < next_.begin && (!is_blank || IsBlankOrControl(At(0)))) ++at_;
    return is_blank ? Lexeme::kBlank : Lexeme::kComment;
  }
  if (expects_value && At(0) == '-' && IsDecimalDigit(At(1))) lexer_->Next(&next_);
  const Lexeme lexeme = IsBlankOrControl(At(0)) ? Lexeme::kBlank : LexemeOf(next_);
  at_ = next_.begin + next_.text.size();
  lexer_->Next(&next_);
  return lexeme;
}

Lexeme LexemeScanner::ReadPostgreSql(bool expects_value) {
  const char c = At(0);
  if (IsBlankOrControl(c)) {
    SkipWhile(IsBlankOrControl);
    return Lexeme::kBlank;
  }
  if (BeginsWord(c)) return ReadWord();
  if (SkipComment()) return Lexeme::kComment;
  if (IsDecimalDigit(c) || ((c == '.' || (c == '-' && expects_value)) && IsDecimalDigit(At(1)))) {
    return ReadNumber();
  }
  if (c == '\'') {
    SkipQuoted(/*has_backslashes=*/false);
    return Lexeme::kConstant;
  }
  if (c == '"') {
    SkipQuoted(/*has_backslashes=*/false);
    return Lexeme::kName;
  }
  if (c == '$' && SkipDollarText()) return Lexeme::kConstant;
  ++at_;
  if (c == '$' && IsDecimalDigit(At(0))) {
    SkipWhile(IsDecimalDigit);
    return Lexeme::kParameter;
  }
  return c == '?' && expects_value ? Lexeme::kParameter : Lexeme::kSign;
}

// A single letter before a quote says what kind of text follows: E'…', x'…'.
Lexeme LexemeScanner::ReadWord() {
  if (At(1) == '\'' && std::string_view("bBeEnNxX").find(At(0)) != std::string_view::npos) {
    const char kind = AsciiLower(text_[at_++]);
    SkipQuoted(kind == 'e');
    return Lexeme::kConstant;
  }
  SkipWhile([](char c) { return BeginsWord(c) || IsDecimalDigit(c) || c == '$'; });
  return Lexeme::kWord;
}

Lexeme LexemeScanner::ReadNumber() {
  ++at_;
  while (IsDecimalDigit(At(0)) || IsAsciiLetter(At(0)) || At(0) == '.' || At(0) == '_') {
    const bool has_sign = AsciiLower(At(0)) == 'e' && (At(1) == '-' || At(1) == '+');
    at_ += has_sign ? 2 : 1;
  }
  return Lexeme::kConstant;
}

void LexemeScanner::SkipQuoted(bool has_backslashes) {
  const char quote = text_[at_++];
  while (!AtEnd()) {
    const char c = text_[at_++];
    if ((c == '\\' && has_backslashes) || (c == quote && At(0) == quote)) {
      ++at_;
    } else if (c == quote) {
      return;
    }
  }
}

bool LexemeScanner::SkipDollarText() {
  if (IsDecimalDigit(At(1))) return false;
  size_t length = 1;
  while (BeginsWord(At(length)) || IsDecimalDigit(At(length))) ++length;
  if (At(length++) != '$') return false;
  const size_t end = text_.find(text_.substr(at_, length), at_ + length);
  at_ = end == std::string_view::npos ? text_.size() : end + length;
  return true;
}

bool LexemeScanner::SkipComment() {
  const char c = At(0);
  if (c == '-' && At(1) == '-') {
    SkipWhile([](char each) { return each != '\n' && each != '\r'; });
    return true;
  }
  if (c != '/' || At(1) != '*') return false;
  at_ += 2;
  for (size_t depth = 1; depth > 0 && !AtEnd();) {
    const bool ends = At(0) == '*' && At(1) == '/';
    const bool begins = At(0) == '/' && At(1) == '*';
    if (ends) --depth;
    if (begins) ++depth;
    at_ += ends || begins ? 2 : 1;
  }
  return true;
}

bool StaysInStatement(std::string_view text, const Quoting& quoting) {
  const std::string ended = std::string(text) + ";";
  LexemeScanner scanner(ended, quoting);
  for (std::string_view token; !scanner.AtEnd();) {
    if (scanner.Next(false, &token) == Lexeme::kSign && (token == ";" || token == "\\")) {
      return scanner.AtEnd();
    }
  }
  return false;
}

}  // namespace helios::sql
