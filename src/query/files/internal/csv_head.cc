#include "query/files/internal/csv_head.h"

#include <algorithm>

#include "common/base/ascii.h"
#include "common/types/text.h"
#include "query/files/text_source.h"

namespace helios::files {
namespace {

constexpr size_t kHeadBytes = 1 << 20;

// The delimiter that a line such as `sep=;` names.
std::optional<char> DelimiterOf(std::string_view line) {
  constexpr std::string_view kPrefix = "sep=";
  while (line.ends_with('\r')) line.remove_suffix(1);
  if (line.size() > 2 && line.starts_with('"') && line.ends_with('"')) {
    line = line.substr(1, line.size() - 2);
  }
  if (line.size() != kPrefix.size() + 1) return std::nullopt;
  if (!EqualsIgnoringCase(line.substr(0, kPrefix.size()), kPrefix)) return std::nullopt;
  return line.back();
}

}  // namespace

Result<CsvHead> ReadCsvHead(const FilePath& path, const CsvOptions& options) {
  HELIOS_TRY(const std::unique_ptr<TextSource> source, TextSource::Open(path, options.encoding));
  CsvHead head;
  std::string text;
  bool more = true;
  while (more && text.size() < kHeadBytes) {
    HELIOS_TRY(more, source->Read(kHeadBytes - text.size(), &text));
  }
  head.is_whole = !more;
  head.delimiter = DelimiterOf(std::string_view(text).substr(0, text.find_first_of("\r\n")));
  head.skipped_lines = std::max<size_t>(options.skip.value_or(0), head.delimiter.has_value());
  const char line_end = text.find('\n') == std::string::npos ? '\r' : '\n';
  size_t begin = 0;
  for (size_t skip = head.skipped_lines; skip > 0 && begin < text.size(); --skip) {
    begin = std::min(text.find(line_end, begin), text.size() - 1) + 1;
  }
  text.erase(0, begin);
  if (head.is_whole && !text.empty() && text.back() != line_end) text.push_back(line_end);
  head.text = std::make_shared<const std::string>(std::move(text));
  return head;
}

HeadRows::HeadRows(const CsvHead& head, const Dialect& dialect)
    : dialect_(dialect), rows_(part_, dialect_) {
  part_.text = head.text;
  if (dialect.has_returns) {
    const std::string& text = *head.text;
    std::string plain;
    for (size_t at = 0; at < text.size(); ++at) {
      const bool is_pair = text[at] == '\n' && at > 0 && text[at - 1] == '\r';
      if (!is_pair) plain.push_back(text[at] == '\r' ? '\n' : text[at]);
    }
    part_.text = std::make_shared<const std::string>(std::move(plain));
  }
  CsvSplitter splitter(dialect);
  splitter.Split(*part_.text, &part_.fields);
  line_count_ = splitter.newline_count();
  const size_t end =
      part_.fields.lines.empty() ? 0 : size_t{part_.fields.ends[part_.fields.lines.back()]} + 1;
  // A row that takes half of the text has most likely a quote that is never closed.
  const size_t rest = part_.text->size() - end;
  const bool is_open = head.is_whole ? rest > 0 : rest > part_.text->size() / 2;
  is_misquoted_ = part_.fields.misquoted != FieldEnds::kNone || is_open;
  count_ = rows_.Advance(kRowsMax);
}

std::string HeadRows::Value(size_t row, size_t column) const {
  const CsvField field = rows_.Field(row, column);
  return field.has_escapes ? rows_.Unescape(field) : std::string(field.text);
}

}  // namespace helios::files
