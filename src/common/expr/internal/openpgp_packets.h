// Packets and ciphers of OpenPGP (RFC 4880), which messages and keys are made of.
#pragma once

#include <string>
#include <string_view>

#include "common/base/codec.h"
#include "common/base/status.h"

namespace helios::expr::openpgp {

enum class Tag : uint8_t {
  kWrappedKey = 1,
  kSessionKey = 3,
  kSecretKey = 5,
  kPublicKey = 6,
  kSecretSubkey = 7,
  kCompressed = 8,
  kUnprotected = 9,
  kLiteral = 11,
  kPublicSubkey = 14,
  kProtected = 18
};

inline constexpr size_t kSaltBytes = 8;
inline constexpr size_t kSha1Bytes = 20;
inline constexpr size_t kDateBytes = 4;

// What malformed bytes and wrong keys end in. Nobody is to learn which check has failed.
Status Corrupt();

struct Packet {
  Tag tag = Tag::kLiteral;
  std::string body;
};
std::string MakePacket(Tag tag, std::string_view body);
Result<Packet> TakePacket(ByteReader& reader);
Result<std::string_view> Take(ByteReader& reader, size_t byte_count);
Result<size_t> TakeNumber(ByteReader& reader, size_t byte_count = 1);

struct Cipher {
  uint8_t id;
  std::string_view name;
  std::string_view mode;
  size_t key_bytes;
  size_t block_bytes;
};
Result<Cipher> CipherOf(uint8_t id);

struct Key {
  Cipher cipher;
  std::string bytes;

  std::string Encrypt(std::string_view plain) const;
  std::string Decrypt(std::string_view sealed, std::string_view iv = "") const;
};

// What an iterated string-to-key specifier with this code hashes.
size_t HashedBytes(size_t code);
// Reads a string-to-key specifier (section 3.7) and applies it.
Result<std::string> DeriveKey(ByteReader& reader, std::string_view password, size_t key_bytes);

}  // namespace helios::expr::openpgp
