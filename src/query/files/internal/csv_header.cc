#include "query/files/internal/csv_header.h"

#include <algorithm>
#include <charconv>
#include <iterator>
#include <optional>

#include "common/base/ascii.h"
#include "common/types/text.h"

namespace helios::files {
namespace {

bool IsDigit(char c) { return c >= '0' && c <= '9'; }

// 12,50 and 01.12.2024 are texts in SQL, but no names.
bool BeginsAsNumber(std::string_view text) {
  const size_t begin = text.find_first_not_of(" +-(.,$#");
  return begin != text.npos && IsDigit(text[begin]);
}

// What people write where they have no value.
bool IsNothing(std::string_view text) {
  constexpr std::string_view kWords[] = {"",   "-",   "--",  ".",    "?",
                                         "na", "n/a", "nan", "null", "none"};
  constexpr size_t kLongest = 4;
  text = TrimSpaces(text);
  if (text.size() > kLongest) return false;
  const std::string word = AsciiLower(text);
  return std::ranges::find(kWords, word) != std::end(kWords);
}

size_t CountValues(const HeadRows& rows, size_t row) {
  size_t count = 0;
  for (size_t column = 0; column < rows.ColumnCount(row); ++column) {
    count += !rows.Text(row, column).empty();
  }
  return count;
}

bool HasOnlyNames(const HeadRows& rows, size_t row) {
  for (size_t column = 0; column < rows.ColumnCount(row); ++column) {
    const std::string_view text = rows.Text(row, column);
    if (text.empty() || KindOf(text) != ValueKind::kText) return false;
  }
  return true;
}

// Titles fill few of the columns: `Sales 2024,,,`. Comments may fill them all.
bool MayBeTitle(const HeadRows& rows, size_t row) {
  if (rows.Text(row, 0).starts_with('#')) return true;
  const size_t value_count = CountValues(rows, row);
  if (value_count == rows.ColumnCount(row)) return false;
  if (value_count <= 1) return true;
  for (size_t column = 0; column < rows.ColumnCount(row); ++column) {
    if (BeginsAsNumber(rows.Text(row, column))) return false;
  }
  return true;
}

// Spreadsheets fill up their titles with delimiters. The rows from `first_row` on are titles if a
// header follows them.
size_t SkipFilledTitles(const HeadRows& rows, size_t first_row, size_t column_count) {
  const size_t end = std::min(rows.count(), first_row + kTitleRowsMax);
  for (size_t row = first_row; row < end; ++row) {
    if (IsHeaderOver(rows, row, column_count)) return row;
    if (!MayBeTitle(rows, row)) break;
  }
  // Of texts alone, an empty row tells titles from a header that lacks most names. So do several
  // words in the first column.
  size_t row = first_row;
  bool has_title = false;
  while (row < end && 2 * CountValues(rows, row) < column_count) {
    has_title |= CountValues(rows, row) == 0 ||
                 TrimSpaces(rows.Text(row, 0)).find(' ') != std::string_view::npos;
    ++row;
  }
  return column_count > 1 && has_title && row < end && HasOnlyNames(rows, row) ? row : first_row;
}

// Whether each row from `first` on ends in a delimiter.
bool HasEmptyEnds(const HeadRows& rows, size_t first, size_t column_count) {
  for (size_t row = first; row < rows.count(); ++row) {
    if (rows.ColumnCount(row) != column_count) continue;
    if (rows.IsQuoted(row, column_count - 1) || !rows.Text(row, column_count - 1).empty()) {
      return false;
    }
  }
  return true;
}

// The line above the first even row may be the header of rows that have more or fewer values.
std::optional<CsvStart> FindOddHeader(const HeadRows& rows, const CsvCut& cut,
                                      const CsvOptions& options) {
  if (cut.first_row == 0 || cut.column_count == 1) return std::nullopt;
  const size_t above = cut.first_row - 1;
  const size_t there = rows.ColumnCount(above);
  CsvStart start{.row = above, .column_count = cut.column_count};
  if (there == cut.column_count + 1 && rows.Text(above, there - 1).empty()) {
    return start;
  }
  if (there + 1 == cut.column_count && HasEmptyEnds(rows, cut.first_row, cut.column_count)) {
    start.column_count = there;
    return start;
  }
  if (!options.header.value_or(true) || !HasOnlyNames(rows, above)) return std::nullopt;
  if (there > cut.column_count) {
    start.column_count = there;  // The rows lack their last values.
    return start;
  }
  start.has_row_names = there > 1 && there + 1 == cut.column_count;
  return start.has_row_names ? std::optional(start) : std::nullopt;
}

// Whether the last column has neither a name nor values: each line ends in a delimiter.
bool HasUnusedEnd(const HeadRows& rows, const CsvStart& start) {
  const size_t last = start.column_count - 1;
  if (last == 0 || rows.ColumnCount(start.row) != start.column_count) return false;
  for (size_t column = 0; column < last; ++column) {
    const std::string_view name = rows.Text(start.row, column);
    if (name.empty() || BeginsAsNumber(name)) return false;
  }
  return HasEmptyEnds(rows, start.row, start.column_count);
}

// A row that lacks values may be the rest of one whose value has a line break in it. Not so if it
// begins as all others do, with a number or a date.
bool HasShortRows(const HeadRows& rows, const CsvStart& start, bool has_header) {
  bool has_short = false;
  ValueKind first = ValueKind::kNone;
  for (size_t row = start.row + has_header; row < rows.count(); ++row) {
    has_short |= rows.ColumnCount(row) < start.column_count;
    first = Merge(first, rows.Text(row, 0).empty() ? ValueKind::kText : KindOf(rows.Text(row, 0)));
  }
  return has_short && first != ValueKind::kText;
}

bool IsYear(int64_t number) { return number >= 1800 && number <= 2200; }

std::optional<int64_t> IntegerOf(std::string_view text) {
  int64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  const bool is_whole = error == std::errc() && end == text.data() + text.size();
  return is_whole ? std::optional(number) : std::nullopt;
}

// Wide tables have a column for each year or week. If all numbers of a row are such names, they
// follow each other, or are years.
bool MayBeNames(const FirstRow& first) {
  std::optional<int64_t> last;
  bool are_years = true;
  bool are_in_order = true;
  size_t count = 0;
  for (const std::string& text : first.texts) {
    if (!BeginsAsNumber(text)) continue;
    const std::optional<int64_t> number = IntegerOf(text);
    if (!number.has_value()) return false;
    are_years &= IsYear(*number);
    are_in_order &= !last.has_value() || *last + 1 == *number;
    last = number;
    ++count;
  }
  return are_years || (are_in_order && count > 1);
}

// Where the values below are numbers too, only years tell a header, and there are several.
bool HasYearsAsNames(const FirstRow& first, const HeadRows& rows, size_t start) {
  std::vector<size_t> columns;
  for (size_t column = 0; column < first.texts.size(); ++column) {
    if (BeginsAsNumber(first.texts[column])) columns.push_back(column);
  }
  if (columns.size() < 2 || !MayBeNames(first)) return false;
  for (const size_t column : columns) {
    if (!IsYear(IntegerOf(first.texts[column]).value_or(0))) return false;
  }
  for (size_t row = start + 1; row < rows.count(); ++row) {
    for (const size_t column : columns) {
      const std::string_view text = rows.Text(row, column);
      if (!text.empty() && !IsYear(IntegerOf(text).value_or(0))) return true;
    }
  }
  return false;
}

// Few names stand among the values below them.
bool HasValuesFromBelow(const FirstRow& first, const HeadRows& rows, size_t start) {
  size_t name_count = 0;
  size_t repeated_count = 0;
  for (size_t column = 0; column < first.texts.size(); ++column) {
    if (first.texts[column].empty()) continue;
    ++name_count;
    for (size_t row = start + 1; row < rows.count(); ++row) {
      if (rows.Text(row, column) != first.texts[column]) continue;
      ++repeated_count;
      break;
    }
  }
  return repeated_count > 0 && 2 * repeated_count >= name_count;
}

}  // namespace

bool IsHeaderOver(const HeadRows& rows, size_t header, size_t column_count, size_t end) {
  if (header >= rows.count()) return false;
  for (size_t column = 0; column < column_count; ++column) {
    const std::string_view name = rows.Text(header, column);
    if (IsNothing(name) || BeginsAsNumber(name)) continue;
    bool has_numbers = false;
    bool has_words = false;
    for (size_t row = header + 1; row < end && !has_words; ++row) {
      const std::string_view text = rows.Text(row, column);
      if (IsNothing(text)) continue;
      (BeginsAsNumber(text) ? has_numbers : has_words) = true;
    }
    if (has_numbers && !has_words) return true;
  }
  return false;
}

bool HasTableAbove(const HeadRows& rows, size_t row) {
  for (size_t begin = 0; begin < row;) {
    const size_t column_count = rows.ColumnCount(begin);
    size_t end = begin + 1;
    while (end < row && rows.ColumnCount(end) == column_count) ++end;
    if (column_count > 1 && IsHeaderOver(rows, begin, column_count, end)) return true;
    begin = end;
  }
  return false;
}

Result<CsvStart> FindStart(const std::string& path, const HeadRows& rows, const CsvCut& cut,
                           const CsvOptions& options) {
  const bool has_header =
      IsHeaderOver(rows, cut.first_row, cut.column_count) && !HasTableAbove(rows, cut.first_row);
  const std::optional<CsvStart> odd = has_header ? std::nullopt : FindOddHeader(rows, cut, options);
  CsvStart start = odd.value_or(CsvStart{.row = cut.first_row, .column_count = cut.column_count});
  const bool has_titles = !options.skip.has_value() && cut.first_row < kTitleRowsMax;
  if (!has_titles) {
    if (start.row > 0) start = {.row = 0, .column_count = cut.column_count};
  } else if (!odd.has_value() && !has_header) {
    for (size_t row = 0; row < cut.first_row; ++row) {
      const size_t count = rows.ColumnCount(row);
      if (count == 1 || count + 1 < cut.column_count) continue;
      return Error(ErrorCode::kBadCopyFileFormat)
          .Message("line {} of \"{}\" has {} values, and most lines have {}", rows.LineOf(row),
                   path, count, cut.column_count)
          .Hint("If it is no row, leave it out with skip => {}.", rows.LineOf(row));
    }
  }
  const bool may_have_header = options.header.value_or(true);
  while (options.header.value_or(false) && start.row + 1 < rows.count() &&
         CountValues(rows, start.row) == 0) {
    ++start.row;
  }
  if (has_titles && !odd.has_value() && may_have_header) {
    start.row = SkipFilledTitles(rows, start.row, start.column_count);
  }
  if (may_have_header && HasUnusedEnd(rows, start)) --start.column_count;
  start.pads = options.null_padding.value_or(HasShortRows(rows, start, may_have_header));
  return start;
}

bool LooksLikeHeader(const FirstRow& first, const std::vector<ValueKind>& kinds,
                     const HeadRows& rows, size_t start) {
  size_t name_count = 0;   // Words above values of a type.
  size_t value_count = 0;  // Values that fit those below them.
  for (size_t column = 0; column < std::min(kinds.size(), first.kinds.size()); ++column) {
    const ValueKind kind = kinds[column];
    if (kind == ValueKind::kNone || kind == ValueKind::kText) continue;
    const bool is_text = first.kinds[column] == ValueKind::kText;
    ++(is_text && !IsNothing(first.texts[column]) ? name_count : value_count);
  }
  if (name_count > 0) return name_count > value_count || MayBeNames(first);
  if (HasYearsAsNames(first, rows, start)) return true;
  if (value_count > 0) return false;
  if (IsHeaderOver(rows, start, first.texts.size())) return true;
  // Names are texts that do not begin as numbers do.
  const size_t count = first.texts.size();
  size_t empty_count = 0;
  size_t gap_count = 0;  // Columns that have values and no name.
  for (size_t column = 0; column < count; ++column) {
    const std::string& text = first.texts[column];
    if (!text.empty() && IsDigit(text[0])) return false;
    empty_count += text.empty();
    gap_count += text.empty() && column < kinds.size() && kinds[column] != ValueKind::kNone;
  }
  if (empty_count == count) return false;
  // An index has no name, and some headers have few. Otherwise a row lacks a value.
  const bool lacks_first = gap_count == 1 && first.texts.front().empty();
  if (gap_count > 0 && !lacks_first && 2 * empty_count <= count) return false;
  return !HasValuesFromBelow(first, rows, start);
}

}  // namespace helios::files
