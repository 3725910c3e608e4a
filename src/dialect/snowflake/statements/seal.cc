#include "dialect/snowflake/statements/seal.h"

#include <algorithm>

#include "common/sys/crypto.h"
#include "protocol/auth/web_token.h"

namespace helios::protocol::snowflake {
namespace {

std::string EncodeBase64Url(std::string_view bytes) {
  std::string text = sys::Base64Encode(bytes);
  std::ranges::replace(text, '+', '-');
  std::ranges::replace(text, '/', '_');
  std::erase(text, '=');
  return text;
}

}  // namespace

std::string Seal(std::string_view secret, std::string_view content) {
  return EncodeBase64Url(content) + "." + EncodeBase64Url(sys::HmacSha256(secret, content));
}

std::optional<std::string> Unseal(std::string_view secret, std::string_view sealed) {
  Result<std::string> content = DecodeBase64Url(sealed.substr(0, sealed.find('.')));
  if (!content.ok() || !sys::ConstantTimeEqual(Seal(secret, *content), sealed)) return std::nullopt;
  return std::move(content).value();
}

}  // namespace helios::protocol::snowflake
