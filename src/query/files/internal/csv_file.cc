#include "query/files/internal/csv_file.h"

#include <algorithm>

namespace helios::files {
namespace {

// A longer row is most likely a quote that is never closed.
constexpr size_t kRowBytesMax = size_t{256} << 20;

}  // namespace

size_t CsvPart::LineAt(size_t position) const {
  const auto begin = text->begin();
  return first_line +
         static_cast<size_t>(std::count(begin, begin + static_cast<ptrdiff_t>(position), '\n'));
}

Result<std::unique_ptr<CsvFile>> CsvFile::Open(const FilePath& path, const Encoding& encoding,
                                               const Dialect& dialect) {
  HELIOS_TRY(std::unique_ptr<TextSource> source, TextSource::Open(path, encoding));
  if (dialect.has_returns) source = WithPlainLines(std::move(source));
  return std::unique_ptr<CsvFile>(new CsvFile(path.text, std::move(source), dialect));
}

Status CsvFile::SkipLines(size_t count) {
  constexpr size_t kReadBytes = 64 << 10;
  for (; count > 0; --count, ++next_line_) {
    size_t end = rest_.find('\n');
    while (end == std::string::npos) {
      const size_t searched = rest_.size();
      HELIOS_TRY(const bool more, source_->Read(kReadBytes, &rest_));
      if (!more) {
        rest_.clear();
        return Status::Ok();
      }
      end = rest_.find('\n', searched);
    }
    rest_.erase(0, end + 1);
  }
  return Status::Ok();
}

Result<bool> CsvFile::NextPart(size_t byte_count, CsvPart* part) {
  *part = CsvPart();
  std::string text = std::move(rest_);
  rest_.clear();
  part->fields.ends.reserve(end_count_ + end_count_ / 8);
  CsvSplitter splitter(dialect_);
  // A row of many reads is searched as it grows, and each read takes as much again.
  for (bool more = true; part->fields.lines.empty() && more;) {
    HELIOS_TRY(more, source_->Read(std::max(byte_count, text.size()), &text));
    if (!more) {
      if (text.empty()) return false;
      if (!text.ends_with('\n')) text.push_back('\n');
    }
    splitter.Split(text, &part->fields);
    if (part->fields.lines.empty() && (!more || text.size() > kRowBytesMax)) {
      return Misquoted(fmt::format(
          "a value in line {} of \"{}\" or below begins with a quote that is never closed",
          next_line_, *path_));
    }
  }
  const size_t line_ends = part->fields.lines.back() + 1;
  const size_t end = part->fields.ends[line_ends - 1] + 1;
  part->fields.ends.resize(line_ends);
  rest_ = text.substr(end);
  text.resize(end);
  end_count_ = line_ends;
  part->path = path_;
  part->first_line = next_line_;
  next_line_ += splitter.newline_count() - static_cast<size_t>(std::ranges::count(rest_, '\n'));
  part->text = std::make_shared<const std::string>(std::move(text));
  if (part->fields.misquoted < end) {
    return Misquoted(fmt::format("a value in line {} of \"{}\" goes on behind its closing quote",
                                 part->LineAt(part->fields.misquoted), *path_));
  }
  return true;
}

Status CsvFile::Misquoted(std::string message) const {
  return Error(ErrorCode::kBadCopyFileFormat)
      .Message("{}", message)
      .Hint(
          "If quotes are ordinary characters in this file, say quote => ''. If a backslash stands "
          "before those inside values, say escape => '\\'.");
}

}  // namespace helios::files
