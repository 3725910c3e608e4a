// CSV and JSON as Snowflake reads them. Its CSV is not that of read_csv: nothing is guessed,
// delimiters may be long, and a backslash escapes outside of quotes.
#include <algorithm>

#include "common/types/json/json.h"
#include "common/types/text.h"
#include "dialect/snowflake/statements/file_rows.h"

namespace helios::protocol::snowflake {
namespace {

using Cells = gateway::QueryRun::TextRow;

constexpr size_t kRowBytesMax = size_t{16} << 20;
constexpr size_t kFieldCountMax = 10'000;

// Characters with some look ahead. After an error the text seems to end.
class Cursor {
 public:
  explicit Cursor(std::unique_ptr<files::TextSource> source) : source_(std::move(source)) {}

  bool AtEnd() { return !Has(1); }
  // Requires: it is not at the end.
  char Peek() const { return text_[at_]; }
  char Get() {
    const char c = text_[at_++];
    newline_count_ += c == '\n' ? 1 : 0;
    if (++row_bytes_ == kRowBytesMax) Fail("a row is longer than 16 MiB");
    return c;
  }
  bool Is(std::string_view word) {
    return !word.empty() && Has(word.size()) && text_[at_] == word[0] &&
           text_.compare(at_, word.size(), word) == 0;
  }
  bool Take(std::string_view word) {
    if (!Is(word)) return false;
    for (size_t count = 0; count < word.size(); ++count) Get();
    return true;
  }
  bool Take(char c) { return c != '\0' && Take(std::string_view(&c, 1)); }
  // Gives the line.
  size_t BeginRow() {
    row_bytes_ = 0;
    return newline_count_ + 1;
  }
  void Fail(std::string_view message) {
    if (error_.ok()) error_ = Error(ErrorCode::kBadCopyFileFormat).Message("{}", message);
  }
  const Status& error() const { return error_; }

 private:
  bool Has(size_t count) {
    constexpr size_t kReadBytes = size_t{256} << 10;
    while (text_.size() - at_ < count && has_more_ && error_.ok()) {
      text_.erase(0, at_);
      at_ = 0;
      const Result<bool> read = source_->Read(kReadBytes, &text_);
      error_ = read.status();
      has_more_ = read.ok() && *read;
    }
    return error_.ok() && text_.size() - at_ >= count;
  }

  const std::unique_ptr<files::TextSource> source_;
  std::string text_;
  size_t at_ = 0;
  bool has_more_ = true;
  size_t newline_count_ = 0;
  size_t row_bytes_ = 0;
  Status error_;
};

class CsvFileRows final : public FileRows {
 public:
  CsvFileRows(std::unique_ptr<files::TextSource> text, const FileFormat& format)
      : cursor_(std::move(text)), format_(format) {}

  Status ReadHeader() {
    for (size_t count = 0; count < format_.skip_header && !cursor_.AtEnd(); ++count) {
      cursor_.BeginRow();
      while (!cursor_.AtEnd() && !TakeRecordEnd() && cursor_.Get() != '\n') {
      }
    }
    if (!format_.parses_header) return cursor_.error();
    Cells names;
    HELIOS_TRY(Next(&names));
    for (const std::optional<std::string>& name : names) {
      HELIOS_TRY(ValidateUtf8(name.value_or("")));
      columns_.push_back({.name = name.value_or(""), .type = {type_oid::kText}});
    }
    return Status::Ok();
  }

  Result<bool> Next(Cells* row) override {
    row->clear();
    do {
      line_ = cursor_.BeginRow();
    } while (format_.skips_blank_lines && TakeRecordEnd());
    const bool has_row = !cursor_.AtEnd();
    while (has_row && row->size() < kFieldCountMax) {
      row->push_back(ReadField());
      if (!cursor_.Take(format_.field_delimiter)) break;
    }
    if (!cursor_.AtEnd() && !TakeRecordEnd()) {
      cursor_.Fail(row->size() < kFieldCountMax ? "a field goes on behind its closing quote"
                                                : "a row has too many fields");
    }
    HELIOS_TRY(cursor_.error());
    return has_row;
  }

 private:
  bool TakeRecordEnd() {
    return cursor_.Take(format_.record_delimiter) ||
           (format_.record_delimiter == "\n" && cursor_.Take("\r\n"));
  }
  bool AtFieldEnd() {
    return cursor_.AtEnd() || cursor_.Is(format_.field_delimiter) ||
           cursor_.Is(format_.record_delimiter) ||
           (format_.record_delimiter == "\n" && cursor_.Is("\r\n"));
  }
  void SkipSpaces() {
    while (format_.trims_space && !AtFieldEnd() && IsSpace(cursor_.Peek())) cursor_.Get();
  }

  std::optional<std::string> ReadField() {
    SkipSpaces();
    const bool is_enclosed = cursor_.Take(format_.enclosure);
    std::string text = is_enclosed ? ReadEnclosed() : ReadUnenclosed();
    if (!is_enclosed && format_.trims_space) text = std::string(TrimSpaces(text));
    const bool is_null = std::ranges::count(format_.null_if, text) > 0 ||
                         (text.empty() && !is_enclosed && format_.empty_is_null);
    return is_null ? std::nullopt : std::optional(std::move(text));
  }

  std::string ReadEnclosed() {
    std::string text;
    while (!cursor_.AtEnd()) {
      if (cursor_.Take(format_.enclosure)) {
        if (cursor_.AtEnd() || cursor_.Peek() != format_.enclosure) {
          SkipSpaces();
          return text;
        }
      } else if (cursor_.Take(format_.escape) && cursor_.AtEnd()) {
        break;
      }
      text.push_back(cursor_.Get());
    }
    cursor_.Fail("a quote is not closed");
    return text;
  }

  // The escape counts only before what would mean something, so that \N stays as it is.
  std::string ReadUnenclosed() {
    const char escape = format_.escape_unenclosed;
    std::string text;
    while (!AtFieldEnd()) {
      const char c = cursor_.Get();
      const bool escapes = c == escape && escape != '\0' && !cursor_.AtEnd() &&
                           (cursor_.Peek() == escape || AtFieldEnd());
      text.push_back(escapes && !cursor_.AtEnd() ? cursor_.Get() : c);
    }
    return text;
  }

  Cursor cursor_;
  const FileFormat& format_;
};

// Values with blanks or commas between them.
class JsonFileRows final : public FileRows {
 public:
  JsonFileRows(std::unique_ptr<files::TextSource> text, const FileFormat& format)
      : cursor_(std::move(text)), strips_(format.strips_outer_array) {
    columns_.push_back({.name = "$1", .type = {type_oid::kJsonb}});
  }

  Result<bool> Next(Cells* row) override {
    cursor_.BeginRow();
    while (!cursor_.AtEnd()) {
      const char c = cursor_.Peek();
      const bool is_outer = strips_ && c == (is_in_array_ ? ']' : '[');
      if (!is_outer && !IsSpace(c) && c != ',') break;
      if (is_outer) is_in_array_ = !is_in_array_;
      cursor_.Get();
    }
    if (cursor_.AtEnd() && is_in_array_) cursor_.Fail("the outer array is not closed");
    ++line_;
    std::string text = ReadValue();
    HELIOS_TRY(cursor_.error());
    if (text.empty()) return false;
    HELIOS_TRY(ValidateUtf8(text));
    HELIOS_TRY(text, ParseJsonb(text));
    *row = {std::move(text)};
    return true;
  }

 private:
  // Only finds its end, and checks nothing.
  std::string ReadValue() {
    std::string text;
    int64_t depth = 0;
    bool is_quoted = false;
    while (!cursor_.AtEnd()) {
      const char c = cursor_.Peek();
      const bool is_outside = !is_quoted && depth <= 0 && !text.empty();
      if (is_outside && (IsSpace(c) || std::string_view(",[]{}").contains(c))) break;
      text.push_back(cursor_.Get());
      if (c == '"') is_quoted = !is_quoted;
      if (is_quoted && c == '\\' && !cursor_.AtEnd()) text.push_back(cursor_.Get());
      if (!is_quoted) depth += c == '{' || c == '[' ? 1 : c == '}' || c == ']' ? -1 : 0;
    }
    return text;
  }

  Cursor cursor_;
  const bool strips_;
  bool is_in_array_ = false;
};

}  // namespace

Result<std::unique_ptr<FileRows>> ReadTextRows(std::unique_ptr<files::TextSource> text,
                                               const FileFormat& format) {
  if (format.type == FileFormat::Type::kJson) {
    return std::make_unique<JsonFileRows>(std::move(text), format);
  }
  auto rows = std::make_unique<CsvFileRows>(std::move(text), format);
  HELIOS_TRY(rows->ReadHeader());
  return rows;
}

}  // namespace helios::protocol::snowflake
