#pragma once

#include <string>
#include <string_view>

#include "common/base/status.h"
#include "common/types/search/tsvector.h"

namespace helios {

// Reads the lexemes of a text that writes a tsvector or a tsquery: words with quotes around them or
// without, and backslashes in front of characters that stand for themselves.
class LexemeScanner {
 public:
  enum class Kind : uint8_t {
    kVector,     // Positions follow a word, as in 'fox':1A,7.
    kQuery,      // Operators end a word.
    kWebSearch,  // So do double quotes; single ones and backslashes are characters like others.
  };
  // Lifetime: the text must outlive the scanner.
  LexemeScanner(std::string_view text, Kind kind) : text_(text), kind_(kind) {}

  // False: the text has ended. 42601 when it is malformed.
  Result<bool> Next(Lexeme* lexeme);

  size_t at() const { return at_; }
  void SetAt(size_t at) { at_ = at; }

  // 42601 with the whole text.
  Status SyntaxError() const;

 private:
  char Peek() const { return at_ < text_.size() ? text_[at_] : '\0'; }
  void SkipSpaces();
  // Whether the word ends in front of the next character.
  bool IsAtWordEnd() const;
  void TakeCharacter(std::string* word);
  Status TakeEscaped(std::string* word);
  Status TakeQuoted(std::string* word);
  Status TakePositions(std::vector<LexemePosition>* positions);

  const std::string_view text_;
  const Kind kind_;
  size_t at_ = 0;
};

// Whether the character begins an operator of queries, which ends a word.
constexpr bool IsQueryOperator(char c) {
  return c == '!' || c == '&' || c == '|' || c == '(' || c == ')' || c == '<';
}

// 'it''s'
void AppendQuotedLexeme(std::string_view word, std::string* out);

}  // namespace helios
