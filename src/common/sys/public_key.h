#pragma once

#include <memory>
#include <string_view>

namespace helios::sys {

// A public key that checks the signatures of JSON Web Tokens (RFC 7518, RFC 8037).
//
// Thread safety: all calls, from any thread.
class PublicKey {
 public:
  // All numbers are big-endian bytes. Null: they make no key, or an RSA key below 2,048 bits.
  static std::unique_ptr<PublicKey> FromRsa(std::string_view modulus, std::string_view exponent);
  // The same from DER, SubjectPublicKeyInfo.
  static std::unique_ptr<PublicKey> FromRsaDer(std::string_view der);
  // `curve`: "P-256", "P-384", "P-521", or "Ed25519", which has no `y`.
  static std::unique_ptr<PublicKey> FromCurve(std::string_view curve, std::string_view x,
                                              std::string_view y);
  ~PublicKey();

  // `algorithm`: RS256 to RS512, PS256 to PS512, ES256 to ES512, or EdDSA. False also for any
  // other, and for one that is meant for another kind of key.
  bool Verifies(std::string_view algorithm, std::string_view message,
                std::string_view signature) const;

 private:
  struct Impl;
  explicit PublicKey(std::unique_ptr<Impl> impl);

  const std::unique_ptr<Impl> impl_;
};

}  // namespace helios::sys
