#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace helios {

// `1_000`, `0x3E8`, `0o1750` and `0b1111101000` as `1000`. Nothing: the text has no such notation,
// or a faulty one.
std::optional<std::string> ToDecimalNotation(std::string_view text);

}  // namespace helios
