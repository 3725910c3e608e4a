#pragma once

#include <string>
#include <string_view>

// What the protocol itself reads in a statement. Positions count characters from 1; 0: not known.
namespace helios::sql::mysql {

// The words and signs of a text, one after the other. Comments count as nothing.
class TokenReader {
 public:
  explicit TokenReader(std::string_view text) : text_(text) {}

  // False at the end.
  bool Next();
  // A word, a single sign, or a quoted piece with its quotes.
  std::string_view token() const { return text_.substr(begin_, at_ - begin_); }
  size_t begin() const { return begin_; }  // In bytes.
  // Whether the next token is this word, in any case; it is taken then.
  bool Take(std::string_view word);
  // Whether nothing but a semicolon follows.
  bool AtEnd();

 private:
  void SkipQuoted(char quote);

  const std::string_view text_;
  size_t at_ = 0;
  size_t begin_ = 0;
};

// Clients send blobs as bytes in quotes. The text with X'…' for each literal that is no UTF-8.
std::string WithHexLiterals(std::string_view text, bool has_backslashes);

// The first word in capitals, behind blanks and comments.
std::string FirstWord(std::string_view text);
// "field list", "where clause" and the like: where the position is.
std::string_view ClauseAt(std::string_view text, int position);
// "'FROM t' at line 2": what stands at the position, up to 80 bytes of it.
std::string NearText(std::string_view text, int position);

}  // namespace helios::sql::mysql
