#pragma once

#include <cstdint>
#include <string>
#include <string_view>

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

}  // namespace helios::sql::dialect
