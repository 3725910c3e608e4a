#include "common/sys/json_line.h"

#include <fmt/core.h>

#include <ctime>

#include "common/base/json_writer.h"
#include "common/base/utf8.h"
#include "common/sys/clock.h"

namespace helios::sys {

void AppendJsonString(std::string_view text, std::string* out) {
  std::string mended;
  if (FindInvalidUtf8(text) != std::string_view::npos) text = mended = MendUtf8(text);
  JsonEscape(text, out);
}

void AppendJsonFields(std::span<const LogField> fields, std::string* out) {
  for (const LogField& field : fields) {
    out->push_back(',');
    AppendJsonString(field.key(), out);
    out->push_back(':');
    if (field.is_text()) {
      AppendJsonString(field.value(), out);
    } else {
      *out += field.value();
    }
  }
}

std::string FormatLogTime(int64_t unix_us) {
  const auto seconds = static_cast<time_t>(unix_us / kMicrosPerSecond);
  tm parts{};
  gmtime_r(&seconds, &parts);
  return fmt::format("{:04}-{:02}-{:02}T{:02}:{:02}:{:02}.{:06}Z", parts.tm_year + 1900,
                     parts.tm_mon + 1, parts.tm_mday, parts.tm_hour, parts.tm_min, parts.tm_sec,
                     unix_us % kMicrosPerSecond);
}

}  // namespace helios::sys
