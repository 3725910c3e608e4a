#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

// Cryptography by names that users give, in lower case. Results are raw bytes, or nothing for a
// name that is not known. Thread safety: all calls, from any thread.
namespace helios::sys {

// OpenSSL's names: "md5", "sha256", "sha3-256" ...
std::optional<std::string> Digest(std::string_view algorithm, std::string_view bytes);
std::optional<std::string> Hmac(std::string_view algorithm, std::string_view key,
                                std::string_view bytes);

// "aes", "aes-ecb", "3des" ..., without a mode: CBC.
bool IsCipher(std::string_view cipher);
struct CipherCall {
  std::string_view cipher;
  std::string_view key;  // Filled up with zeros to the next length that the cipher takes.
  std::string_view iv;   // The same.
  bool pad = true;       // PKCS#7; without it the bytes must be whole blocks.
};
// Nothing when the bytes do not fit. Requires: IsCipher.
std::optional<std::string> Encrypt(const CipherCall& call, std::string_view bytes);
std::optional<std::string> Decrypt(const CipherCall& call, std::string_view bytes);

// crypt(3): the password's hash by the algorithm, cost and salt that `setting` begins with.
std::optional<std::string> HashPassword(const std::string& password, const std::string& setting);
// A setting with a new salt. `prefix` is crypt(3)'s for the algorithm: "$2a$", "$1$", "_", "".
std::optional<std::string> MakePasswordSetting(const char* prefix, uint32_t rounds);

}  // namespace helios::sys
