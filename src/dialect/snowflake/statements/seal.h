// Texts that the API hands out and must know again: tokens and links. They fit into a URL.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/base/status.h"

namespace helios::protocol::snowflake {

// The content, which anybody can read, and its HMAC.
std::string Seal(std::string_view secret, std::string_view content);
// None: it was not sealed with this secret.
std::optional<std::string> Unseal(std::string_view secret, std::string_view sealed);

}  // namespace helios::protocol::snowflake
