#include "common/expr/internal/openpgp_packets.h"

#include <algorithm>

#include "common/base/sqlstate.h"
#include "common/expr/internal/openpgp.h"
#include "common/sys/named_crypto.h"

namespace helios::expr::openpgp {

namespace {

constexpr Cipher kCiphers[] = {{2, "3des", "3des-cfb", 24, 8},
                               {7, "aes", "aes-cfb", 16, 16},
                               {7, "aes128", "aes-cfb", 16, 16},
                               {8, "aes192", "aes-cfb", 24, 16},
                               {9, "aes256", "aes-cfb", 32, 16}};

struct Digest {
  uint8_t id;
  std::string_view name;
};
constexpr Digest kDigests[] = {
    {1, "md5"}, {2, "sha1"}, {8, "sha256"}, {9, "sha384"}, {10, "sha512"}};

// A length of the new format (section 4.2.2).
Result<size_t> TakeLength(ByteReader& reader, bool* is_partial) {
  HELIOS_TRY(const size_t first, TakeNumber(reader));
  *is_partial = first >= 224 && first < 255;
  if (*is_partial) return size_t{1} << (first & 0x1f);
  if (first < 192) return first;
  if (first == 255) return TakeNumber(reader, 4);
  HELIOS_TRY(const size_t second, TakeNumber(reader));
  return ((first - 192) << 8) + second + 192;
}

}  // namespace

Status Corrupt() { return Fault("Wrong key or corrupt data"); }

Result<Cipher> CipherOf(uint8_t id) {
  const Cipher* const found = std::ranges::find(kCiphers, id, &Cipher::id);
  if (found == std::end(kCiphers)) return Fault("Unsupported cipher algorithm");
  return *found;
}

std::string Key::Encrypt(std::string_view plain) const {
  return sys::Encrypt({cipher.mode, bytes, "", false}, plain).value();
}

std::string Key::Decrypt(std::string_view sealed, std::string_view iv) const {
  return sys::Decrypt({cipher.mode, bytes, iv, false}, sealed).value();
}

std::string MakePacket(Tag tag, std::string_view body) {
  std::string packet(1, static_cast<char>(0xc0 | static_cast<uint8_t>(tag)));
  if (body.size() < 192) {
    packet += static_cast<char>(body.size());
  } else {
    packet += '\xff';
    AppendBigEndian(&packet, static_cast<uint32_t>(body.size()));
  }
  return packet += body;
}

Result<std::string_view> Take(ByteReader& reader, size_t byte_count) {
  if (reader.rest().size() < byte_count) return Corrupt();
  return reader.Bytes(byte_count);
}

Result<size_t> TakeNumber(ByteReader& reader, size_t byte_count) {
  HELIOS_TRY(const std::string_view bytes, Take(reader, byte_count));
  size_t number = 0;
  for (const char byte : bytes) number = number << 8 | static_cast<uint8_t>(byte);
  return number;
}

Result<Packet> TakePacket(ByteReader& reader) {
  HELIOS_TRY(const size_t head, TakeNumber(reader));
  if ((head & 0x80) == 0) return Corrupt();
  const bool is_new_format = (head & 0x40) != 0;
  Packet packet{static_cast<Tag>((head & 0x3f) >> (is_new_format ? 0 : 2)), ""};
  bool is_partial = false;
  do {
    size_t length = reader.rest().size();
    if (is_new_format) {
      HELIOS_TRY(length, TakeLength(reader, &is_partial));
    } else if ((head & 3) != 3) {
      HELIOS_TRY(length, TakeNumber(reader, size_t{1} << (head & 3)));
    }
    HELIOS_TRY(const std::string_view part, Take(reader, length));
    packet.body += part;
  } while (is_partial);
  return packet;
}

size_t HashedBytes(size_t code) { return (16 + (code & 15)) << ((code >> 4) + 6); }

Result<std::string> DeriveKey(ByteReader& reader, std::string_view password, size_t key_bytes) {
  HELIOS_TRY(const size_t mode, TakeNumber(reader));
  if (mode != 0 && mode != 1 && mode != 3) return Fault("Bad S2K mode");
  HELIOS_TRY(const size_t digest_id, TakeNumber(reader));
  const Digest* const digest = std::ranges::find(kDigests, digest_id, &Digest::id);
  if (digest == std::end(kDigests)) return Fault("Unsupported digest algorithm");
  HELIOS_TRY(const std::string_view salt, Take(reader, mode == 0 ? 0 : kSaltBytes));
  std::string input = std::string(salt) + std::string(password);
  if (mode == 3) {
    HELIOS_TRY(const size_t code, TakeNumber(reader));
    while (input.size() < HashedBytes(code))
      input.append(input, 0, HashedBytes(code) - input.size());
  }
  std::string key = sys::Digest(digest->name, input).value();
  while (key.size() < key_bytes) key += sys::Digest(digest->name, input.insert(0, 1, '\0')).value();
  return key.substr(0, key_bytes);
}

Status Fault(std::string_view message) {
  HELIOS_TRY(const ErrorCode code, ErrorCodeOf("39000"));
  return Error(code).Message("{}", message);
}

Result<uint8_t> CipherNamed(std::string_view name) {
  const Cipher* const found = std::ranges::find(kCiphers, name, &Cipher::name);
  if (found == std::end(kCiphers)) return Fault("Unsupported cipher algorithm");
  return found->id;
}

Result<uint8_t> DigestNamed(std::string_view name) {
  const Digest* const found = std::ranges::find(kDigests, name, &Digest::name);
  if (found == std::end(kDigests)) return Fault("Unsupported digest algorithm");
  return found->id;
}

}  // namespace helios::expr::openpgp
