#include "common/expr/internal/openpgp.h"

#include <zlib.h>

#include <algorithm>
#include <memory>

#include "common/base/codec.h"
#include "common/base/compression.h"
#include "common/base/sqlstate.h"
#include "common/sys/crypto.h"
#include "common/sys/named_crypto.h"
#include "common/sys/randomness.h"

namespace helios::expr::openpgp {

namespace {

enum class Tag : uint8_t {
  kSessionKey = 3,
  kCompressed = 8,
  kUnprotected = 9,
  kLiteral = 11,
  kProtected = 18
};

struct Cipher {
  uint8_t id;
  std::string_view name;
  std::string_view mode;
  size_t key_bytes;
  size_t block_bytes;
};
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

constexpr size_t kSaltBytes = 8;
constexpr size_t kSha1Bytes = 20;
constexpr size_t kDateBytes = 4;
constexpr size_t kDataBytesMax = size_t{1} << 30;
constexpr std::string_view kChecksumHeader = "\xd3\x14";

Status Corrupt() { return Fault("Wrong key or corrupt data"); }

Result<Cipher> CipherOf(uint8_t id) {
  const Cipher* const found = std::ranges::find(kCiphers, id, &Cipher::id);
  if (found == std::end(kCiphers)) return Fault("Unsupported cipher algorithm");
  return *found;
}

struct Key {
  Cipher cipher;
  std::string bytes;

  std::string Encrypt(std::string_view plain) const {
    return sys::Encrypt({cipher.mode, bytes, "", false}, plain).value();
  }
  std::string Decrypt(std::string_view sealed) const {
    return sys::Decrypt({cipher.mode, bytes, "", false}, sealed).value();
  }
};

struct Packet {
  Tag tag = Tag::kLiteral;
  std::string body;
};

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

Result<size_t> TakeNumber(ByteReader& reader, size_t byte_count = 1) {
  HELIOS_TRY(const std::string_view bytes, Take(reader, byte_count));
  size_t number = 0;
  for (const char byte : bytes) number = number << 8 | static_cast<uint8_t>(byte);
  return number;
}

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

// Reads a string-to-key specifier (section 3.7) and applies it.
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

// Of the data, from the body of a session key packet.
Result<Key> KeyOf(std::string_view body, std::string_view password) {
  ByteReader reader(body);
  HELIOS_TRY(const size_t version, TakeNumber(reader));
  if (version != 4) return Corrupt();
  HELIOS_TRY(const size_t id, TakeNumber(reader));
  HELIOS_TRY(const Cipher cipher, CipherOf(static_cast<uint8_t>(id)));
  HELIOS_TRY(std::string bytes, DeriveKey(reader, password, cipher.key_bytes));
  Key key{cipher, std::move(bytes)};
  if (reader.empty()) return key;
  const std::string session = key.Decrypt(reader.rest());
  const Result<Cipher> inner = CipherOf(static_cast<uint8_t>(session[0]));
  if (!inner.ok() || session.size() != inner->key_bytes + 1) return Corrupt();
  return Key{*inner, session.substr(1)};
}

std::string MakeKeySpecifier(const Options& options) {
  const bool has_own_cipher = options.has_session_key && options.s2k_cipher != 0;
  std::string body = {4, static_cast<char>(has_own_cipher ? options.s2k_cipher : options.cipher),
                      static_cast<char>(options.s2k_mode), static_cast<char>(options.s2k_digest)};
  if (options.s2k_mode != 0) body += sys::SecureRandomBytes(kSaltBytes);
  if (options.s2k_mode != 3) return body;
  size_t code = 0;
  while (code < 255 && HashedBytes(code) < options.s2k_byte_count) ++code;
  return body + static_cast<char>(code);
}

std::string Compress(std::string_view packet, const Options& options) {
  std::string packed = CompressBlock(BlockCompression::kZlib, options.compression_level, packet);
  // ZIP lacks zlib's header and checksum.
  if (options.compression == 1) packed = packed.substr(2, packed.size() - 6);
  return MakePacket(Tag::kCompressed, static_cast<char>(options.compression) + packed);
}

Result<std::string> Decompress(std::string body) {
  if (body.empty()) return Corrupt();
  if (body[0] == 0) return body.substr(1);
  if (body[0] != 1 && body[0] != 2) return Fault("Unsupported compression algorithm");
  z_stream stream = {};
  HELIOS_CHECK(inflateInit2(&stream, body[0] == 1 ? -MAX_WBITS : MAX_WBITS) == Z_OK);
  const std::unique_ptr<z_stream, decltype(&inflateEnd)> ending(&stream, inflateEnd);
  stream.next_in = reinterpret_cast<Bytef*>(body.data() + 1);
  stream.avail_in = static_cast<uInt>(body.size() - 1);
  std::string plain;
  int code = Z_OK;
  while (code == Z_OK && plain.size() < kDataBytesMax) {
    char step[4096];
    stream.next_out = reinterpret_cast<Bytef*>(step);
    stream.avail_out = sizeof(step);
    code = inflate(&stream, Z_NO_FLUSH);
    plain.append(step, sizeof(step) - stream.avail_out);
  }
  if (code != Z_STREAM_END) return Corrupt();
  return plain;
}

Result<Packet> OnlyPacket(std::string_view bytes) {
  ByteReader reader(bytes);
  HELIOS_TRY(Packet packet, TakePacket(reader));
  if (!reader.empty()) return Corrupt();
  return packet;
}

Result<Literal> ReadContents(std::string_view contents) {
  HELIOS_TRY(Packet packet, OnlyPacket(contents));
  if (packet.tag == Tag::kCompressed) {
    HELIOS_TRY(const std::string plain, Decompress(std::move(packet.body)));
    HELIOS_TRY(packet, OnlyPacket(plain));
  }
  if (packet.tag != Tag::kLiteral) return Corrupt();
  ByteReader reader(packet.body);
  HELIOS_TRY(const size_t format, TakeNumber(reader));
  HELIOS_TRY(const size_t name_bytes, TakeNumber(reader));
  HELIOS_TRY(Take(reader, name_bytes + kDateBytes));
  return Literal{static_cast<char>(format), std::string(reader.rest())};
}

}  // namespace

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

Result<std::string> Encrypt(const Literal& literal, std::string_view password,
                            const Options& options) {
  std::string key_body = MakeKeySpecifier(options);
  HELIOS_TRY(Key key, KeyOf(key_body, password));
  if (options.has_session_key) {
    HELIOS_TRY(const Cipher cipher, CipherOf(options.cipher));
    Key session{cipher, sys::SecureRandomBytes(cipher.key_bytes)};
    key_body += key.Encrypt(static_cast<char>(cipher.id) + session.bytes);
    key = std::move(session);
  }
  const std::string no_name_or_date(1 + kDateBytes, '\0');
  std::string contents = MakePacket(Tag::kLiteral, literal.format + no_name_or_date + literal.data);
  if (options.compression != 0 && options.compression_level > 0) {
    contents = Compress(contents, options);
  }
  // A random block, whose last two bytes are repeated, serves as the IV.
  std::string plain = sys::SecureRandomBytes(key.cipher.block_bytes);
  plain += plain.substr(plain.size() - 2) + contents;
  plain += kChecksumHeader;
  plain += sys::Digest("sha1", plain).value();
  return MakePacket(Tag::kSessionKey, key_body) +
         MakePacket(Tag::kProtected, '\1' + key.Encrypt(plain));
}

Result<Literal> Decrypt(std::string_view message, std::string_view password) {
  ByteReader reader(message);
  HELIOS_TRY(const Packet first, TakePacket(reader));
  HELIOS_TRY(const Packet data, OnlyPacket(reader.rest()));
  if (data.tag == Tag::kUnprotected) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("PGP messages without integrity protection are not supported");
  }
  if (first.tag != Tag::kSessionKey || data.tag != Tag::kProtected ||
      !data.body.starts_with('\1')) {
    return Corrupt();
  }
  HELIOS_TRY(const Key key, KeyOf(first.body, password));
  const std::string plain = key.Decrypt(std::string_view(data.body).substr(1));
  const size_t prefix_bytes = key.cipher.block_bytes + 2;
  if (plain.size() < prefix_bytes + kChecksumHeader.size() + kSha1Bytes) return Corrupt();
  std::string_view hashed(plain.data(), plain.size() - kSha1Bytes);
  if (!sys::ConstantTimeEqual(sys::Digest("sha1", hashed).value(), plain.substr(hashed.size())) ||
      !hashed.ends_with(kChecksumHeader)) {
    return Corrupt();
  }
  hashed.remove_suffix(kChecksumHeader.size());
  return ReadContents(hashed.substr(prefix_bytes));
}

}  // namespace helios::expr::openpgp
