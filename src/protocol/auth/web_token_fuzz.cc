#include <cstdint>

#include "protocol/auth/token_provider.h"

// A client's token, and behind a line break the keys of a provider.
extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  namespace protocol = helios::protocol;
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  const auto keys = protocol::KeySet::Parse(bytes.substr(bytes.find('\n') + 1));
  const auto token = protocol::ParseWebToken(bytes.substr(0, bytes.find('\n')));
  if (!token.ok()) return 0;
  (void)protocol::TokenProvider::CheckClaims({.issuer = "i", .audience = "a"}, *token, 0).ok();
  if (keys.ok()) (void)keys->HasSigned(*token);
  return 0;
}
