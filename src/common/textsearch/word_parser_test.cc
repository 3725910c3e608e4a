#include "common/textsearch/word_parser.h"

#include <gtest/gtest.h>

#include <string>

namespace helios::textsearch {
namespace {

std::string Show(std::string_view text) {
  std::string shown;
  WordParser parser(text);
  for (Token token; parser.Next(&token);) {
    if (token.type == TokenType::kBlank) continue;
    if (!shown.empty()) shown += ' ';
    shown.append(InfoOf(token.type).name).append("=").append(token.text);
  }
  return shown;
}

TEST(WordParserTest, CutsWordsAndNumbers) {
  EXPECT_EQ(Show("Fox 42 x2 -1.5"), "asciiword=Fox uint=42 numword=x2 float=-1.5");
}

TEST(WordParserTest, ShowsTheWholeAndItsParts) {
  EXPECT_EQ(Show("a-b"), "asciihword=a-b hword_asciipart=a hword_asciipart=b");
  EXPECT_EQ(Show("x.org/p"), "url=x.org/p host=x.org url_path=/p");
}

// Each of these would take hours if a vain search began again at every place.
TEST(WordParserTest, ReadsLongTextsInOneWalk) {
  for (const std::string_view piece :
       {"a_", "./", "<!--", "a@", "a-1-", "<a '", "../", "1.", "&a"}) {
    std::string text;
    while (text.size() < 400'000) text += piece;
    WordParser parser(text);
    size_t bytes = 0;
    for (Token token; parser.Next(&token);) bytes += token.text.size();
    EXPECT_GE(bytes, text.size()) << piece;
  }
}

}  // namespace
}  // namespace helios::textsearch
