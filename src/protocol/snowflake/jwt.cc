#include "protocol/snowflake/internal/jwt.h"

#include <algorithm>

#include "common/base/ascii.h"
#include "common/sys/clock.h"
#include "common/sys/crypto.h"
#include "common/sys/public_key.h"
#include "common/types/json/members.h"
#include "common/types/text.h"
#include "protocol/auth/web_token.h"

namespace helios::protocol::snowflake {
namespace {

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
                      int64_t now_unix_us) {
  HELIOS_TRY(const WebToken parts, ParseWebToken(token));
  HELIOS_TRY(CheckValidity(parts, now_unix_us, kLifeSecondsMax));
  HELIOS_TRY(const std::string der, DecodePublicKey(public_key));
  const auto key = sys::PublicKey::FromRsaDer(der);
  const std::string subject = AsciiUpper(TextMemberOf(parts.claims, "sub"));
  return TextMemberOf(parts.header, "alg") == "RS256" &&
         subject.ends_with("." + AsciiUpper(user)) && key != nullptr &&
         key->Verifies("RS256", parts.signed_text, parts.signature);
}

}  // namespace

bool VerifyJwt(std::string_view token, std::string_view user, std::string_view public_key,
               int64_t now_unix_seconds) {
  const Result<bool> holds =
      CheckJwt(token, user, public_key, now_unix_seconds * sys::kMicrosPerSecond);
  return holds.ok() && *holds;
}

}  // namespace helios::protocol::snowflake
