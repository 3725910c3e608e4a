#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace helios {

// The plain decimal form of 1_000, 0x1F, 0o17 or 0b101. None: the text is no such number.
std::optional<std::string> PlainNumber(std::string_view text);

}  // namespace helios
