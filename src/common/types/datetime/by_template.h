// Dates and times whose type follows from the template that reads them, as SQL/JSON has it.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/base/status.h"

namespace helios {

struct TemplateDateTime {
  enum class Kind : uint8_t { kDate, kTime, kTimeTz, kTimestamp, kTimestampTz };
  Kind kind = Kind::kDate;
  int32_t seconds_east = 0;  // Of the kinds with a zone, as the text has it.
  // Days of a date. Microseconds of the others: of the local day, or since 2000-01-01, which is UTC
  // for kTimestampTz.
  int64_t value = 0;

  bool operator==(const TemplateDateTime&) const = default;
};

// Text and template must agree in each character, unlike those of to_timestamp. 22007, 22008 and
// 22009 when they do not, or when the template names no type.
Result<TemplateDateTime> ReadByTemplate(std::string_view text, std::string_view format);

// In the ISO format, with a T: "2017-03-10T12:34:56+05:20".
std::string FormatIso(const TemplateDateTime& value);

}  // namespace helios
