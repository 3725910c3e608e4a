#include "protocol/snowflake/internal/jwt.h"

#include <algorithm>

#include "base/ascii.h"
#include "protocol/common/json_members.h"
#include "protocol/common/web_token.h"
#include "sys/crypto.h"
#include "sys/rsa.h"
#include "types/io.h"
#include "types/text.h"

namespace helios::protocol::snowflake {
namespace {

constexpr double kClockSkewSeconds = 60;
// As in Snowflake, a token holds for an hour at most, whatever it says.
constexpr double kLifeSecondsMax = 3600;

Result<std::string> DecodePublicKey(std::string_view text) {
  for (const std::string_view line : {"-----BEGIN PUBLIC KEY-----", "-----END PUBLIC KEY-----"}) {
    const size_t at = text.find(line);
    if (at == std::string_view::npos) continue;
    text = line.contains("BEGIN") ? text.substr(at + line.size()) : text.substr(0, at);
  }
  std::string digits(text);
  std::erase_if(digits, IsSpace);
  return sys::Base64Decode(digits);
}

Result<bool> CheckJwt(std::string_view token, std::string_view user, std::string_view public_key,
                      double now) {
  HELIOS_TRY(const WebToken parts, ParseWebToken(token));
  const std::string& claims = parts.claims;
  HELIOS_TRY(const double issued, ParseFloat64(TextMemberOf(claims, "iat")));
  HELIOS_TRY(const double expires, ParseFloat64(TextMemberOf(claims, "exp")));
  HELIOS_TRY(const std::string key, DecodePublicKey(public_key));
  const std::string subject = AsciiUpper(TextMemberOf(claims, "sub"));
  return TextMemberOf(parts.header, "alg") == "RS256" &&
         subject.ends_with("." + AsciiUpper(user)) && issued <= now + kClockSkewSeconds &&
         now < expires && now < issued + kLifeSecondsMax &&
         sys::VerifyRsaSha256(key, parts.signed_text, parts.signature);
}

}  // namespace

bool VerifyJwt(std::string_view token, std::string_view user, std::string_view public_key,
               int64_t now_unix_seconds) {
  const Result<bool> holds =
      CheckJwt(token, user, public_key, static_cast<double>(now_unix_seconds));
  return holds.ok() && *holds;
}

}  // namespace helios::protocol::snowflake
