#include "dialect/mysql/parser/statement_text.h"

#include <fmt/core.h>

#include <algorithm>
#include <vector>

#include "common/base/ascii.h"
#include "common/types/text.h"

namespace helios::sql::mysql {
namespace {

constexpr size_t kNearBytesMax = 80;

bool IsContinuation(char byte) { return (static_cast<unsigned char>(byte) & 0xc0) == 0x80; }

// The byte at which the character lies; the end for a position behind the text.
size_t ByteOf(std::string_view text, int position) {
  size_t at = 0;
  for (int left = position - 1; left > 0 && at < text.size(); --left) {
    ++at;
    while (at < text.size() && IsContinuation(text[at])) ++at;
  }
  return at;
}

bool IsWordByte(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' ||
         c == '$' || (static_cast<unsigned char>(c) & 0x80) != 0;
}

struct Clause {
  std::string_view word;
  std::string_view name;
};
constexpr std::string_view kFieldList = "field list";
constexpr Clause kClauses[] = {
    {"SELECT", kFieldList},    {"SET", kFieldList},         {"VALUES", kFieldList},
    {"WHERE", "where clause"}, {"ON", "on clause"},         {"GROUP", "group statement"},
    {"ORDER", "order clause"}, {"HAVING", "having clause"},
};

}  // namespace

void TokenReader::SkipQuoted(char quote) {
  for (++at_; at_ < text_.size() && text_[at_] != quote; ++at_) {
    if (text_[at_] == '\\' && quote != '`') ++at_;
  }
  at_ = std::min(at_ + 1, text_.size());
}

bool TokenReader::Next() {
  while (at_ < text_.size()) {
    const char c = text_[at_];
    const std::string_view rest = text_.substr(at_);
    begin_ = at_;
    if (c == '\'' || c == '"' || c == '`') {
      SkipQuoted(c);
      return true;
    }
    if (rest.starts_with("/*")) {
      at_ += std::min(rest.find("*/", 2), rest.size() - 2) + 2;
    } else if (c == '#' || rest.starts_with("-- ")) {
      at_ += std::min(rest.find('\n'), rest.size());
    } else if (IsWordByte(c)) {
      while (at_ < text_.size() && IsWordByte(text_[at_])) ++at_;
      return true;
    } else {
      ++at_;
      if (c != ' ' && c != '\t' && c != '\n' && c != '\r') return true;
    }
  }
  begin_ = at_;
  return false;
}

bool TokenReader::Take(std::string_view word) {
  const size_t before = at_;
  if (Next() && EqualsIgnoringCase(token(), word)) return true;
  at_ = before;
  return false;
}

bool TokenReader::AtEnd() {
  const size_t before = at_;
  const bool is_end = !Next() || (token() == ";" && !Next());
  at_ = before;
  return is_end;
}

// Reads the literal that begins at `at`, and returns where it ends.
static size_t ReadQuoted(std::string_view text, size_t at, bool has_backslashes,
                         std::string* bytes) {
  using namespace std::string_view_literals;
  constexpr std::string_view kLetters = "0bnrtZ", kMeant = "\0\b\n\r\t\x1a"sv;
  const char quote = text[at];
  for (++at; at < text.size(); ++at) {
    const bool has_next = at + 1 < text.size();
    if (text[at] == quote && (!has_next || text[at + 1] != quote)) return at + 1;
    if (text[at] == '\\' && has_backslashes && has_next) {
      const char next = text[++at];
      if (next == '%' || next == '_') *bytes += '\\';
      const size_t known = kLetters.find(next);
      *bytes += known == kLetters.npos ? next : kMeant[known];
    } else {
      *bytes += text[at];
      if (text[at] == quote) ++at;
    }
  }
  bytes->clear();  // The parser says that it has no end.
  return at;
}

std::string WithHexLiterals(std::string_view text, bool has_backslashes) {
  std::string result;
  while (true) {
    TokenReader reader(text);
    bool is_found = false;
    while (!is_found && reader.Next())
      is_found = reader.token()[0] == '\'' || reader.token()[0] == '"';
    if (!is_found) return result.append(text);
    std::string bytes;
    const size_t end = ReadQuoted(text, reader.begin(), has_backslashes, &bytes);
    if (ValidateUtf8(bytes).ok()) {
      result += text.substr(0, end);
    } else {
      result.append(text.substr(0, reader.begin())).append(" X'");
      constexpr std::string_view kDigits = "0123456789abcdef";
      for (const uint8_t byte : bytes) result.append({kDigits[byte >> 4], kDigits[byte & 15]});
      result += '\'';
    }
    text.remove_prefix(end);
  }
}

std::string FirstWord(std::string_view text) {
  TokenReader reader(text);
  while (reader.Next()) {
    if (IsWordByte(reader.token().front())) return AsciiUpper(reader.token());
  }
  return {};
}

std::string_view ClauseAt(std::string_view text, int position) {
  const size_t end = ByteOf(text, position);
  std::vector<std::string_view> clauses = {kFieldList};  // One for each open parenthesis.
  TokenReader reader(text);
  while (position > 0 && reader.Next() && reader.begin() < end) {
    const std::string_view token = reader.token();
    if (token == "(") {
      clauses.push_back(clauses.back());
    } else if (token == ")" && clauses.size() > 1) {
      clauses.pop_back();
    } else if (token.size() > 1 && token.size() <= 6) {
      const auto* const found = std::ranges::find(kClauses, AsciiUpper(token), &Clause::word);
      if (found != std::end(kClauses)) clauses.back() = found->name;
    }
  }
  return clauses.back();
}

std::string NearText(std::string_view text, int position) {
  const size_t begin = position > 0 ? ByteOf(text, position) : 0;
  size_t end = std::min(text.size(), begin + kNearBytesMax);
  while (end > begin && end < text.size() && IsContinuation(text[end])) --end;
  const auto line =
      1 + std::count(text.begin(), text.begin() + static_cast<ptrdiff_t>(begin), '\n');
  return fmt::format("'{}' at line {}", text.substr(begin, end - begin), line);
}

}  // namespace helios::sql::mysql
