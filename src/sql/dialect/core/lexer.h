#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "sql/dialect/core/word.h"
#include "sql/parser/internal/text_map.h"

namespace helios::sql::dialect {

// What the tree has for a name.
enum class NameCase : uint8_t {
  kAsWritten,
  // Without quotes, lower case. In quotes, SwapCase: so "A" is the name that a is.
  kSwapped,
};

// What a backslash in a text begins, beside \n, \t, \r, \b and \0.
enum class Escapes : uint8_t {
  kMySql,       // \Z. \% and \_ keep the backslash.
  kSnowflake,   // \f, \101, \x41, \u0041
  kDatabricks,  // MySQL's, and \101, \u0041, \U00000041
};

// A name whose letters of ASCII have one case gets the other one. Any other name stays.
std::string SwapCase(std::string_view name);

// How a dialect divides a text into tokens.
struct Lexis {
  char name_begin = '"', name_end = '"';  // Around names. Two of the latter stand for one.
  bool double_quotes_hold_text = false;   // Else they hold names too.
  bool has_backslashes = false;           // '\n' is a line break.
  bool has_hash_comments = false;
  bool dashes_need_blank = false;  // `a--1` subtracts a negative number.
  // Servers from some version on read what such comments hold: /*!50100 … */. 0: none does.
  int version = 0;
  uint64_t modes = 0;  // That all this comes of. Stored programs keep them.
  NameCase name_case = NameCase::kAsWritten;
  Escapes escapes = Escapes::kMySql;
  bool has_slash_comments = false;  // Two slashes begin a comment.
  bool has_nested_comments = false;
  bool has_dollar_texts = false;      // $$…$$
  bool has_dollar_variables = false;  // $name is a kVariable. $1 stays a word.
  bool has_stages = false;            // @stage/path is a kStage, and file:///path a kText.
  bool has_raw_texts = false;         // r'\d'
  bool has_number_suffixes = false;   // 5L, 2.5BD
  bool has_oracle_tokens = false;     // q'[it's]', part#, and 1..5 as three tokens.
};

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
