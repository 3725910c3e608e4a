#pragma once

#include <string>
#include <string_view>

#include "common/base/status.h"

namespace helios {

// How a quote or a backslash is written inside quotes.
enum class Escape : uint8_t { kBackslash, kDoubled };

// Appends `text` in double quotes. 54000 when `out` would pass 1 GB: values inside one another
// double their quotes at each level, so a small value may have any length as text.
Status AppendInQuotes(std::string_view text, Escape escape, std::string* out);

}  // namespace helios
