// The words, numbers and signs of a PL/pgSQL body, by the lexical rules of SQL. Nothing is kept but
// a few tokens, so that a body may be as long as any statement.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "common/base/ascii.h"
#include "common/base/status.h"

namespace helios::pl {

struct Token {
  enum class Kind : uint8_t {
    kEnd,
    kWord,          // A key word or an unquoted identifier.
    kQuotedName,    // "x"
    kUnicodeName,   // U&"x"
    kString,        // 'x', E'x', N'x', $$x$$
    kOtherLiteral,  // B'0', X'0', U&'x'
    kInteger,
    kNumber,
    kParameter,  // $1
    kSign,       // Operators and punctuation.
  };

  Kind kind = Kind::kEnd;
  uint32_t begin = 0;  // Bytes of the body.
  uint32_t end = 0;
};

// Thread safety: none. Lifetime: `text` must outlive it.
class Lexer {
 public:
  // Requires: at most kTextBytesMax of valid UTF-8. Tokens come from `begin` on.
  explicit Lexer(std::string_view text, size_t begin = 0) : text_(text), at_(begin) {}

  static constexpr size_t kTextBytesMax = size_t{1} << 30;
  static constexpr size_t kLookaheadMax = 8;

  // The token `ahead` places on, without taking it. Requires: ahead < kLookaheadMax.
  const Token& Peek(size_t ahead = 0);
  Token Next();
  // Where the last token taken ends.
  size_t last_end() const { return last_end_; }

  std::string_view Text(const Token& token) const {
    return text_.substr(token.begin, token.end - token.begin);
  }
  // Whether it is this key word, in lower case.
  bool IsWord(const Token& token, std::string_view word) const {
    return token.kind == Token::Kind::kWord && EqualsIgnoringCase(Text(token), word);
  }
  bool IsSign(const Token& token, std::string_view sign) const {
    return token.kind == Token::Kind::kSign && Text(token) == sign;
  }
  // What the token names: unquoted, or in lower case. At most kNameBytesMax bytes.
  // Requires: a word, a quoted name or a parameter.
  std::string Name(const Token& token) const;
  // The value of a kString. 22P02 or 42601 for a bad escape.
  Result<std::string> StringValue(const Token& token) const;

  // Characters of the body before a byte; from 0.
  int CharOffset(size_t byte_offset);
  // The line, from 1.
  int LineOf(size_t byte_offset);

  // The first lexical error, as an unterminated string is. The text seems to end where it lies.
  const Status& status() const { return status_; }

 private:
  Token Scan();
  void SkipSpace();
  void SkipBlockComment();
  Token::Kind ScanOne();
  Token::Kind ScanWord();
  Token::Kind ScanNumber();
  Token::Kind ScanDollar();
  Token::Kind ScanQuoted(char quote, bool has_escapes, Token::Kind kind, std::string_view what);
  Token::Kind ScanSign();
  char At(size_t ahead) const { return at_ + ahead < text_.size() ? text_[at_ + ahead] : '\0'; }
  void Fail(size_t begin, std::string_view what);

  // Counts characters and lines from the place that was asked for last.
  struct Mark {
    size_t byte_offset = 0;
    int count = 0;
  };
  template <typename Predicate>
  int Count(Mark* mark, size_t byte_offset, Predicate counts);

  const std::string_view text_;
  size_t at_;
  size_t last_end_ = 0;
  std::array<Token, kLookaheadMax> ahead_;  // A ring.
  size_t ahead_begin_ = 0;
  size_t ahead_count_ = 0;
  Mark char_mark_;
  Mark line_mark_;
  Status status_;
};

}  // namespace helios::pl
