// AES-256 by OpenSSL: a key stream for files, and sealing for whole messages.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace helios::sys {

// A secret of 256 bits, wiped when it goes. Thread safety: as a value type.
class CipherKey {
 public:
  static constexpr size_t kBytes = 32;

  // Requires: kBytes bytes.
  explicit CipherKey(std::string_view bytes);
  static CipherKey Random();
  CipherKey(const CipherKey&) = default;
  CipherKey& operator=(const CipherKey&) = default;
  ~CipherKey();

  // Another key, which tells nothing of this one: HMAC-SHA-256 of `purpose`, a zero and `salt`.
  CipherKey Derive(std::string_view purpose, std::string_view salt = {}) const;
  std::string_view bytes() const { return {bytes_.data(), bytes_.size()}; }

  // Encrypts or decrypts bytes that lie at `offset` of a file, in counter mode. `from` and `to` are
  // the same, or do not overlap. Requires: the key serves one file, and no offset of it is ever
  // stored with two contents. Whoever saw both would learn their difference.
  void ApplyStream(uint64_t offset, const char* from, size_t byte_count, char* to) const;

  static constexpr size_t kTagBytes = 16;
  // Appends `bytes`, encrypted, and a tag that also covers `context` (GCM). Requires: the key seals
  // nothing else.
  void SealOnce(std::string_view bytes, std::string_view context, std::string* out) const;
  // False: the key, the context or a byte is not the one that was sealed.
  bool Unseal(std::string_view sealed, std::string_view context, std::string* out) const;

 private:
  std::array<char, kBytes> bytes_;
};

// Overwrites a text that held a secret.
void Wipe(std::string* secret);

}  // namespace helios::sys
