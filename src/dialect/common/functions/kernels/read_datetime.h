#pragma once

#include <cstdint>
#include <string_view>

#include "common/base/status.h"
#include "common/types/datetime/zone.h"

namespace helios::expr {

// Reads a text by a template that formats.cc has made. Unlike PostgreSQL's to_timestamp, each part
// must be there, nothing may be left, and what the template lacks is as on 1970-01-01. Java's rules
// ask for all digits of a field. With a null `zone` the result is the local time. 22007.
Result<int64_t> ReadDateTime(std::string_view text, std::string_view format, const TimeZone* zone,
                             bool is_java);

}  // namespace helios::expr
