#include "common/sys/cipher.h"

#include <openssl/crypto.h>
#include <openssl/evp.h>

#include <algorithm>
#include <memory>

#include "common/base/check.h"
#include "common/sys/crypto.h"
#include "common/sys/randomness.h"
#include "common/sys/sealing.h"

namespace helios::sys {
namespace {

constexpr size_t kAesBlockBytes = 16;
using AesBlock = std::array<unsigned char, kAesBlockBytes>;

// One run of a cipher. OpenSSL fails here only without memory, or without AES.
class AesRun {
 public:
  enum class Way : uint8_t { kDecrypt = 0, kEncrypt = 1 };
  AesRun(const EVP_CIPHER* cipher, const CipherKey& key, const AesBlock& start, Way way)
      : context_(EVP_CIPHER_CTX_new(), EVP_CIPHER_CTX_free) {
    HELIOS_CHECK(cipher != nullptr);
    HELIOS_CHECK(context_ != nullptr);
    const auto* const secret = reinterpret_cast<const unsigned char*>(key.bytes().data());
    const int direction = static_cast<int>(way);
    HELIOS_CHECK(EVP_CipherInit_ex2(get(), cipher, secret, start.data(), direction, nullptr) == 1);
  }
  EVP_CIPHER_CTX* get() { return context_.get(); }

  // With a null `to` the bytes are only authenticated.
  void Add(std::string_view from, char* to) {
    constexpr size_t kCallBytesMax = size_t{1} << 30;
    for (size_t at = 0; at < from.size(); at += kCallBytesMax) {
      int written = 0;
      auto* const out = to == nullptr ? nullptr : reinterpret_cast<unsigned char*>(to + at);
      const auto* const in = reinterpret_cast<const unsigned char*>(from.data() + at);
      const auto byte_count = static_cast<int>(std::min(kCallBytesMax, from.size() - at));
      HELIOS_CHECK(EVP_CipherUpdate(get(), out, &written, in, byte_count) == 1);
    }
  }
  bool Finish() {
    AesBlock rest;
    int written = 0;
    return EVP_CipherFinal_ex(get(), rest.data(), &written) == 1;
  }

 private:
  const std::unique_ptr<EVP_CIPHER_CTX, void (*)(EVP_CIPHER_CTX*)> context_;
};

// Fetched once: a search by name costs more than a page of data.
const EVP_CIPHER* CounterMode() {
  static const EVP_CIPHER* const kCipher = EVP_CIPHER_fetch(nullptr, "AES-256-CTR", nullptr);
  return kCipher;
}
const EVP_CIPHER* GaloisMode() {
  static const EVP_CIPHER* const kCipher = EVP_CIPHER_fetch(nullptr, "AES-256-GCM", nullptr);
  return kCipher;
}

CipherKey KeyOfSecret(std::string secret) {
  const CipherKey key(secret);
  Wipe(&secret);
  return key;
}

}  // namespace

CipherKey::CipherKey(std::string_view bytes) : bytes_() {
  HELIOS_CHECK(bytes.size() == kBytes);
  std::ranges::copy(bytes, bytes_.begin());
}

CipherKey::~CipherKey() { OPENSSL_cleanse(bytes_.data(), bytes_.size()); }

CipherKey CipherKey::Random() { return KeyOfSecret(SecureRandomBytes(kBytes)); }

CipherKey CipherKey::Derive(std::string_view purpose, std::string_view salt) const {
  return KeyOfSecret(HmacSha256(bytes(), std::string(purpose).append(1, '\0').append(salt)));
}

void CipherKey::ApplyStream(uint64_t offset, const char* from, size_t byte_count, char* to) const {
  if (byte_count == 0) return;
  AesBlock counter = {};
  const uint64_t block = offset / kAesBlockBytes;
  for (size_t index = 0; index < sizeof(block); ++index) {
    counter[kAesBlockBytes - 1 - index] = static_cast<unsigned char>(block >> (8 * index));
  }
  AesRun run(CounterMode(), *this, counter, AesRun::Way::kEncrypt);
  std::array<char, kAesBlockBytes> skipped = {};
  run.Add({skipped.data(), offset % kAesBlockBytes}, skipped.data());
  run.Add({from, byte_count}, to);
}

void CipherKey::SealOnce(std::string_view bytes, std::string_view context, std::string* out) const {
  const size_t begin = out->size();
  out->reserve(begin + bytes.size() + kTagBytes);
  out->resize(begin + bytes.size());
  const SealTag tag = SealTo(*this, bytes, context, out->data() + begin);
  out->append(tag.data(), tag.size());
}

bool CipherKey::Unseal(std::string_view sealed, std::string_view context, std::string* out) const {
  if (sealed.size() < kTagBytes) return false;
  SealTag tag;
  std::ranges::copy(sealed.substr(sealed.size() - kTagBytes), tag.begin());
  sealed.remove_suffix(kTagBytes);
  out->resize(sealed.size());
  if (UnsealTo(*this, sealed, context, tag, out->data())) return true;
  Wipe(out);
  return false;
}

SealTag SealTo(const CipherKey& key, std::string_view bytes, std::string_view context, char* to) {
  AesRun run(GaloisMode(), key, {}, AesRun::Way::kEncrypt);
  run.Add(context, nullptr);
  run.Add(bytes, to);
  HELIOS_CHECK(run.Finish());
  SealTag tag;
  HELIOS_CHECK(EVP_CIPHER_CTX_ctrl(run.get(), EVP_CTRL_AEAD_GET_TAG, tag.size(), tag.data()) == 1);
  return tag;
}

bool UnsealTo(const CipherKey& key, std::string_view sealed, std::string_view context, SealTag tag,
              char* to) {
  AesRun run(GaloisMode(), key, {}, AesRun::Way::kDecrypt);
  run.Add(context, nullptr);
  run.Add(sealed, to);
  HELIOS_CHECK(EVP_CIPHER_CTX_ctrl(run.get(), EVP_CTRL_AEAD_SET_TAG, tag.size(), tag.data()) == 1);
  return run.Finish();
}

void Wipe(std::string* secret) {
  OPENSSL_cleanse(secret->data(), secret->size());
  secret->clear();
}

}  // namespace helios::sys
