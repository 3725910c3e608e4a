#include "protocol/auth/web_token.h"

#include <algorithm>
#include <limits>

#include "common/sys/clock.h"
#include "common/sys/crypto.h"
#include "common/types/io.h"
#include "common/types/json/members.h"

namespace helios::protocol {

Result<WebToken> ParseWebToken(std::string_view text) {
  const size_t first = text.find('.');
  const size_t last = text.rfind('.');
  if (first == last) {
    return Error(ErrorCode::kInvalidTextRepresentation).Message("a token has three parts");
  }
  WebToken token{.signed_text = std::string(text.substr(0, last))};
  HELIOS_TRY(token.header, DecodeBase64Url(text.substr(0, first)));
  HELIOS_TRY(token.claims, DecodeBase64Url(text.substr(first + 1, last - first - 1)));
  HELIOS_TRY(token.signature, DecodeBase64Url(text.substr(last + 1)));
  HELIOS_TRY(CheckJsonObject(token.header));
  HELIOS_TRY(CheckJsonObject(token.claims));
  return token;
}

Status BadToken(std::string_view reason) {
  return Error(ErrorCode::kInvalidPassword).Message("the token {}", reason);
}

// NaN, with which no comparison holds, unless the claim is a number.
static double SecondsOfClaim(std::string_view claim) {
  const Result<double> seconds = ParseFloat64(claim);
  return seconds.ok() ? *seconds : std::numeric_limits<double>::quiet_NaN();
}

Status CheckValidity(const WebToken& token, int64_t now_unix_us,
                     std::optional<double> age_seconds_max) {
  // For a token that is used at once, and a provider whose clock is ahead.
  constexpr double kEarlySecondsMax = 60;
  const std::string_view claims = token.claims;
  const double now = static_cast<double>(now_unix_us) / sys::kMicrosPerSecond;
  if (token.signature.empty()) return BadToken("is not signed");
  if (MemberOf(token.header, "crit") != "null") return BadToken("needs an unknown extension");
  const bool is_in_time = now < SecondsOfClaim(MemberOf(claims, "exp"));
  if (!is_in_time) return BadToken("has expired, or has no end");
  const std::string_view begin = MemberOf(claims, "nbf");
  const bool has_begun = begin == "null" || SecondsOfClaim(begin) <= now + kEarlySecondsMax;
  if (!has_begun) return BadToken("is not valid yet");
  if (!age_seconds_max.has_value()) return Status::Ok();
  const double age = now - SecondsOfClaim(MemberOf(claims, "iat"));
  return age >= -kEarlySecondsMax && age < *age_seconds_max ? Status::Ok() : BadToken("is too old");
}

Result<std::string> DecodeBase64Url(std::string_view text) {
  std::string padded(text);
  std::ranges::replace(padded, '-', '+');
  std::ranges::replace(padded, '_', '/');
  padded.append((4 - padded.size() % 4) % 4, '=');
  return sys::Base64Decode(padded);
}

}  // namespace helios::protocol
