#include "query/engine/copy/copy_advice.h"

#include <algorithm>

#include "common/types/text.h"

namespace helios::compute {
namespace {

bool IsNameOf(std::string_view field, const CopyColumn& column) {
  while (!field.empty() && field.front() == ' ') field.remove_prefix(1);
  while (!field.empty() && field.back() == ' ') field.remove_suffix(1);
  const auto lower = [](char c) {
    return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  };
  return std::ranges::equal(field, column.name, {}, lower, lower);
}

std::string_view WithoutMark(std::string_view text) {
  return text.starts_with(kByteOrderMark) ? text.substr(kByteOrderMark.size()) : text;
}

}  // namespace

std::optional<CopyAdvice> AdviseOnFirstLine(std::span<const std::string_view> fields,
                                            std::span<const CopyColumn> columns, bool is_skipped) {
  if (fields.empty() || fields.size() != columns.size()) return std::nullopt;
  size_t in_place = 0;
  size_t elsewhere = 0;
  for (size_t i = 0; i < fields.size(); ++i) {
    const std::string_view field = i == 0 ? WithoutMark(fields[i]) : fields[i];
    const auto is_named = [field](const CopyColumn& column) { return IsNameOf(field, column); };
    if (is_named(columns[i])) {
      ++in_place;
    } else if (std::ranges::any_of(columns, is_named)) {
      ++elsewhere;
    }
  }
  if (is_skipped && elsewhere > 0 && in_place + elsewhere == fields.size()) {
    return CopyAdvice{
        "the header names the columns in another order than the one they are loaded in",
        "Name the columns behind the table in the header's order."};
  }
  if (!is_skipped && in_place == fields.size()) {
    return CopyAdvice{"the first line has the names of the columns, and was loaded as a row",
                      "The option HEADER skips it."};
  }
  if (!is_skipped && fields[0].starts_with(kByteOrderMark)) {
    return CopyAdvice{"the first value begins with the byte-order mark of the file",
                      "Remove the mark from the file."};
  }
  return std::nullopt;
}

std::string HintForLine(std::string_view line, std::span<const std::string_view> fields,
                        std::span<const CopyColumn> columns, size_t column, char delimiter) {
  if (column == 0 && !fields.empty() && fields[0].starts_with(kByteOrderMark)) {
    return "The data begins with a byte-order mark; remove it.";
  }
  if (column < fields.size() && IsNameOf(fields[column], columns[column])) {
    return "This is the line with the names of the columns. The option HEADER skips it where it is "
           "the first.";
  }
  if (fields.size() != 1 || columns.size() < 2) return "";
  for (const auto& [other, name] : {std::pair(',', "','"), std::pair(';', "';'"),
                                    std::pair('\t', "E'\\t'"), std::pair('|', "'|'")}) {
    if (other == delimiter || line.find(other) == std::string_view::npos) continue;
    return fmt::format("If another character separates the columns, name it: DELIMITER {}.", name);
  }
  return "";
}

}  // namespace helios::compute
