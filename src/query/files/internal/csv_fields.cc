#include "query/files/internal/csv_fields.h"

#include <algorithm>

#include "common/types/text.h"

namespace helios::files {
namespace {

constexpr std::string_view kEndOfDosFile = "\x1a";

std::string_view TrimBlanks(std::string_view text) {
  while (text.starts_with(' ')) text.remove_prefix(1);
  while (text.ends_with(' ')) text.remove_suffix(1);
  return text;
}

}  // namespace

size_t CsvRows::Advance(size_t row_count_max) {
  rows_.clear();
  const FieldEnds& fields = part_.fields;
  const std::string& text = *part_.text;
  for (; next_line_ < fields.lines.size() && rows_.size() < row_count_max; ++next_line_) {
    const uint32_t first_end = next_line_ == 0 ? 0 : fields.lines[next_line_ - 1] + 1;
    const uint32_t begin = first_end == 0 ? 0 : fields.ends[first_end - 1] + 1;
    const uint32_t end_count = fields.lines[next_line_] + 1 - first_end;
    const std::string_view first(text.data() + begin, fields.ends[first_end] - begin);
    if (end_count == 1 && !dialect_.has_one_column && TrimSpaces(first).empty()) continue;
    if (end_count == 1 && first == kEndOfDosFile) continue;
    if (dialect_.comment != 0 && first.starts_with(dialect_.comment)) continue;
    rows_.push_back({begin, first_end, end_count});
    if (dialect_.skips_empty_rows && HasOnlyDelimiters(rows_.size() - 1)) rows_.pop_back();
  }
  return rows_.size();
}

bool CsvRows::HasOnlyDelimiters(size_t row) const {
  for (size_t column = 0; column < ColumnCount(row); ++column) {
    const CsvField field = Field(row, column);
    if (field.is_quoted || !field.text.empty()) return false;
  }
  return ColumnCount(row) > 1;
}

void CsvRows::Unquote(CsvField* field) const {
  // Blanks may stand on both sides of the quotes.
  const std::string_view trimmed = TrimBlanks(field->text);
  if (dialect_.quote == 0 || !trimmed.starts_with(dialect_.quote)) {
    const size_t begin = std::min(field->text.find_first_not_of(' '), field->text.size());
    if (dialect_.skips_blanks) field->text.remove_prefix(begin);
    return;
  }
  field->text = trimmed;
  field->is_quoted = true;
  const std::string_view inside = field->text.substr(1);
  const size_t special = inside.find(dialect_.quote);
  const bool has_other_escape = dialect_.escape != dialect_.quote &&
                                inside.substr(0, special).find(dialect_.escape) != inside.npos;
  field->has_escapes = special + 1 != inside.size() || has_other_escape;
  if (!field->has_escapes) field->text = inside.substr(0, special);
}

std::string CsvRows::Unescape(const CsvField& field) const {
  std::string value;
  value.reserve(field.text.size());
  bool is_inside = true;
  for (size_t at = 1; at < field.text.size(); ++at) {
    const char c = field.text[at];
    const char next = at + 1 < field.text.size() ? field.text[at + 1] : '\0';
    if (is_inside && c == dialect_.escape && (next == dialect_.quote || next == dialect_.escape) &&
        next != '\0') {
      value.push_back(next);
      ++at;
    } else if (is_inside && c == dialect_.quote) {
      is_inside = false;
    } else {
      value.push_back(c);
    }
  }
  return value;
}

}  // namespace helios::files
