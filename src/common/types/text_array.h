#pragma once

#include <span>
#include <string>
#include <string_view>

namespace helios {

// Replaces `out` by what ArrayBuilder makes of these texts, without memory of its own.
void EncodeTextArray(std::span<const std::string_view> texts, std::string* out);

}  // namespace helios
