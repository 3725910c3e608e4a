#include "common/expr/internal/openpgp_keys.h"

#include <bit>
#include <optional>
#include <vector>

#include "common/base/ascii.h"
#include "common/expr/internal/openpgp.h"
#include "common/sys/crypto.h"
#include "common/sys/modular.h"
#include "common/sys/named_crypto.h"
#include "common/sys/randomness.h"

namespace helios::expr::openpgp {

namespace {

constexpr size_t kRsa = 1, kRsaForEncryption = 2, kElGamal = 16;
constexpr size_t kKeyIdBytes = 8, kSumBytes = 2, kPaddingBytesMin = 8;
constexpr char kWrappedVersion = 3;

struct Subkey {
  size_t algorithm = 0;
  std::vector<std::string> numbers;  // RSA: n, e. ElGamal: p, g, y.
  std::string id;
  std::string secret_part;  // Empty in a public key.
};

Result<std::string_view> TakeBigNumber(ByteReader& reader) {
  HELIOS_TRY(const size_t bit_count, TakeNumber(reader, 2));
  return Take(reader, (bit_count + 7) / 8);
}

Status AppendBigNumber(const std::optional<std::string>& number, std::string* out) {
  const size_t first = number.has_value() ? number->find_first_not_of('\0') : std::string::npos;
  if (first == std::string::npos) return Corrupt();
  const int unused_bits = std::countl_zero(static_cast<uint8_t>((*number)[first]));
  AppendBigEndian(out, static_cast<uint16_t>((number->size() - first) * 8 - unused_bits));
  out->append(*number, first);
  return Status::Ok();
}

std::string SumOfBytes(std::string_view bytes) {
  uint16_t sum = 0;
  for (const char byte : bytes) sum += static_cast<uint8_t>(byte);
  return {static_cast<char>(sum >> 8), static_cast<char>(sum)};
}

bool IsHiddenId(std::string_view id) {
  return id.find_first_not_of('\0') == std::string_view::npos;
}

// Nothing: it is of another algorithm.
Result<std::optional<Subkey>> ReadSubkey(std::string_view body) {
  ByteReader reader(body);
  HELIOS_TRY(const std::string_view head, Take(reader, 1 + kDateBytes));
  if (head[0] != 4) return Fault("Only V4 key packets are supported");
  Subkey key;
  HELIOS_TRY(key.algorithm, TakeNumber(reader));
  if (key.algorithm != kRsa && key.algorithm != kRsaForEncryption && key.algorithm != kElGamal) {
    return std::optional<Subkey>();
  }
  key.numbers.resize(key.algorithm == kElGamal ? 3 : 2);
  for (std::string& number : key.numbers) {
    HELIOS_TRY(number, TakeBigNumber(reader));
  }
  key.secret_part = reader.rest();
  body.remove_suffix(key.secret_part.size());
  std::string hashed = "\x99";
  AppendBigEndian(&hashed, static_cast<uint16_t>(body.size()));
  key.id = sys::Digest("sha1", hashed += body).value().substr(kSha1Bytes - kKeyIdBytes);
  return std::optional(std::move(key));
}

Result<Subkey> FindSubkey(std::string_view bytes) {
  std::optional<Subkey> found;
  for (ByteReader reader(bytes); !reader.empty();) {
    HELIOS_TRY(const Packet packet, TakePacket(reader));
    if (packet.tag != Tag::kPublicSubkey && packet.tag != Tag::kSecretSubkey) continue;
    HELIOS_TRY(std::optional<Subkey> key, ReadSubkey(packet.body));
    if (!key.has_value()) continue;
    if (found.has_value()) return Fault("Several subkeys not supported");
    found = std::move(key);
  }
  if (!found.has_value()) return Fault("No encryption key found");
  return std::move(*found);
}

// RSA's d, or ElGamal's x (section 5.5.3).
Result<std::string> SecretExponent(const Subkey& key, std::string_view password) {
  constexpr size_t kWithSha1 = 254;
  if (key.secret_part.empty()) return Fault("Cannot decrypt with public key");
  ByteReader reader(key.secret_part);
  HELIOS_TRY(const size_t protection, TakeNumber(reader));
  std::string plain(reader.rest());
  if (protection != 0) {
    if (password.empty()) return Fault("Need password for secret key");
    HELIOS_TRY(const size_t id, TakeNumber(reader));
    HELIOS_TRY(const Cipher cipher, CipherOf(static_cast<uint8_t>(id)));
    HELIOS_TRY(std::string bytes, DeriveKey(reader, password, cipher.key_bytes));
    HELIOS_TRY(const std::string_view iv, Take(reader, cipher.block_bytes));
    plain = Key{cipher, std::move(bytes)}.Decrypt(reader.rest(), iv);
  }
  const size_t check_bytes = protection == kWithSha1 ? kSha1Bytes : kSumBytes;
  if (plain.size() < check_bytes) return Corrupt();
  ByteReader numbers(std::string_view(plain).substr(0, plain.size() - check_bytes));
  if (!plain.ends_with(protection == kWithSha1 ? sys::Digest("sha1", numbers.rest()).value()
                                               : SumOfBytes(numbers.rest()))) {
    return Corrupt();
  }
  HELIOS_TRY(const std::string_view exponent, TakeBigNumber(numbers));
  return std::string(exponent);
}

// EME-PKCS1-v1_5 (section 13.1).
Result<std::string> PadSessionKey(const Key& session, size_t byte_count) {
  const std::string tail = std::string{'\0', static_cast<char>(session.cipher.id)} + session.bytes +
                           SumOfBytes(session.bytes);
  std::string block = {'\0', '\2'};
  if (byte_count < block.size() + kPaddingBytesMin + tail.size()) return Corrupt();
  while (block.size() + tail.size() < byte_count) {
    std::string padding = sys::SecureRandomBytes(byte_count - block.size() - tail.size());
    std::erase(padding, '\0');
    block += padding;
  }
  return block + tail;
}

// A malformed block yields a random key. So it fails where and how a wrong key does.
Key UnpadSessionKey(std::string_view block) {
  const size_t end = block.find('\0', 1);
  if (block.starts_with(std::string_view("\0\2", 2)) && end >= 2 + kPaddingBytesMin &&
      end < block.size() - 1) {
    const Result<Cipher> cipher = CipherOf(static_cast<uint8_t>(block[end + 1]));
    const std::string bytes(block.substr(end + 2, cipher.ok() ? cipher->key_bytes : 0));
    if (cipher.ok() && block.substr(end + 2) == bytes + SumOfBytes(bytes)) return {*cipher, bytes};
  }
  const Cipher any = CipherOf(Options().cipher).value();
  return {any, sys::SecureRandomBytes(any.key_bytes)};
}

Result<std::string_view> TakeKeyId(ByteReader& reader) {
  HELIOS_TRY(const size_t version, TakeNumber(reader));
  if (version != kWrappedVersion) return Corrupt();
  return Take(reader, kKeyIdBytes);
}

}  // namespace

Result<std::string> WrapSessionKey(const Key& session, std::string_view public_key) {
  HELIOS_TRY(const Subkey key, FindSubkey(public_key));
  if (!key.secret_part.empty()) return Fault("Refusing to encrypt with secret key");
  const std::string& modulus = key.numbers[0];
  HELIOS_TRY(const std::string block, PadSessionKey(session, modulus.size()));
  std::string body = kWrappedVersion + key.id + static_cast<char>(key.algorithm);
  if (key.algorithm != kElGamal) {
    HELIOS_TRY(AppendBigNumber(sys::ModularPower(block, key.numbers[1], modulus), &body));
    return body;
  }
  const std::string once = sys::SecureRandomBytes(modulus.size());
  const std::string mask = sys::ModularPower(key.numbers[2], once, modulus).value_or("");
  HELIOS_TRY(AppendBigNumber(sys::ModularPower(key.numbers[1], once, modulus), &body));
  HELIOS_TRY(AppendBigNumber(sys::ModularProduct(block, mask, modulus), &body));
  return body;
}

Result<Key> UnwrapSessionKey(std::string_view body, std::string_view secret_key,
                             std::string_view password) {
  HELIOS_TRY(const Subkey key, FindSubkey(secret_key));
  HELIOS_TRY(const std::string exponent, SecretExponent(key, password));
  ByteReader reader(body);
  HELIOS_TRY(const std::string_view id, TakeKeyId(reader));
  HELIOS_TRY(const size_t algorithm, TakeNumber(reader));
  if ((id != key.id && !IsHiddenId(id)) || algorithm != key.algorithm) return Fault("Wrong key");
  HELIOS_TRY(const std::string_view first, TakeBigNumber(reader));
  std::string block = sys::ModularPower(first, exponent, key.numbers[0]).value_or("");
  if (algorithm == kElGamal) {
    HELIOS_TRY(const std::string_view second, TakeBigNumber(reader));
    block = sys::ModularQuotient(second, block, key.numbers[0]).value_or("");
  }
  return UnpadSessionKey(block);
}

Result<std::string> KeyIdOf(std::string_view bytes) {
  ByteReader reader(bytes);
  HELIOS_TRY(const Packet first, TakePacket(reader));
  if (first.tag == Tag::kSessionKey) return std::string("SYMKEY");
  if (first.tag != Tag::kWrappedKey) {
    HELIOS_TRY(const Subkey key, FindSubkey(bytes));
    return AsciiUpper(sys::HexEncode(key.id));
  }
  ByteReader body(first.body);
  HELIOS_TRY(const std::string_view id, TakeKeyId(body));
  return IsHiddenId(id) ? std::string("ANYKEY") : AsciiUpper(sys::HexEncode(id));
}

}  // namespace helios::expr::openpgp
