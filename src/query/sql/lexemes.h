#pragma once

#include <optional>
#include <string_view>

#include "query/sql/dialect.h"
#include "query/sql/lexer/lexer.h"

namespace helios::sql {

enum class Lexeme : uint8_t { kBlank, kComment, kWord, kName, kConstant, kParameter, kSign };

constexpr bool IsDecimalDigit(char c) { return c >= '0' && c <= '9'; }
constexpr bool IsBlankOrControl(char c) { return static_cast<unsigned char>(c) <= ' '; }

// Divides any bytes as a dialect's parser would, for those who must not show a text's constants. A
// text without its closing quote takes the rest. A sign has one character.
//
// Thread safety: none. Lifetime: the text outlives it.
class LexemeScanner {
 public:
  LexemeScanner(std::string_view text, const Quoting& quoting);

  bool AtEnd() const { return at_ >= text_.size(); }
  // `expects_value`: a minus sign would belong to a number here.
  Lexeme Next(bool expects_value, std::string_view* token);

 private:
  char At(size_t offset) const { return at_ + offset < text_.size() ? text_[at_ + offset] : '\0'; }
  void SkipWhile(bool (*holds)(char));
  Lexeme ReadByLexer(bool expects_value);
  // PostgreSQL's own scanner takes only whole and valid texts.
  Lexeme ReadPostgreSql(bool expects_value);
  Lexeme ReadWord();
  Lexeme ReadNumber();
  void SkipQuoted(bool has_backslashes);
  bool SkipDollarText();
  bool SkipComment();

  const std::string_view text_;
  std::optional<dialect::Lexer> lexer_;
  dialect::Token next_;  // The lexer's first one from `at_` on.
  size_t at_ = 0;
};

// Whether a dump may have the text inside a statement: it ends none, leaves no quote or comment
// open, and has no command of a client program.
bool StaysInStatement(std::string_view text, const Quoting& quoting);

}  // namespace helios::sql
