#include "tools/console/internal/transcript.h"

#include "common/types/io.h"
#include "common/types/json/json.h"

namespace helios::protocol::console {
namespace {

void AppendSeparator(std::string* json) {
  if (json->back() != '[') *json += ',';
}

void CutValue(size_t byte_count, std::string* text) {
  if (text->size() <= byte_count) return;
  while (byte_count > 0 && ((*text)[byte_count] & 0xc0) == 0x80) --byte_count;
  text->resize(byte_count);
  *text += "…";
}

}  // namespace

std::string ErrorJson(const Status& error) {
  const ErrorInfo& info = error.info();
  return fmt::format(
      R"({{"error":{{"code":"{}","message":{},"detail":{},"hint":{},"context":{},"position":{}}}}})",
      SqlState(info.code), JsonString(info.message), JsonString(info.detail), JsonString(info.hint),
      JsonString(info.context), info.position);
}

size_t Transcript::Add(std::string event) {
  const std::lock_guard lock(mutex_);
  byte_count_ += event.size();
  events_.push_back(std::move(event));
  return byte_count_;
}

void Transcript::ForgetOldest() {
  byte_count_ -= events_.front().size();
  events_.pop_front();
  ++first_number_;
}

void Transcript::Shrink(size_t byte_count) {
  const std::lock_guard lock(mutex_);
  while (byte_count_ > byte_count && events_.size() > 1) ForgetOldest();
}

std::string Transcript::ReadFrom(uint64_t* number) {
  const std::lock_guard lock(mutex_);
  while (first_number_ < *number && !events_.empty()) ForgetOldest();
  std::string json = "[";
  for (const std::string& event : events_) {
    AppendSeparator(&json);
    json += event;
  }
  *number = first_number_ + events_.size();
  return json + "]";
}

Status TranscriptWriter::RefuseCopy() {
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("COPY from or to the client is not supported in the console")
      .Hint("Use \\copy in psql.");
}

bool TranscriptWriter::HasRoomFor(size_t byte_count) const {
  return limits_.keeps_newest || written_bytes_ + byte_count < limits_.bytes_max;
}

Status TranscriptWriter::Write(std::string event) {
  written_bytes_ += event.size();
  const size_t held_bytes = transcript_.Add(std::move(event));
  if (limits_.keeps_newest) transcript_.Shrink(limits_.bytes_max);
  if (held_bytes <= charged_bytes_) return Status::Ok();
  const size_t more_bytes = held_bytes - std::exchange(charged_bytes_, held_bytes);
  return queries_.Charge(run_.query(), {.memory_bytes = more_bytes});
}

Status TranscriptWriter::OnFields(std::span<const compute::FieldDescription> fields) {
  std::string event = R"({"columns":[)";
  for (const compute::FieldDescription& field : fields) {
    AppendSeparator(&event);
    event += fmt::format(R"({{"name":{},"type":{}}})", JsonString(field.name),
                         JsonString(FormatType(field.type, run_.session().text_format().lookup)));
  }
  return Write(event + "]}");
}

Status TranscriptWriter::AppendRow(const Chunk& rows, size_t row, std::string* out) {
  *out += '[';
  std::string text;
  for (size_t index = 0; index < rows.column_count(); ++index) {
    AppendSeparator(out);
    if (rows.column(index).IsNull(row)) {
      *out += "null";
      continue;
    }
    text.clear();
    HELIOS_TRY(FormatText(rows.column(index), row, run_.session().text_format(), &text));
    CutValue(limits_.value_bytes_max, &text);
    JsonEscape(text, out);
  }
  *out += ']';
  return Status::Ok();
}

Status TranscriptWriter::OnRows(const Chunk& rows) {
  std::string event = R"({"rows":[)";
  size_t row = 0;
  for (; row < rows.row_count() && row_count_ < limits_.row_count_max; ++row, ++row_count_) {
    if (!HasRoomFor(event.size())) break;
    AppendSeparator(&event);
    HELIOS_TRY(AppendRow(rows, row, &event));
  }
  // No later row may fill a gap.
  if (row < rows.row_count()) row_count_ = limits_.row_count_max;
  return row == 0 ? Status::Ok() : Write(event + "]}");
}

Status TranscriptWriter::OnComplete(const compute::StatementFacts& facts) {
  row_count_ = 0;
  return Write(fmt::format(R"({{"done":{},"returned":{},"affected":{}}})", JsonString(facts.name),
                           facts.returned_rows,
                           facts.affected_rows ? std::to_string(*facts.affected_rows) : "null"));
}

Status TranscriptWriter::OnNotice(const compute::Notice& notice) {
  if (!HasRoomFor(notice.info.message.size())) return Status::Ok();
  return Write(fmt::format(R"({{"notice":{},"is_warning":{}}})", JsonString(notice.info.message),
                           notice.severity == compute::Notice::Severity::kWarning));
}

}  // namespace helios::protocol::console
