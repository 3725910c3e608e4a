#include "query/files/internal/column_names.h"

#include <string_view>
#include <unordered_set>

#include "common/base/ascii.h"
#include "common/types/text.h"

namespace helios::files {
namespace {

std::string Normalized(std::string_view name) {
  std::string result;
  for (const char c : name) {
    const bool is_kept = IsAsciiLetter(c) || (c >= '0' && c <= '9') || (c & 0x80) != 0;
    if (is_kept) {
      result.push_back(AsciiLower(c));
    } else if (!result.empty() && result.back() != '_') {
      result.push_back('_');
    }
  }
  if (result.ends_with('_')) result.pop_back();
  if (!result.empty() && result[0] >= '0' && result[0] <= '9') result.insert(0, "_");
  return result;
}

}  // namespace

std::vector<std::string> NameColumns(const std::vector<std::string>& written, bool normalizes) {
  std::vector<std::string> names;
  std::unordered_set<std::string> taken;
  for (size_t column = 0; column < written.size(); ++column) {
    std::string name = normalizes ? Normalized(written[column]) : written[column];
    if (name.empty()) name = "column" + std::to_string(column);
    const std::string base(TruncateName(name));
    name = base;
    for (int number = 1; !taken.insert(name).second; ++number) {
      const std::string suffix = "_" + std::to_string(number);
      name = std::string(TruncateName(base.substr(0, kNameBytesMax - suffix.size()))) + suffix;
    }
    names.push_back(std::move(name));
  }
  return names;
}

}  // namespace helios::files
