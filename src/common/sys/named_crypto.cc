#include "common/sys/named_crypto.h"

#include <openssl/evp.h>

#include <algorithm>
#include <memory>

#include "common/base/check.h"
#include "common/sys/internal/digest.h"

namespace helios::sys {
namespace {

const unsigned char* Unsigned(std::string_view bytes) {
  return reinterpret_cast<const unsigned char*>(bytes.data());
}

const EVP_MD* FindDigest(std::string_view name) {
  return EVP_get_digestbyname(std::string(name).c_str());
}

// The cipher for a key of this length, which is cut where it is longer than any.
const EVP_CIPHER* FindCipher(std::string_view name, size_t key_bytes) {
  std::string_view mode = "cbc";
  const size_t hyphen = name.find('-');
  if (hyphen != std::string_view::npos) {
    mode = name.substr(hyphen + 1);
    name = name.substr(0, hyphen);
  }
  if (mode != "ecb" && mode != "cbc" && mode != "cfb") return nullptr;
  if (name != "3des" && name != "aes" && name != "rijndael") return nullptr;
  const size_t key_bits = std::clamp<size_t>((key_bytes + 7) / 8 * 64, 128, 256);
  const std::string cipher = name == "3des" ? "des-ede3" : "aes-" + std::to_string(key_bits);
  return EVP_get_cipherbyname((cipher + "-" + std::string(mode)).c_str());
}

std::optional<std::string> RunCipher(const CipherCall& call, std::string_view bytes, bool encrypt) {
  const EVP_CIPHER* cipher = FindCipher(call.cipher, call.key.size());
  HELIOS_CHECK(cipher != nullptr);
  std::string key(call.key);
  key.resize(static_cast<size_t>(EVP_CIPHER_get_key_length(cipher)));
  std::string iv(call.iv);
  iv.resize(EVP_MAX_IV_LENGTH);
  const std::unique_ptr<EVP_CIPHER_CTX, decltype(&EVP_CIPHER_CTX_free)> context(
      EVP_CIPHER_CTX_new(), EVP_CIPHER_CTX_free);
  HELIOS_CHECK(EVP_CipherInit_ex(context.get(), cipher, nullptr, Unsigned(key), Unsigned(iv),
                                 encrypt ? 1 : 0) == 1);
  EVP_CIPHER_CTX_set_padding(context.get(), call.pad ? 1 : 0);
  std::string out(bytes.size() + EVP_MAX_BLOCK_LENGTH, '\0');
  auto* to = reinterpret_cast<unsigned char*>(out.data());
  size_t made_bytes = 0;
  int length = 0;
  const bool has_taken_all = internal::InPieces(bytes, [&](std::string_view piece) {
    const int status = EVP_CipherUpdate(context.get(), to + made_bytes, &length, Unsigned(piece),
                                        static_cast<int>(piece.size()));
    made_bytes += static_cast<size_t>(length);
    return status == 1;
  });
  if (!has_taken_all || EVP_CipherFinal_ex(context.get(), to + made_bytes, &length) != 1) {
    return std::nullopt;
  }
  out.resize(made_bytes + static_cast<size_t>(length));
  return out;
}

}  // namespace

std::optional<std::string> Digest(std::string_view algorithm, std::string_view bytes) {
  const EVP_MD* found = FindDigest(algorithm);
  return found == nullptr ? std::nullopt : internal::DigestOf(found, {bytes});
}

// RFC 2104.
std::optional<std::string> Hmac(std::string_view algorithm, std::string_view key,
                                std::string_view bytes) {
  const EVP_MD* found = FindDigest(algorithm);
  if (found == nullptr || (EVP_MD_get_flags(found) & EVP_MD_FLAG_XOF) != 0) return std::nullopt;
  const auto block_bytes = static_cast<size_t>(EVP_MD_get_block_size(found));
  std::optional<std::string> block(key);
  if (key.size() > block_bytes) block = internal::DigestOf(found, {key});
  if (!block.has_value()) return std::nullopt;
  block->resize(block_bytes);
  for (char& c : *block) c = static_cast<char>(c ^ 0x36);
  const std::optional<std::string> inner = internal::DigestOf(found, {*block, bytes});
  if (!inner.has_value()) return std::nullopt;
  for (char& c : *block) c = static_cast<char>(c ^ 0x36 ^ 0x5c);
  return internal::DigestOf(found, {*block, *inner});
}

bool IsCipher(std::string_view cipher) { return FindCipher(cipher, 0) != nullptr; }

std::optional<std::string> Encrypt(const CipherCall& call, std::string_view bytes) {
  return RunCipher(call, bytes, /*encrypt=*/true);
}
std::optional<std::string> Decrypt(const CipherCall& call, std::string_view bytes) {
  return RunCipher(call, bytes, /*encrypt=*/false);
}

}  // namespace helios::sys
