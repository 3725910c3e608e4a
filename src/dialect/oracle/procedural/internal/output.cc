#include "dialect/oracle/procedural/internal/output.h"

#include <fmt/format.h>

#include <algorithm>

#include "dialect/oracle/errors/errors.h"
#include "dialect/oracle/procedural/parser/stored.h"

namespace helios::oracle {

void Output::Enable(size_t bytes_max) {
  constexpr size_t kBytesMin = 2000, kBytesMax = size_t{16} << 20;
  bytes_max_ = bytes_max == 0 ? kBytesMax : std::clamp(bytes_max, kBytesMin, kBytesMax);
}

void Output::Disable() { *this = Output(); }

Status Output::Put(std::string_view text, bool ends_line) {
  if (bytes_max_ == 0) return Status::Ok();
  if (std::exchange(is_being_read_, false)) {
    lines_.clear();
    bytes_ = open_line_.size();
  }
  // The end of a line counts, so that empty lines fill the buffer too.
  const size_t bytes = text.size() + (ends_line ? 1 : 0);
  if (bytes_ + bytes > bytes_max_) {
    return sql::dialect::oracle::Numbered(
        20000, fmt::format("ORU-10027: buffer overflow, limit of {} bytes", bytes_max_));
  }
  bytes_ += bytes;
  open_line_ += text;
  if (ends_line) lines_.push_back(std::exchange(open_line_, {}));
  return Status::Ok();
}

std::optional<std::string> Output::TakeLine() {
  is_being_read_ = true;
  if (lines_.empty()) return std::nullopt;
  std::string line = std::move(lines_.front());
  lines_.pop_front();
  return line;
}

Status OutputSink::OnNotice(const compute::Notice& notice) {
  const bool ends_line = notice.sqlstate == sql::dialect::plsql::kOutputLineState;
  if (!ends_line && notice.sqlstate != sql::dialect::plsql::kOutputPartState) return Status::Ok();
  const std::string_view message = notice.info.message;
  return output_.Put(message.substr(message.starts_with('>') ? 1 : 0), ends_line);
}

}  // namespace helios::oracle
