#include "query/engine/copy/copy_reader.h"

#include <utility>

#include "common/types/text.h"
#include "query/engine/copy/copy_advice.h"

namespace helios::compute {

namespace {

constexpr size_t kShownBytesMax = 100;
constexpr size_t kNone = std::string::npos;

Status BadFormat(std::string_view message, std::string_view hint = {}) {
  Status status = Error(ErrorCode::kBadCopyFileFormat).Message("{}", message);
  status.mutable_info().hint = hint;
  return status;
}

// As much of the text as an error shows.
std::string Shown(std::string_view text) {
  if (text.size() <= kShownBytesMax) return std::string(text);
  size_t end = kShownBytesMax;
  while (end > 0 && (static_cast<unsigned char>(text[end]) & 0xc0) == 0x80) --end;
  return std::string(text.substr(0, end)) + "...";
}

int OctalDigit(char c) { return c >= '0' && c <= '7' ? c - '0' : -1; }
int HexDigit(char c) {
  if (c >= '0' && c <= '9') return c - '0';
  if (c >= 'a' && c <= 'f') return c - 'a' + 10;
  if (c >= 'A' && c <= 'F') return c - 'A' + 10;
  return -1;
}

// Appends what the escape that starts behind a backslash at `at` stands for; returns where it ends.
size_t AppendEscape(std::string_view line, size_t at, std::string* out) {
  switch (line[at]) {
    case 'b':
      out->push_back('\b');
      return at + 1;
    case 'f':
      out->push_back('\f');
      return at + 1;
    case 'n':
      out->push_back('\n');
      return at + 1;
    case 'r':
      out->push_back('\r');
      return at + 1;
    case 't':
      out->push_back('\t');
      return at + 1;
    case 'v':
      out->push_back('\v');
      return at + 1;
    default:
      break;
  }
  if (OctalDigit(line[at]) >= 0) {
    int value = 0;
    size_t end = at;
    for (; end < line.size() && end < at + 3 && OctalDigit(line[end]) >= 0; ++end) {
      value = value * 8 + OctalDigit(line[end]);
    }
    out->push_back(static_cast<char>(value));
    return end;
  }
  if (line[at] == 'x' && at + 1 < line.size() && HexDigit(line[at + 1]) >= 0) {
    int value = 0;
    size_t end = at + 1;
    for (; end < line.size() && end < at + 3 && HexDigit(line[end]) >= 0; ++end) {
      value = value * 16 + HexDigit(line[end]);
    }
    out->push_back(static_cast<char>(value));
    return end;
  }
  out->push_back(line[at]);
  return at + 1;
}

// Not a cancel or a lack of memory, nor bytes that are no text at all.
bool IsAboutValue(const Status& status) {
  const std::string_view group = SqlState(status.code()).substr(0, 2);
  return (group == "22" || group == "42") && !status.Is(ErrorCode::kCharacterNotInRepertoire);
}

// Line ends, and what may keep one from being the end of its row.
CharacterFinder SpecialsOf(const CopyOptions& options) {
  return options.form == CopyForm::kCsv
             ? CharacterFinder({'\n', '\r', options.quote, options.escape})
             : CharacterFinder({'\n', '\r', '\\', '\\'});
}

}  // namespace

CopyReader::CopyReader(std::string relation, CopyOptions options, std::vector<CopyColumn> columns,
                       const TextFormat& format, Source source)
    : relation_(std::move(relation)),
      options_(std::move(options)),
      columns_(std::move(columns)),
      format_(format),
      source_(std::move(source)),
      specials_(SpecialsOf(options_)) {
  for (const CopyColumn& column : columns_) parsers_.emplace_back(column.type);
}

Result<bool> CopyReader::More() {
  // The line that they are in is the next to be read.
  if (!bad_bytes_.ok()) return WithLine(std::exchange(bad_bytes_, Status::Ok()), {});
  if (source_done_) return false;
  // What has been read goes once it is most of the buffer.
  if (batch_begin_ > 0 && batch_begin_ >= buffer_.size() / 2) {
    buffer_.erase(0, batch_begin_);
    scanned_ -= batch_begin_;
    at_ -= batch_begin_;
    batch_begin_ = 0;
  }
  if (buffer_.size() - at_ > kRowBytesMax) {
    return Error(ErrorCode::kProgramLimitExceeded)
        .Message("a row of COPY data is longer than {} bytes", kRowBytesMax);
  }
  if (options_.form == CopyForm::kBinary) {
    HELIOS_TRY(const bool more, source_(&buffer_));
    source_done_ = !more;
    return more;
  }
  const bool is_beginning = buffer_.empty() && raw_.empty();
  HELIOS_TRY(const bool more, source_(&raw_));
  source_done_ = !more;
  const bool is_utf16 =
      is_beginning && (raw_.starts_with("\xff\xfe") || raw_.starts_with("\xfe\xff"));
  bad_bytes_ = Decode(!more);
  if (bad_bytes_.Is(ErrorCode::kCharacterNotInRepertoire) && options_.charset->is_utf8()) {
    bad_bytes_.mutable_info().hint =
        is_utf16 ? "The data is UTF-16; convert it to UTF-8."
                 : "If the data has another encoding, name it with the option ENCODING.";
  }
  return more || !bad_bytes_.ok();
}

// Moves what has come to the buffer, as UTF-8, up to the first fault.
Status CopyReader::Decode(bool is_end) {
  size_t rest = 0;
  Status status = options_.charset->Decode(raw_, &buffer_, is_end ? nullptr : &rest);
  raw_.erase(0, raw_.size() - rest);
  return status;
}

Status CopyReader::CheckTextEnd(char found) {
  // A stray line end of another kind than the first line's is an error, as PostgreSQL has it.
  const bool csv = options_.form == CopyForm::kCsv;
  if (found == '\r') {
    return BadFormat(
        csv ? "unquoted carriage return found in data" : "literal carriage return found in data",
        csv ? "Use quoted CSV field to represent carriage return."
            : "Use \"\\r\" to represent carriage return.");
  }
  return BadFormat(
      csv ? "unquoted newline found in data" : "literal newline found in data",
      csv ? "Use quoted CSV field to represent newline." : "Use \"\\n\" to represent newline.");
}

Status CopyReader::FindLineEnd(size_t* end, size_t* terminator, bool at_end) {
  *end = kNone;
  const bool csv = options_.form == CopyForm::kCsv;
  const char* data = buffer_.data();
  size_t at = specials_.Find(buffer_, scanned_);
  for (; at < buffer_.size(); at = specials_.Find(buffer_, at + 1)) {
    const char c = data[at];
    if (csv) {
      // An escape before a quote keeps the state; when both are one character, two of them toggle
      // twice.
      if (in_quotes_ && c == options_.escape && options_.escape != options_.quote) {
        if (at + 1 == buffer_.size() && !at_end) break;
        ++at;
        continue;
      }
      if (c == options_.quote) in_quotes_ = !in_quotes_;
      if (in_quotes_) {
        line_ += c == '\n';
        continue;
      }
    } else if (c == '\\') {
      if (at + 1 >= buffer_.size() && !at_end) break;
      ++at;
      continue;
    }
    if (c != '\n' && c != '\r') continue;
    scanned_ = at;
    if (c == '\r') {
      if (at + 1 == buffer_.size() && !at_end) break;
      const bool pair = at + 1 < buffer_.size() && data[at + 1] == '\n';
      if (line_end_ == LineEnd::kUnknown) {
        line_end_ = pair ? LineEnd::kBoth : LineEnd::kCarriageReturn;
      }
      if ((line_end_ == LineEnd::kBoth && !pair) || line_end_ == LineEnd::kNewline) {
        return CheckTextEnd('\r');
      }
      *terminator = line_end_ == LineEnd::kBoth ? 2 : 1;
    } else {
      if (line_end_ == LineEnd::kUnknown) line_end_ = LineEnd::kNewline;
      if (line_end_ != LineEnd::kNewline) return CheckTextEnd('\n');
      *terminator = 1;
    }
    *end = at;
    return Status::Ok();
  }
  scanned_ = std::min(at, buffer_.size());
  return Status::Ok();
}

bool CopyReader::IsEndMarker(std::string_view line) const { return line == "\\."; }

Result<CopyReader::Found> CopyReader::NextLine(bool may_read, std::string_view* line) {
  if (finished_) return Found::kEnd;
  if (!std::exchange(in_line_, true)) ++line_;
  while (true) {
    size_t end;
    size_t terminator = 0;
    Status found = FindLineEnd(&end, &terminator, source_done_);
    if (!found.ok()) return WithLine(std::move(found), buffer_.substr(at_, scanned_ - at_));
    if (end != kNone) {
      *line = std::string_view(buffer_).substr(at_, end - at_);
      at_ = scanned_ = end + terminator;
      break;
    }
    if (!may_read && !source_done_) return Found::kLater;
    HELIOS_TRY(const bool more, More());
    if (more) continue;
    if (scanned_ < buffer_.size()) continue;  // A last look, now that nothing can follow.
    finished_ = true;
    *line = std::string_view(buffer_).substr(std::min(at_, buffer_.size()));
    at_ = scanned_ = buffer_.size();
    if (line->empty()) return Found::kEnd;
    break;
  }
  in_line_ = false;
  if (!IsEndMarker(*line)) return Found::kLine;
  // The rest is read and thrown away, so that the protocol stays in step.
  finished_ = true;
  for (bool more = !source_done_; more;) {
    raw_.clear();
    HELIOS_TRY(more, source_(&raw_));
  }
  return Found::kEnd;
}

void CopyReader::SplitPlain(std::string_view line) {
  fields_.resize(columns_.size());
  size_t count = 0;
  size_t begin = 0;
  const auto add = [&](size_t end) {
    const std::string_view text = line.substr(begin, end - begin);
    if (count == fields_.size()) fields_.emplace_back();
    fields_[count++] = {.text = text, .is_null = text == options_.null};
    begin = end + 1;
  };
  ForEachCharacter(line, options_.delimiter, add);
  add(line.size());
  fields_.resize(count);
}

Status CopyReader::SplitText(std::string_view line) {
  if (line.find('\\') == kNone) {
    SplitPlain(line);
    return Status::Ok();
  }
  fields_.clear();
  unescaped_.clear();
  const char delimiter = options_.delimiter;
  // Unescaped text is never longer than the line: the views stay valid.
  unescaped_.reserve(line.size());
  for (size_t at = 0;;) {
    const size_t begin = at;
    const size_t out_begin = unescaped_.size();
    bool escaped = false;
    while (at < line.size() && line[at] != delimiter) {
      if (line[at] == '\\' && at + 1 < line.size()) {
        escaped = true;
        at = AppendEscape(line, at + 1, &unescaped_);
      } else {
        unescaped_.push_back(line[at++]);
      }
    }
    const std::string_view raw = line.substr(begin, at - begin);
    Field field;
    field.is_null = raw == options_.null;
    field.text = escaped ? std::string_view(unescaped_).substr(out_begin) : raw;
    field.had_escapes = escaped;
    field.is_escaped_default = escaped && raw == options_.default_marker;
    fields_.push_back(field);
    if (at == line.size()) return Status::Ok();
    ++at;
  }
}

// False: the field that begins at `at` has to be put together. Otherwise its text lies in the line.
bool CopyReader::TakeWhole(std::string_view line, size_t at, Field* field, size_t* end) const {
  if (at == line.size() || line[at] != options_.quote) {
    *end = std::min(line.find(options_.delimiter, at), line.size());
    field->text = line.substr(at, *end - at);
    field->is_null = field->text == options_.null;
    return field->text.find(options_.quote) == kNone;
  }
  const size_t closing = line.find(options_.quote, at + 1);
  if (closing == kNone) return false;
  *end = closing + 1;
  field->text = line.substr(at + 1, closing - at - 1);
  field->was_quoted = true;
  return (*end == line.size() || line[*end] == options_.delimiter) &&
         (options_.escape == options_.quote || field->text.find(options_.escape) == kNone);
}

Status CopyReader::SplitCsv(std::string_view line) {
  const char quote = options_.quote;
  const char escape = options_.escape;
  const size_t first_quote = line.find(quote);
  if (first_quote == kNone) {
    SplitPlain(line);
    return Status::Ok();
  }
  unescaped_.clear();
  unescaped_.reserve(line.size());
  size_t at = 0;
  if (first_quote > 0 && line[first_quote - 1] == options_.delimiter) {
    SplitPlain(line.substr(0, first_quote - 1));
    at = first_quote;
  } else {
    fields_.clear();
  }
  while (true) {
    size_t end = 0;
    if (Field whole; TakeWhole(line, at, &whole, &end)) {
      fields_.push_back(whole);
      if (end == line.size()) return Status::Ok();
      at = end + 1;
      continue;
    }
    const size_t begin = at;
    const size_t out_begin = unescaped_.size();
    bool quoted = false;
    bool inside = false;
    while (at < line.size() && (inside || line[at] != options_.delimiter)) {
      const char c = line[at];
      if (inside && c == escape && at + 1 < line.size() &&
          (line[at + 1] == escape || line[at + 1] == quote)) {
        unescaped_.push_back(line[at + 1]);
        at += 2;
        continue;
      }
      if (c == quote) {
        inside = !inside;
        quoted = true;
        ++at;
        continue;
      }
      unescaped_.push_back(c);
      ++at;
    }
    if (inside) return BadFormat("unterminated CSV quoted field");
    Field field;
    field.was_quoted = quoted;
    field.text =
        quoted ? std::string_view(unescaped_).substr(out_begin) : line.substr(begin, at - begin);
    field.is_null = !quoted && field.text == options_.null;
    fields_.push_back(field);
    if (at == line.size()) return Status::Ok();
    ++at;
  }
}

Status CopyReader::Split(std::string_view line) {
  return options_.form == CopyForm::kCsv ? SplitCsv(line) : SplitText(line);
}

Status CopyReader::ReadHeader() {
  std::string_view line;
  HELIOS_TRY(const Found found, NextLine(true, &line));
  if (found != Found::kLine) return Status::Ok();
  if (options_.header == CopyHeader::kPresent) {
    if (Split(line).ok()) advice_ = AdviseOnFirstLine(Texts(), columns_, /*is_skipped=*/true);
    return Status::Ok();
  }
  if (line.starts_with(kByteOrderMark)) line.remove_prefix(kByteOrderMark.size());
  Status split = Split(line);
  if (!split.ok()) return WithLine(std::move(split), line);
  if (fields_.size() != columns_.size()) {
    return WithLine(BadFormat(fmt::format("wrong number of fields in header line: got {}, expected "
                                          "{}",
                                          fields_.size(), columns_.size())),
                    line);
  }
  for (size_t i = 0; i < fields_.size(); ++i) {
    if (!fields_[i].is_null && fields_[i].text == columns_[i].name) continue;
    const std::string got = fields_[i].is_null ? fmt::format("null value (\"{}\")", options_.null)
                                               : fmt::format("\"{}\"", fields_[i].text);
    return WithLine(BadFormat(fmt::format("column name mismatch in header line field {}: got {}, "
                                          "expected \"{}\"",
                                          i + 1, got, columns_[i].name)),
                    line);
  }
  return Status::Ok();
}

std::vector<std::string_view> CopyReader::Texts() const {
  std::vector<std::string_view> texts;
  texts.reserve(fields_.size());
  for (const Field& field : fields_) texts.push_back(field.text);
  return texts;
}

bool CopyReader::IsDefault(const Field& field) const {
  if (field.had_escapes) return field.is_escaped_default;
  return !field.was_quoted && field.text == options_.default_marker;
}

Status CopyReader::StoreRow(std::string_view line, Chunk* out, size_t row) {
  if (options_.ends_fields && fields_.size() == columns_.size() + 1 &&
      fields_.back().text.empty()) {
    fields_.pop_back();
  }
  // A table without columns has empty lines.
  if (fields_.size() > columns_.size() && !(columns_.empty() && line.empty())) {
    return WithLine(BadFormat("extra data after last expected column"), line);
  }
  const bool is_checked = options_.charset->is_utf8();  // By Decode, but for escapes.
  for (size_t i = 0; i < columns_.size(); ++i) {
    const CopyColumn& column = columns_[i];
    if (i >= fields_.size()) {
      return WithLine(BadFormat(fmt::format("missing data for column \"{}\"", column.name),
                                HintForLine(line, Texts(), columns_, i, options_.delimiter)),
                      line);
    }
    Field field = fields_[i];
    if (column.force_not_null && field.is_null) field.is_null = false;
    if (column.force_null && field.was_quoted && field.text == options_.null) field.is_null = true;
    Vector& vector = out->column(column.target);
    if (options_.default_marker.has_value() && IsDefault(field)) {
      if (!column.has_default) {
        return WithLine(Error(ErrorCode::kBadCopyFileFormat)
                            .Message("unexpected default marker in COPY data")
                            .Detail("Column \"{}\" has no default value.", column.name),
                        line);
      }
      defaulted_.emplace(row, i);
      field.is_null = true;
    }
    if (field.is_null) {
      vector.SetNull(row);
      continue;
    }
    Status parsed = is_checked && !field.had_escapes
                        ? parsers_[i].Parse(field.text, format_, &vector, row)
                        : ParseText(column.type, field.text, format_, &vector, row);
    if (parsed.ok()) continue;
    if (options_.skips_bad_rows && IsAboutValue(parsed)) {
      bad_columns_.emplace(row, i);
      for (const CopyColumn& unread : columns_) out->column(unread.target).SetNull(row);
      break;
    }
    std::string& hint = parsed.mutable_info().hint;
    if (hint.empty()) hint = HintForLine(line, Texts(), columns_, i, options_.delimiter);
    return WithColumn(std::move(parsed), column, &field.text);
  }
  return Status::Ok();
}

Result<CopyReader::Found> CopyReader::ReadRow(Chunk* out, size_t row) {
  std::string_view line;
  HELIOS_TRY(const Found found, NextLine(row == 0, &line));
  if (found != Found::kLine) return found;
  batch_.push_back(
      {line_, static_cast<size_t>(line.data() - buffer_.data()) - batch_begin_, line.size()});
  Status split = Split(line);
  if (!split.ok()) return WithLine(std::move(split), line);
  HELIOS_TRY(StoreRow(line, out, row));
  if (line_ == 1) advice_ = AdviseOnFirstLine(Texts(), columns_, /*is_skipped=*/false);
  return found;
}

Result<size_t> CopyReader::Read(Chunk* out, size_t row_count_max) {
  if (!fault_.ok()) return std::exchange(fault_, Status::Ok());
  batch_.clear();
  bad_columns_.clear();
  defaulted_.clear();
  batch_begin_ = at_;
  if (!started_) {
    started_ = true;
    if (options_.form == CopyForm::kBinary) {
      HELIOS_TRY(ReadBinaryHeader());
    } else if (options_.header != CopyHeader::kNone) {
      HELIOS_TRY(ReadHeader());
    }
    batch_begin_ = at_;
  }
  size_t row = 0;
  while (row < row_count_max && at_ - batch_begin_ < kBatchBytes) {
    Result<Found> found =
        options_.form == CopyForm::kBinary ? ReadBinaryRow(out, row) : ReadRow(out, row);
    if (!found.ok()) {
      if (row == 0) return found.status();
      fault_ = std::move(found).status();
      break;
    }
    if (*found != Found::kLine) break;
    ++row;
  }
  return row;
}

std::optional<size_t> CopyReader::BadColumnOf(size_t row) const {
  const auto found = bad_columns_.find(row);
  return found == bad_columns_.end() ? std::nullopt : std::optional(found->second);
}

std::string CopyReader::NoticeOfSkip(size_t row, size_t column) {
  const bool has_text = Split(TextOf(row)).ok() && !fields_[column].is_null;
  return fmt::format(
      "skipping row due to data type incompatibility at line {} for column \"{}\": {}",
      batch_[row].line, columns_[column].name,
      has_text ? '"' + Shown(fields_[column].text) + '"' : "null input");
}

std::string_view CopyReader::TextOf(size_t row) const {
  return std::string_view(buffer_).substr(batch_begin_ + batch_[row].begin, batch_[row].length);
}

std::string CopyReader::PlaceOf(size_t row) const {
  return fmt::format("COPY {}, line {}", relation_, batch_[row].line);
}

std::string CopyReader::PlaceWithText(size_t row) const {
  if (options_.form == CopyForm::kBinary) return PlaceOf(row);
  return fmt::format("{}: \"{}\"", PlaceOf(row), Shown(TextOf(row)));
}

std::string CopyReader::PlaceOf(size_t row, size_t column) {
  const uint64_t line = batch_[row].line;
  const bool has_text = options_.form != CopyForm::kBinary && Split(TextOf(row)).ok() &&
                        column < fields_.size() && !fields_[column].is_null;
  return PlaceInColumn(line, columns_[column], has_text ? &fields_[column].text : nullptr);
}

std::string CopyReader::PlaceOfBatch() const {
  if (batch_.size() == 1) return PlaceOf(0);
  return fmt::format("COPY {}, lines {} to {}", relation_, batch_.front().line, batch_.back().line);
}

Status CopyReader::WithLine(Status status, std::string_view line) const {
  std::string& context = status.mutable_info().context;
  context = fmt::format("COPY {}, line {}", relation_, line_);
  if (line.data() != nullptr) context += fmt::format(": \"{}\"", Shown(line));
  return status;
}

std::string CopyReader::PlaceInColumn(uint64_t line, const CopyColumn& column,
                                      const std::string_view* value) const {
  std::string place = fmt::format("COPY {}, line {}, column {}", relation_, line, column.name);
  if (value != nullptr) place += fmt::format(": \"{}\"", Shown(*value));
  return place;
}

Status CopyReader::WithColumn(Status status, const CopyColumn& column,
                              const std::string_view* value) const {
  const std::string place = PlaceInColumn(line_, column, value);
  // What a value's own parser says comes first (json).
  std::string& own = status.mutable_info().context;
  own = own.empty() ? place : own + "\n" + place;
  return status;
}

}  // namespace helios::compute
