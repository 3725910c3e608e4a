#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace helios::sys {

// An RSA key pair of 2,048 bits, for clients that send a secret over a connection in clear.
//
// Thread safety: all calls, from any thread.
class RsaKey {
 public:
  // Takes up to a second.
  static std::unique_ptr<RsaKey> Make();
  ~RsaKey();

  // PEM, SubjectPublicKeyInfo.
  const std::string& public_key() const { return public_key_; }
  // RSAES-OAEP with SHA-1. None: the bytes were not made with the public key.
  std::optional<std::string> Decrypt(std::string_view bytes) const;

 private:
  struct Impl;
  explicit RsaKey(std::unique_ptr<Impl> impl);

  const std::unique_ptr<Impl> impl_;
  const std::string public_key_;
};

}  // namespace helios::sys
