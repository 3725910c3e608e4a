// The cryptography of Oracle's login, O5LOGON with a verifier of the kind 12c.
//
// Both sides derive a key from the password and a salt. Each sends a random half of a secret under
// that key. The client then sends its password under the secret, and the server a known phrase.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace helios::sys {

// What a server keeps of a password. Both are raw bytes.
struct O5logonVerifier {
  static constexpr size_t kSaltBytes = 16, kKeyBytes = 32;
  static constexpr uint32_t kIterations = 4096;

  static O5logonVerifier Make(std::string_view password, std::string salt);

  std::string salt;
  std::string key;
};

// The server's side of one login. All bytes are raw.
//
// Thread safety: none.
class O5logonExchange {
 public:
  static constexpr uint32_t kIterations = 3;

  explicit O5logonExchange(O5logonVerifier verifier);

  // These three go to the client.
  const std::string& verifier_salt() const { return verifier_.salt; }
  const std::string& secret_salt() const { return secret_salt_; }
  std::string EncryptedHalf() const;

  // Takes the client's half. False: it has the wrong length.
  bool Agree(std::string_view encrypted_half);
  // With another password than the verifier's: nothing, or rarely random bytes. Requires: Agree.
  std::optional<std::string> DecryptPassword(std::string_view bytes) const;
  // Shows the client that the server has the verifier. Requires: Agree.
  std::string Proof() const;

 private:
  O5logonVerifier verifier_;
  std::string half_;
  std::string secret_salt_;
  std::string secret_;
};

}  // namespace helios::sys
