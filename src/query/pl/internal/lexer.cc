#include "query/pl/internal/lexer.h"

#include <algorithm>
#include <charconv>

#include "common/base/check.h"
#include "common/types/text.h"

namespace helios::pl {
namespace {

bool IsDigit(char c) { return c >= '0' && c <= '9'; }
bool IsWordStart(char c) { return IsAsciiLetter(c) || c == '_' || static_cast<uint8_t>(c) >= 0x80; }
bool IsWordPart(char c) { return IsWordStart(c) || IsDigit(c) || c == '$'; }
bool IsOperatorPart(char c) {
  return std::string_view("~!@#^&|`?+-*/%<>=").find(c) != std::string_view::npos;
}

// Without the doubling of the quote that surrounds it.
std::string Undouble(std::string_view text, char quote) {
  std::string plain;
  plain.reserve(text.size());
  for (size_t i = 0; i < text.size(); ++i) {
    plain.push_back(text[i]);
    if (text[i] == quote) ++i;
  }
  return plain;
}

void AppendUtf8(uint32_t code, std::string* out) {
  const auto push = [out](uint32_t byte) { out->push_back(static_cast<char>(byte)); };
  if (code < 0x80) {
    push(code);
  } else if (code < 0x800) {
    push(0xc0 | code >> 6);
    push(0x80 | (code & 0x3f));
  } else if (code < 0x10000) {
    push(0xe0 | code >> 12);
    push(0x80 | (code >> 6 & 0x3f));
    push(0x80 | (code & 0x3f));
  } else {
    push(0xf0 | code >> 18);
    push(0x80 | (code >> 12 & 0x3f));
    push(0x80 | (code >> 6 & 0x3f));
    push(0x80 | (code & 0x3f));
  }
}

// A number of at most `digits_max` digits at the beginning of `text`, which loses them.
uint32_t TakeNumber(std::string_view* text, int base, size_t digits_max) {
  uint32_t number = 0;
  const char* const end = text->data() + std::min(digits_max, text->size());
  const auto read = std::from_chars(text->data(), end, number, base);
  text->remove_prefix(static_cast<size_t>(read.ptr - text->data()));
  return number;
}

// The inside of E'...'.
Result<std::string> Unescape(std::string_view text) {
  std::string plain;
  while (!text.empty()) {
    const char c = text.front();
    text.remove_prefix(1);
    if (c == '\'') text.remove_prefix(1);  // Doubled.
    if (c != '\\' || text.empty()) {
      plain.push_back(c);
      continue;
    }
    const char escaped = text.front();
    constexpr std::string_view kLetters = "bfnrtv";
    constexpr std::string_view kMeanings = "\b\f\n\r\t\v";
    if (const size_t letter = kLetters.find(escaped); letter != std::string_view::npos) {
      plain.push_back(kMeanings[letter]);
      text.remove_prefix(1);
    } else if (escaped >= '0' && escaped <= '7') {
      plain.push_back(static_cast<char>(TakeNumber(&text, 8, 3)));
    } else if (escaped == 'x' || escaped == 'u' || escaped == 'U') {
      const size_t digit_count = escaped == 'x' ? 2 : (escaped == 'u' ? 4 : 8);
      text.remove_prefix(1);
      const size_t size = text.size();
      const uint32_t code = TakeNumber(&text, 16, digit_count);
      const size_t read = size - text.size();
      if (escaped == 'x') {
        plain.push_back(read == 0 ? 'x' : static_cast<char>(code));
      } else if (read != digit_count || code == 0 || code > 0x10ffff) {
        return Error(ErrorCode::kInvalidEscapeSequence)
            .Message("invalid Unicode escape")
            .Hint("Unicode escapes must be \\uXXXX or \\UXXXXXXXX.");
      } else {
        AppendUtf8(code, &plain);
      }
    } else {
      plain.push_back(escaped);
      text.remove_prefix(1);
    }
  }
  HELIOS_TRY(ValidateUtf8(plain));
  return plain;
}

}  // namespace

const Token& Lexer::Peek(size_t ahead) {
  HELIOS_CHECK(ahead < kLookaheadMax);
  while (ahead_count_ <= ahead) {
    ahead_[(ahead_begin_ + ahead_count_) % kLookaheadMax] = Scan();
    ++ahead_count_;
  }
  return ahead_[(ahead_begin_ + ahead) % kLookaheadMax];
}

Token Lexer::Next() {
  const Token token = Peek();
  ahead_begin_ = (ahead_begin_ + 1) % kLookaheadMax;
  --ahead_count_;
  last_end_ = token.end;
  return token;
}

std::string Lexer::Name(const Token& token) const {
  const std::string_view text = Text(token);
  std::string name = token.kind == Token::Kind::kQuotedName
                         ? Undouble(text.substr(1, text.size() - 2), '"')
                         : AsciiLower(text);
  name.resize(TruncateName(name).size());
  return name;
}

Result<std::string> Lexer::StringValue(const Token& token) const {
  HELIOS_CHECK(token.kind == Token::Kind::kString);
  std::string_view text = Text(token);
  if (text.front() == '$') {
    const size_t tag_bytes = text.find('$', 1) + 1;
    return std::string(text.substr(tag_bytes, text.size() - 2 * tag_bytes));
  }
  const bool has_escapes = AsciiLower(text.front()) == 'e';
  if (text.front() != '\'') text.remove_prefix(1);
  text = text.substr(1, text.size() - 2);
  if (has_escapes) return Unescape(text);
  return Undouble(text, '\'');
}

template <typename Predicate>
int Lexer::Count(Mark* mark, size_t byte_offset, Predicate counts) {
  const size_t offset = std::min(byte_offset, text_.size());
  const char* const begin = text_.data() + std::min(offset, mark->byte_offset);
  const char* const end = text_.data() + std::max(offset, mark->byte_offset);
  const auto between = static_cast<int>(std::count_if(begin, end, counts));
  mark->count += offset < mark->byte_offset ? -between : between;
  mark->byte_offset = offset;
  return mark->count;
}

int Lexer::CharOffset(size_t byte_offset) {
  // Each character has one byte that does not continue another.
  return Count(&char_mark_, byte_offset,
               [](char c) { return (static_cast<uint8_t>(c) & 0xc0) != 0x80; });
}

int Lexer::LineOf(size_t byte_offset) {
  return Count(&line_mark_, byte_offset, [](char c) { return c == '\n'; }) + 1;
}

void Lexer::Fail(size_t begin, std::string_view what) {
  if (status_.ok()) {
    status_ = Error(ErrorCode::kSyntaxError)
                  .Message("{} at or near \"{}\"", what, text_.substr(begin))
                  .Position(CharOffset(begin) + 1);
  }
  at_ = text_.size();
}

Token Lexer::Scan() {
  SkipSpace();
  Token token;
  token.begin = static_cast<uint32_t>(at_);
  if (at_ < text_.size()) token.kind = ScanOne();
  if (!status_.ok()) token.kind = Token::Kind::kEnd;
  token.end = static_cast<uint32_t>(at_);
  return token;
}

void Lexer::SkipSpace() {
  while (at_ < text_.size()) {
    if (IsSpace(text_[at_])) {
      ++at_;
    } else if (At(0) == '-' && At(1) == '-') {
      at_ = std::min(text_.find('\n', at_), text_.size());
    } else if (At(0) == '/' && At(1) == '*') {
      SkipBlockComment();
    } else {
      return;
    }
  }
}

void Lexer::SkipBlockComment() {
  const size_t begin = at_;
  size_t depth = 0;
  do {
    if (at_ >= text_.size()) return Fail(begin, "unterminated /* comment");
    if (At(0) == '/' && At(1) == '*') {
      ++depth;
      at_ += 2;
    } else if (At(0) == '*' && At(1) == '/') {
      --depth;
      at_ += 2;
    } else {
      ++at_;
    }
  } while (depth > 0);
}

Token::Kind Lexer::ScanOne() {
  const char c = At(0);
  if (c == '\'') return ScanQuoted('\'', false, Token::Kind::kString, "quoted string");
  if (c == '"') return ScanQuoted('"', false, Token::Kind::kQuotedName, "quoted identifier");
  if (c == '$') return ScanDollar();
  if (IsDigit(c) || (c == '.' && IsDigit(At(1)))) return ScanNumber();
  if (IsWordStart(c)) return ScanWord();
  return ScanSign();
}

Token::Kind Lexer::ScanWord() {
  const char first = AsciiLower(At(0));
  if (At(1) == '\'' && std::string_view("enbx").find(first) != std::string_view::npos) {
    ++at_;
    const bool is_text = first == 'e' || first == 'n';
    return ScanQuoted('\'', first == 'e',
                      is_text ? Token::Kind::kString : Token::Kind::kOtherLiteral, "quoted string");
  }
  if (first == 'u' && At(1) == '&' && (At(2) == '\'' || At(2) == '"')) {
    at_ += 2;
    return At(0) == '"' ? ScanQuoted('"', false, Token::Kind::kUnicodeName, "quoted identifier")
                        : ScanQuoted('\'', false, Token::Kind::kOtherLiteral, "quoted string");
  }
  while (at_ < text_.size() && IsWordPart(text_[at_])) ++at_;
  return Token::Kind::kWord;
}

// 1, 1.5, .5, 1e-3. The first of two dots ends the number, as in 1..10.
Token::Kind Lexer::ScanNumber() {
  Token::Kind kind = Token::Kind::kInteger;
  while (IsDigit(At(0))) ++at_;
  if (At(0) == '.' && At(1) != '.') {
    kind = Token::Kind::kNumber;
    ++at_;
    while (IsDigit(At(0))) ++at_;
  }
  const size_t sign = At(1) == '+' || At(1) == '-' ? 1 : 0;
  if (AsciiLower(At(0)) == 'e' && IsDigit(At(1 + sign))) {
    kind = Token::Kind::kNumber;
    at_ += 1 + sign;
    while (IsDigit(At(0))) ++at_;
  }
  return kind;
}

// $1, $$text$$ or $tag$text$tag$.
Token::Kind Lexer::ScanDollar() {
  const size_t begin = at_++;
  if (IsDigit(At(0))) {
    while (IsDigit(At(0))) ++at_;
    return Token::Kind::kParameter;
  }
  if (IsWordStart(At(0))) {
    while (at_ < text_.size() && text_[at_] != '$' && IsWordPart(text_[at_])) ++at_;
  }
  if (At(0) != '$') {
    at_ = begin + 1;
    return Token::Kind::kSign;
  }
  ++at_;
  const std::string_view tag = text_.substr(begin, at_ - begin);
  const size_t end = text_.find(tag, at_);
  if (end == std::string_view::npos) {
    Fail(begin, "unterminated dollar-quoted string");
  } else {
    at_ = end + tag.size();
  }
  return Token::Kind::kString;
}

Token::Kind Lexer::ScanQuoted(char quote, bool has_escapes, Token::Kind kind,
                              std::string_view what) {
  const size_t begin = at_++;
  while (at_ < text_.size()) {
    const char c = text_[at_++];
    if (has_escapes && c == '\\') {
      ++at_;
    } else if (c == quote) {
      if (At(0) != quote) {
        if (quote == '"' && at_ == begin + 2) Fail(begin, "zero-length delimited identifier");
        return kind;
      }
      ++at_;
    }
  }
  Fail(begin, std::string("unterminated ").append(what));
  return kind;
}

Token::Kind Lexer::ScanSign() {
  const size_t begin = at_;
  if (!IsOperatorPart(At(0))) {
    const std::string_view two = text_.substr(at_, 2);
    at_ += two == ":=" || two == "::" || two == ".." ? 2 : 1;
    return Token::Kind::kSign;
  }
  // A comment ends an operator.
  while (at_ < text_.size() && IsOperatorPart(text_[at_]) && !(At(0) == '-' && At(1) == '-') &&
         !(At(0) == '/' && At(1) == '*')) {
    ++at_;
  }
  // A sign at its end belongs to the operand, as in x=-1, unless the operator could be no other.
  const std::string_view sign = text_.substr(begin, at_ - begin);
  if (sign.find_first_of("~!@#^&|`?%") == std::string_view::npos) {
    while (at_ > begin + 1 && (text_[at_ - 1] == '+' || text_[at_ - 1] == '-')) --at_;
  }
  return Token::Kind::kSign;
}

}  // namespace helios::pl
