#include "protocol/common/web_token.h"

#include <algorithm>

#include "protocol/common/json_members.h"
#include "sys/crypto.h"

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

Result<std::string> DecodeBase64Url(std::string_view text) {
  std::string padded(text);
  std::ranges::replace(padded, '-', '+');
  std::ranges::replace(padded, '_', '/');
  padded.append((4 - padded.size() % 4) % 4, '=');
  return sys::Base64Decode(padded);
}

}  // namespace helios::protocol
