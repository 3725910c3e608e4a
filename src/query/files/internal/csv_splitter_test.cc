#include "query/files/internal/csv_splitter.h"

#include <gtest/gtest.h>

#include <random>
#include <string>

namespace helios::files {
namespace {

// Character by character, as the rules say.
FieldEnds SplitSimply(const std::string& text, const Dialect& dialect) {
  FieldEnds found;
  bool is_start = true;
  bool is_quoted = false;
  for (size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (is_quoted) {
      const bool has_next = at + 1 < text.size();
      if (c == dialect.escape && has_next &&
          (dialect.escape != dialect.quote || text[at + 1] == dialect.quote)) {
        ++at;
      } else if (c == dialect.quote) {
        is_quoted = false;
      }
      continue;
    }
    is_quoted = is_start && c == dialect.quote;
    const bool is_end = c == dialect.delimiter || c == '\n';
    is_start = is_end || (is_start && c == ' ');
    if (!is_end) continue;
    if (c == '\n') found.lines.push_back(static_cast<uint32_t>(found.ends.size()));
    found.ends.push_back(static_cast<uint32_t>(at));
  }
  return found;
}

TEST(CsvSplitter, FindsWhatASimpleReaderFinds) {
  std::mt19937 random(7);
  for (int round = 0; round < 3000; ++round) {
    Dialect dialect;
    if (round % 3 == 1) dialect.escape = '\\';
    // Few quotes in some texts, so that whole blocks have none.
    const std::string letters =
        round % 2 == 0 ? "aab ,\n\"\\" : "aaaaaaaaaaaaaaaaaaaaaaaaaaaaa,,,\n\"";
    std::string text;
    for (size_t i = random() % 400; i > 0; --i) text.push_back(letters[random() % letters.size()]);
    const FieldEnds expected = SplitSimply(text, dialect);
    FieldEnds found;
    CsvSplitter splitter(dialect);
    // The text may grow between calls.
    splitter.Split(std::string_view(text).substr(0, random() % (text.size() + 1)), &found);
    splitter.Split(text, &found);
    ASSERT_EQ(found.ends, expected.ends) << "round " << round << ": " << text;
    ASSERT_EQ(found.lines, expected.lines) << "round " << round << ": " << text;
  }
}

}  // namespace
}  // namespace helios::files
