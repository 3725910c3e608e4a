#include "common/expr/kernel/mysql_letters.h"

#include <gtest/gtest.h>
#include <unicode/unistr.h>

#include <cstdint>
#include <string>

namespace helios::expr::internal {
namespace {

TEST(MySqlLetters, TheKeyOfATextHasThePrefixOfEachPatternThatFindsIt) {
  constexpr int32_t kEndOfAssignedPlanes = 0x30000;
  for (int32_t character = 1; character < kEndOfAssignedPlanes; ++character) {
    std::string text;
    icu::UnicodeString(character).append(u'x').toUTF8String(text);
    for (const bool has_accents : {false, true}) {
      const std::string prefix = MySqlKeyPrefix(FoldLetters(text, has_accents));
      EXPECT_TRUE(MySqlKeyOf(text, {.has_accents = has_accents}).starts_with(prefix)) << character;
    }
  }
}

TEST(MySqlLetters, SyllablesWithTheSameFirstLetterDiffer) {
  EXPECT_NE(FoldLetters("가"), FoldLetters("김"));
  EXPECT_EQ(FoldLetters("Ệ"), "e");
}

}  // namespace
}  // namespace helios::expr::internal
