#include "common/sys/o5logon.h"

#include <openssl/evp.h>

#include <utility>

#include "common/base/ascii.h"
#include "common/base/check.h"
#include "common/sys/crypto.h"
#include "common/sys/named_crypto.h"
#include "common/sys/randomness.h"

namespace helios::sys {
namespace {

// Random bytes before each encrypted text, in the place of an initialisation vector.
constexpr size_t kO5logonLeadBytes = 16;

std::string Pbkdf2Sha512(std::string_view password, std::string_view salt, uint32_t iterations,
                         size_t key_bytes) {
  std::string key(key_bytes, '\0');
  HELIOS_CHECK(PKCS5_PBKDF2_HMAC(password.data(), static_cast<int>(password.size()),
                                 reinterpret_cast<const unsigned char*>(salt.data()),
                                 static_cast<int>(salt.size()), static_cast<int>(iterations),
                                 EVP_sha512(), static_cast<int>(key.size()),
                                 reinterpret_cast<unsigned char*>(key.data())) == 1);
  return key;
}

}  // namespace

O5logonVerifier O5logonVerifier::Make(std::string_view password, std::string salt) {
  const std::string salted =
      Pbkdf2Sha512(password, salt + "AUTH_PBKDF2_SPEEDY_KEY", kIterations, 64);
  std::string key = Sha512(salted + salt).substr(0, kKeyBytes);
  return {.salt = std::move(salt), .key = std::move(key)};
}

O5logonExchange::O5logonExchange(O5logonVerifier verifier)
    : verifier_(std::move(verifier)),
      half_(SecureRandomBytes(O5logonVerifier::kKeyBytes)),
      secret_salt_(SecureRandomBytes(O5logonVerifier::kSaltBytes)) {}

std::string O5logonExchange::EncryptedHalf() const {
  // Padding would let anybody test guesses of the password against these bytes.
  return Encrypt({.cipher = "aes", .key = verifier_.key, .pad = false}, half_).value_or("");
}

bool O5logonExchange::Agree(std::string_view encrypted_half) {
  if (encrypted_half.size() != half_.size()) return false;
  const std::optional<std::string> other =
      Decrypt({.cipher = "aes", .key = verifier_.key, .pad = false}, encrypted_half);
  if (!other.has_value()) return false;
  secret_ = Pbkdf2Sha512(AsciiUpper(HexEncode(*other + half_)), secret_salt_, kIterations,
                         O5logonVerifier::kKeyBytes);
  return true;
}

std::optional<std::string> O5logonExchange::DecryptPassword(std::string_view bytes) const {
  HELIOS_CHECK(!secret_.empty());
  const std::optional<std::string> text = Decrypt({.cipher = "aes", .key = secret_}, bytes);
  if (!text.has_value() || text->size() < kO5logonLeadBytes) return std::nullopt;
  return text->substr(kO5logonLeadBytes);
}

std::string O5logonExchange::Proof() const {
  HELIOS_CHECK(!secret_.empty());
  return Encrypt({.cipher = "aes", .key = secret_},
                 SecureRandomBytes(kO5logonLeadBytes) + "SERVER_TO_CLIENT")
      .value_or("");
}

}  // namespace helios::sys
