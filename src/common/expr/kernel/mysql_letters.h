// Texts as MySQL's collations compare them: without regard to case, and perhaps to accents.
#pragma once

#include <string>
#include <string_view>

#include "common/expr/kernel/mysql_weights.h"

namespace helios::expr::internal {

// What a collation of MySQL tells apart. Catalogs name it as a locale: "mysql-ai-ci".
struct MySqlCollation {
  bool has_accents = false;              // 'e' and 'é' differ.
  bool pads = false;                     // Blanks at the end do not count.
  const WeightTable* weights = nullptr;  // Null: letters are taken apart as Unicode says.
};
// False: it is a locale of ICU.
bool IsMySqlLocale(std::string_view locale);
// Requires: IsMySqlLocale.
MySqlCollation ReadMySqlLocale(std::string_view locale);

// The letter that stands for all that are equal to it, for each letter of the text. The result has
// as many characters as the text has.
std::string FoldLetters(std::string_view text, bool has_accents = false);

// The bytes of two keys compare as the texts do. A key ends in a zero byte, the only one that it
// has. Keys are at rest in indexes: a change needs another version (CollationVersion).
std::string MySqlKeyOf(std::string_view text, const MySqlCollation& collation);

// What the keys of all texts begin with whose folded letters begin so, under any collation.
std::string MySqlKeyPrefix(std::string_view folded);

}  // namespace helios::expr::internal
