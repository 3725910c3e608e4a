// Logins by key pair: a JSON Web Token (RFC 7519) that the user's private key has signed.
#pragma once

#include <cstdint>
#include <string_view>

namespace helios::protocol::snowflake {

// Whether the token is signed with RS256 by this key, is about this user, and holds now.
// `public_key`: PEM, or its Base64 alone. The account in the token may be any.
bool VerifyJwt(std::string_view token, std::string_view user, std::string_view public_key,
               int64_t now_unix_seconds);

}  // namespace helios::protocol::snowflake
