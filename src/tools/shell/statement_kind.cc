#include "tools/shell/internal/statement_kind.h"

#include <algorithm>
#include <string>

namespace helios::shell {
namespace {

// The words of a statement in lower case. Comments, blanks and empty statements are skipped.
class WordReader {
 public:
  explicit WordReader(std::string_view text) : text_(text) {}

  // Empty at the end, or in front of what is no word.
  std::string Next() {
    SkipBlanks();
    std::string word;
    while (!text_.empty() && IsLetter(text_[0])) {
      const char c = text_[0];
      word += c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
      text_.remove_prefix(1);
    }
    return word;
  }

 private:
  static bool IsLetter(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_' ||
           static_cast<unsigned char>(c) >= 0x80;
  }

  void SkipBlanks() {
    for (;;) {
      const size_t begin = text_.find_first_not_of(" \t\r\n\f\v;");
      text_.remove_prefix(std::min(begin, text_.size()));
      if (text_.starts_with("--")) {
        text_.remove_prefix(std::min(text_.find('\n'), text_.size()));
      } else if (text_.starts_with("/*")) {
        SkipComment();
      } else {
        return;
      }
    }
  }

  // Comments nest.
  void SkipComment() {
    int depth = 0;
    do {
      const bool opens = text_.starts_with("/*");
      const bool closes = text_.starts_with("*/");
      depth += opens ? 1 : closes ? -1 : 0;
      text_.remove_prefix(opens || closes ? 2 : 1);
    } while (depth > 0 && !text_.empty());
  }

  std::string_view text_;
};

bool IsOneOf(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::ranges::find(words, word) != words.end();
}

}  // namespace

bool ManagesTransaction(std::string_view query) {
  WordReader words(query);
  const std::string first = words.Next();
  if (IsOneOf(first, {"abort", "begin", "start", "commit", "end", "rollback", "vacuum"})) {
    return true;
  }
  std::string second = words.Next();
  if (first == "prepare") return second == "transaction";
  if (first == "discard") return second == "all";
  // Of all tables.
  if (first == "cluster")
    return second.empty() || second == "verbose" ? words.Next().empty() : false;
  if (first == "alter") return second == "system";
  if (!IsOneOf(first, {"create", "drop", "reindex"})) return false;
  if (IsOneOf(second, {"database", "system", "tablespace"})) return true;
  if (second == "unique") second = words.Next();
  return IsOneOf(second, {"index", "table", "schema"}) && words.Next() == "concurrently";
}

}  // namespace helios::shell
