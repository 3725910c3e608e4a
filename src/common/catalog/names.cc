#include "common/catalog/names.h"

#include <algorithm>

#include "common/base/ascii.h"

namespace helios::catalog {

namespace {

bool IsSpace(char c) { return c == ' ' || c == '\t' || c == '\n' || c == '\r' || c == '\f'; }

Status Invalid() { return Error(ErrorCode::kInvalidName).Message("invalid name syntax"); }

Result<std::vector<std::string>> SplitNames(std::string_view text, char separator) {
  std::vector<std::string> parts;
  size_t at = 0;
  const auto skip_space = [&] {
    while (at < text.size() && IsSpace(text[at])) ++at;
  };
  while (true) {
    skip_space();
    std::string part;
    if (at < text.size() && text[at] == '"') {
      ++at;
      while (true) {
        const size_t quote = text.find('"', at);
        if (quote == std::string_view::npos) return Invalid();
        part += text.substr(at, quote - at);
        at = quote + 1;
        if (at >= text.size() || text[at] != '"') break;
        part += '"';
        ++at;
      }
      if (part.empty()) return Invalid();
    } else {
      // Anything up to the next separator or blank, as in PostgreSQL: 'my-table'::regclass works.
      while (at < text.size() && text[at] != separator && !IsSpace(text[at])) {
        part += AsciiLower(text[at++]);
      }
      if (part.empty()) return Invalid();
    }
    parts.push_back(std::move(part));
    skip_space();
    if (at == text.size()) return parts;
    if (text[at] != separator) return Invalid();
    ++at;
  }
}

}  // namespace

Result<std::vector<std::string>> ParseQualifiedName(std::string_view text) {
  return SplitNames(text, '.');
}

Result<std::vector<std::string>> ParseNameList(std::string_view text) {
  if (std::ranges::all_of(text, IsSpace)) return std::vector<std::string>();
  return SplitNames(text, ',');
}

}  // namespace helios::catalog
