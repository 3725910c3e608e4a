#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "query/sql/lexer/lexis.h"
#include "query/sql/lexer/word.h"
#include "query/sql/parser/internal/text_map.h"

namespace helios::sql::dialect {

enum class TokenKind : uint8_t {
  kEnd,
  kWord,  // A name without quotes, or a word of the grammar.
  kSign,
  kName,  // In quotes.
  kText,
  kNationalText,    // N'…'
  kInteger,         // Digits alone.
  kDecimal,         // With a point.
  kFloat,           // With an exponent.
  kHex,             // x'1F', 0x1F: the digits.
  kBits,            // b'101', 0b101: the digits.
  kVariable,        // @name
  kSystemVariable,  // @@name, @@scope.name
  kParameter,       // ?
  kSuffixedNumber,  // 5L: the suffix in lower case.
  kStage,           // @stage/path: all behind the @, as it is written.
  kBad,             // Something that does not end, or a character that begins no token.
};

struct Token {
  TokenKind kind = TokenKind::kEnd;
  Word word = Word::kNoWord;  // kWord, kSign
  int location = 0;           // Characters from 0.
  size_t begin = 0;           // Bytes.
  std::string_view text;      // As it is written.
  std::string value;          // What quotes hold, digits in other bases, names of variables.
};

// Thread safety: none. Lifetime: the text and the signs outlive it.
class Lexer {
 public:
  static constexpr size_t kSignsPerCharacter = 6;
  // By first character, the longest sign first.
  using Signs = std::array<std::array<Word, kSignsPerCharacter>, 128>;

  Lexer(std::string_view text, const Lexis& lexis, const Signs& signs)
      : text_(text),
        lexis_(lexis),
        signs_(signs),
        map_(text),
        is_utf8_(FindInvalidUtf8(text) == std::string_view::npos) {}

  void Next(Token* token);
  const TextMap& map() const { return map_; }

 private:
  char At(size_t offset) const { return at_ + offset < text_.size() ? text_[at_ + offset] : '\0'; }
  // False: a comment does not end.
  bool SkipBlanks();
  bool SkipComment();
  void EnterVersionComment();
  void SkipLine();
  void ReadWord(Token* token);
  void ReadNumber(Token* token);
  // Digits in quotes or behind a prefix of two characters.
  bool ReadDigits(Token* token);
  void ReadVariable(Token* token);
  void ReadSign(Token* token);
  // What stands between the quote here and its end. False: it has none.
  bool ReadQuoted(char end, bool has_backslashes, std::string* value);
  void ReadEscape(std::string* value);
  // An escape that gives the number of a character. False: none is here.
  bool ReadCodeEscape(std::string* value);
  // Behind the digits of a number. False: no suffix is here.
  bool ReadSuffix(Token* token);
  // What few dialects have: $$…$$, $name, r'…', @stage. False: none of that is here.
  bool ReadRareToken(Token* token);
  // Up to a blank or a sign that ends a location.
  void ReadLocation(Token* token);

  const std::string_view text_;
  const Lexis lexis_;
  const Signs& signs_;
  const TextMap map_;
  const bool is_utf8_;  // Else only texts behind _binary may hold other bytes.
  const bool has_rare_tokens_ = lexis_.has_dollar_texts || lexis_.has_dollar_variables ||
                                lexis_.has_stages || lexis_.has_raw_texts ||
                                lexis_.has_oracle_tokens;
  size_t at_ = 0;
  int version_comments_ = 0;    // Of those that are read, the ones that are open.
  bool is_behind_dot_ = false;  // Of a name: any word and any digits are one there.
  bool is_behind_name_ = false;
  bool is_behind_binary_ = false;
};

}  // namespace helios::sql::dialect
