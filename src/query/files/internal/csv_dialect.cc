#include "query/files/internal/csv_dialect.h"

#include <algorithm>
#include <map>
#include <optional>

#include "query/files/internal/csv_header.h"

namespace helios::files {
namespace {

constexpr char kDelimiters[] = {',', ';', '\t', '|'};

// Whether lines that begin with # lie between the rows and are cut in another way than these.
bool HasComments(const HeadRows& rows, const CsvCut& cut) {
  bool has_comments = false;
  for (size_t row = cut.first_row; row < rows.count(); ++row) {
    if (rows.IsQuoted(row, 0) || !rows.Text(row, 0).starts_with('#')) continue;
    if (rows.ColumnCount(row) == cut.column_count) return false;
    has_comments = true;
  }
  return has_comments;
}

// A bank's statement may have more lines of other facts than of payments. Then the rows are those
// at the end, if a header stands above them.
bool FindTableAtEnd(const HeadRows& rows, CsvCut* cut) {
  if (rows.count() == 0) return false;
  size_t first = rows.count() - 1;
  const size_t column_count = rows.ColumnCount(first);
  while (first > 0 && rows.ColumnCount(first - 1) == column_count) --first;
  if (first == 0 || first > kTitleRowsMax || column_count <= cut->column_count ||
      !IsHeaderOver(rows, first, column_count) || HasTableAbove(rows, first)) {
    return false;
  }
  cut->column_count = column_count;
  cut->first_row = first;
  cut->even_count = rows.count() - first;
  return true;
}

// Whether all rows have so many values, or lack one: some end in a delimiter.
bool AreAlike(const HeadRows& rows, size_t column_count) {
  if (column_count < 3) return false;
  for (size_t row = 0; row < rows.count(); ++row) {
    const size_t count = rows.ColumnCount(row);
    if (count != column_count && count + 1 != column_count) return false;
  }
  return true;
}

void CountColumns(const HeadRows& rows, CsvCut* cut) {
  std::map<size_t, size_t> rows_by_count;
  for (size_t row = 0; row < cut->row_count; ++row) ++rows_by_count[rows.ColumnCount(row)];
  for (const auto& [column_count, row_count] : rows_by_count) {
    if (column_count == 1 || row_count < cut->even_count) continue;
    cut->column_count = column_count;
    cut->even_count = row_count;
  }
  const auto find_first = [&] {
    cut->first_row = 0;
    while (cut->first_row < cut->row_count &&
           rows.ColumnCount(cut->first_row) != cut->column_count) {
      ++cut->first_row;
    }
  };
  if (FindTableAtEnd(rows, cut)) return;
  find_first();
  // A delimiter that leaves most rows uneven stands inside values.
  const bool is_even = 2 * cut->even_count > cut->row_count - cut->first_row;
  const bool is_most = 2 * cut->even_count > cut->row_count || AreAlike(rows, cut->column_count);
  if (cut->column_count > 1 && is_even && cut->first_row <= kTitleRowsMax &&
      (is_most || (cut->is_clean() && IsHeaderOver(rows, cut->first_row, cut->column_count)))) {
    return;
  }
  cut->column_count = 1;
  cut->even_count = rows_by_count[1];
  find_first();
}

CsvCut Try(const CsvHead& head, const Dialect& dialect) {
  const HeadRows rows(head, dialect);
  CsvCut cut{.dialect = dialect, .row_count = rows.count()};
  cut.is_misquoted = rows.is_misquoted();
  cut.has_breaks = rows.line_count() > rows.count() && dialect.quote != 0;
  CountColumns(rows, &cut);
  for (size_t row = 0; row < rows.count() && !cut.has_quotes; ++row) {
    for (size_t column = 0; column < rows.ColumnCount(row); ++column) {
      cut.has_quotes |= rows.IsQuoted(row, column);
    }
  }
  return cut;
}

bool IsBetter(const CsvCut& a, const CsvCut& b) {
  if ((a.column_count > 1) != (b.column_count > 1)) return a.column_count > 1;
  if (a.even_count != b.even_count) return a.even_count > b.even_count;
  return a.column_count > b.column_count;
}

// 1,5 is a number in much of Europe, where other characters separate values.
bool HasOnlyDecimalCommas(std::string_view text) {
  const auto is_digit = [text](size_t at) {
    return at < text.size() && text[at] >= '0' && text[at] <= '9';
  };
  for (size_t at = text.find(','); at != std::string_view::npos; at = text.find(',', at + 1)) {
    if (!is_digit(at - 1) || !is_digit(at + 1)) return false;
  }
  return true;
}

CsvCut FindDelimiter(const CsvHead& head, const CsvOptions& options, Dialect dialect) {
  const std::optional<char> named =
      options.delimiter.has_value() ? options.delimiter : head.delimiter;
  if (named.has_value()) {
    dialect.delimiter = *named;
    return Try(head, dialect);
  }
  const bool has_decimal_commas = HasOnlyDecimalCommas(*head.text);
  std::optional<CsvCut> best;
  for (const char delimiter : kDelimiters) {
    if (delimiter == dialect.quote || delimiter == dialect.escape) continue;
    if (delimiter == ',' && has_decimal_commas && options.locale.has_value() &&
        options.locale->has_decimal_comma())
      continue;
    dialect.delimiter = delimiter;
    const CsvCut cut = Try(head, dialect);
    const bool beats_comma = has_decimal_commas && (delimiter == ';' || delimiter == '\t') &&
                             cut.column_count > 1 && best.has_value() &&
                             best->dialect.delimiter == ',' && cut.even_count >= best->even_count;
    if (!best.has_value() || beats_comma || IsBetter(cut, *best)) best = cut;
  }
  return *best;
}

// Whether a value stands between quotes where these count as text.
bool HasEnclosedTexts(const HeadRows& rows) {
  for (size_t row = 0; row < rows.count(); ++row) {
    for (size_t column = 0; column < rows.ColumnCount(row); ++column) {
      const std::string_view text = rows.Text(row, column);
      if (text.size() > 1 && text.front() == '"' && text.back() == '"') return true;
    }
  }
  return false;
}

// Whether quotes are around all texts below the first row, and so no part of them.
bool QuotesAllTexts(const HeadRows& rows) {
  for (size_t row = 1; row < rows.count(); ++row) {
    for (size_t column = 0; column < rows.ColumnCount(row); ++column) {
      const std::string_view text = rows.Text(row, column);
      if (rows.IsQuoted(row, column) || text.empty()) continue;
      if (KindOf(text) == ValueKind::kText) return false;
    }
  }
  return true;
}

// Finds out what quotes mean, as far as the options leave it open.
CsvCut FindQuotes(const CsvHead& head, const CsvOptions& options, Dialect dialect) {
  dialect.quote = options.quote.value_or('"');
  dialect.escape = options.escape.value_or(dialect.quote);
  const CsvCut usual = FindDelimiter(head, options, dialect);
  const auto try_other = [&](char quote, char escape) {
    Dialect other = dialect;
    other.quote = quote;
    other.escape = escape;
    return FindDelimiter(head, options, other);
  };
  if (usual.is_misquoted && !options.escape.has_value()) {
    const CsvCut cut = try_other(dialect.quote, '\\');
    if (cut.is_clean()) return cut;
  }
  if (options.quote.has_value() || options.escape.has_value()) return usual;
  // Between tabs, and in lists, a quote may well be a part of the text: `"Heroes" (live)`. Commas
  // need quotes: there, a single one is an error.
  const auto may_lack_quotes = [](const CsvCut& cut) {
    return cut.column_count == 1 || cut.dialect.delimiter == '\t' || cut.dialect.delimiter == '|';
  };
  const bool has_breaks = usual.has_breaks && usual.column_count > 1;
  if (may_lack_quotes(usual) && (usual.is_misquoted || has_breaks)) {
    const CsvCut cut = try_other('\0', '\0');
    const bool is_better =
        cut.is_clean() && may_lack_quotes(cut) && cut.column_count >= usual.column_count;
    if (is_better && (usual.is_misquoted || !HasEnclosedTexts(HeadRows(head, cut.dialect)))) {
      return cut;
    }
  }
  if (!usual.has_quotes && head.text->find('\'') != std::string::npos) {
    const CsvCut cut = try_other('\'', '\'');
    const bool is_better = cut.is_clean() && cut.has_quotes && cut.row_count == usual.row_count;
    if (is_better && (!usual.is_clean() || QuotesAllTexts(HeadRows(head, cut.dialect)))) return cut;
  }
  return usual;
}

// Whether a blank stands behind each delimiter, as in `1, x`.
bool HasBlanks(const HeadRows& rows) {
  bool has_blanks = false;
  for (size_t row = 0; row < rows.count(); ++row) {
    for (size_t column = 1; column < rows.ColumnCount(row); ++column) {
      if (rows.IsQuoted(row, column) || rows.Text(row, column).empty()) continue;
      if (!rows.Text(row, column).starts_with(' ')) return false;
      has_blanks = true;
    }
  }
  return has_blanks;
}

}  // namespace

CsvCut FindDialect(const CsvHead& head, const CsvOptions& options) {
  const std::string& text = *head.text;
  bool has_lone_return = false;
  for (size_t at = text.find('\r'); at != std::string::npos && !has_lone_return;
       at = text.find('\r', at + 1)) {
    has_lone_return = at + 1 < text.size() ? text[at + 1] != '\n' : head.is_whole;
  }
  CsvCut cut = FindQuotes(head, options, Dialect());
  if (has_lone_return) {
    const CsvCut other = FindQuotes(head, options, Dialect{.has_returns = true});
    // Otherwise carriage returns stand within values.
    const auto uneven_count = [](const CsvCut& a) {
      return a.row_count - a.first_row - a.even_count;
    };
    if (other.even_count > cut.even_count && uneven_count(other) <= uneven_count(cut)) cut = other;
  }
  Dialect& dialect = cut.dialect;
  dialect.comment = options.comment.value_or('\0');
  if (!options.comment.has_value() && HasComments(HeadRows(head, dialect), cut)) {
    dialect.comment = '#';
  }
  dialect.has_one_column = cut.column_count == 1;
  dialect.skips_blanks = HasBlanks(HeadRows(head, dialect));
  // Rows have other numbers now.
  const HeadRows rows(head, dialect);
  const size_t column_count = cut.column_count;
  cut.row_count = rows.count();
  cut.first_row = 0;
  cut.even_count = 0;
  for (size_t row = 0; row < rows.count(); ++row) {
    if (rows.ColumnCount(row) != column_count) continue;
    if (cut.even_count++ == 0) cut.first_row = row;
  }
  // No text has a zero byte: in a list, later lines may have any other character.
  const bool is_named = options.delimiter.has_value() || head.delimiter.has_value();
  if (column_count == 1 && !is_named && cut.is_clean()) cut.dialect.delimiter = '\0';
  return cut;
}

}  // namespace helios::files
