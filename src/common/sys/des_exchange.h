#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace helios::sys {

// The server's side of DRDA's encrypted login: Diffie-Hellman in a fixed group of 256 bits, then
// DES in CBC mode. Both are too weak to keep a secret today. It exists because clients ask for it.
//
// Thread safety: the const calls, from any thread.
class DesExchange {
 public:
  // Chooses a secret by chance. None: the client's token is not 32 bytes of a number in the group.
  static std::optional<DesExchange> Begin(std::string_view client_token);

  // For the client.
  const std::string& token() const { return token_; }
  // None: the length or the padding is wrong.
  std::optional<std::string> Decrypt(std::string_view bytes) const;

 private:
  DesExchange() = default;

  std::string token_;
  std::string key_;
};

}  // namespace helios::sys
