// JSON Web Tokens (RFC 7519) in their compact form.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/status.h"

namespace helios::protocol {

// Nothing in it is true before the signature is checked.
struct WebToken {
  std::string header;  // A checked JSON object, as are the claims.
  std::string claims;
  std::string signed_text;
  std::string signature;  // Raw bytes.
};
// 22P02 or 22021 when the text is none. The error may quote the token: keep it out of logs.
Result<WebToken> ParseWebToken(std::string_view text);

// What every login by token asks, beside the signature: 28P01 unless the token holds now. With
// `age_seconds_max`, it must say when it was issued.
Status CheckValidity(const WebToken& token, int64_t now_unix_us,
                     std::optional<double> age_seconds_max = {});
// 28P01 "the token …".
Status BadToken(std::string_view reason);

// RFC 4648, section 5, without padding. 22P02 when it is none.
Result<std::string> DecodeBase64Url(std::string_view text);

}  // namespace helios::protocol
