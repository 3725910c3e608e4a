// Pieces of the lines that logs write as JSON.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "common/sys/log.h"

namespace helios::sys {

// In quotes, with nothing that could end the string or the line. A byte that is not UTF-8 becomes
// U+FFFD.
void AppendJsonString(std::string_view text, std::string* out);
// Each field as a member of an object, with a comma before it.
void AppendJsonFields(std::span<const LogField> fields, std::string* out);
// As 2026-03-01T09:14:02.118034Z.
std::string FormatLogTime(int64_t unix_us);

}  // namespace helios::sys
