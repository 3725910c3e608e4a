#include "common/expr/internal/openpgp.h"

#include "common/base/codec.h"
#include "common/base/compression.h"
#include "common/expr/internal/openpgp_keys.h"
#include "common/expr/internal/openpgp_packets.h"
#include "common/sys/crypto.h"
#include "common/sys/named_crypto.h"
#include "common/sys/randomness.h"

namespace helios::expr::openpgp {

namespace {

constexpr size_t kDataBytesMax = size_t{1} << 30;
constexpr std::string_view kChecksumHeader = "\xd3\x14";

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

Result<std::string> Decompress(std::string_view body) {
  if (body.empty()) return Corrupt();
  if (body[0] == 0) return std::string(body.substr(1));
  if (body[0] != 1 && body[0] != 2) return Fault("Unsupported compression algorithm");
  Result<std::string> plain = DecompressDeflate(
      body[0] == 1 ? DeflateFrame::kNone : DeflateFrame::kZlib, body.substr(1), kDataBytesMax);
  if (!plain.ok()) return Corrupt();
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
    HELIOS_TRY(const std::string plain, Decompress(packet.body));
    HELIOS_TRY(packet, OnlyPacket(plain));
  }
  if (packet.tag != Tag::kLiteral) return Corrupt();
  ByteReader reader(packet.body);
  HELIOS_TRY(const size_t format, TakeNumber(reader));
  HELIOS_TRY(const size_t name_bytes, TakeNumber(reader));
  HELIOS_TRY(Take(reader, name_bytes + kDateBytes));
  return Literal{static_cast<char>(format), std::string(reader.rest())};
}

std::string Seal(const Literal& literal, const Key& key, const Options& options) {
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
  return MakePacket(Tag::kProtected, '\1' + key.Encrypt(plain));
}

Result<Literal> Unseal(std::string_view packet, const Key& key) {
  HELIOS_TRY(const Packet data, OnlyPacket(packet));
  if (data.tag == Tag::kUnprotected) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("PGP messages without integrity protection are not supported");
  }
  if (data.tag != Tag::kProtected || !data.body.starts_with('\1')) {
    return Corrupt();
  }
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

}  // namespace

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
  return MakePacket(Tag::kSessionKey, key_body) + Seal(literal, key, options);
}

Result<Literal> Decrypt(std::string_view message, std::string_view password) {
  ByteReader reader(message);
  HELIOS_TRY(const Packet first, TakePacket(reader));
  if (first.tag != Tag::kSessionKey) return Corrupt();
  HELIOS_TRY(const Key key, KeyOf(first.body, password));
  return Unseal(reader.rest(), key);
}

Result<std::string> EncryptToKey(const Literal& literal, std::string_view public_key,
                                 const Options& options) {
  HELIOS_TRY(const Cipher cipher, CipherOf(options.cipher));
  const Key session{cipher, sys::SecureRandomBytes(cipher.key_bytes)};
  HELIOS_TRY(const std::string body, WrapSessionKey(session, public_key));
  return MakePacket(Tag::kWrappedKey, body) + Seal(literal, session, options);
}

Result<Literal> DecryptWithKey(std::string_view message, std::string_view secret_key,
                               std::string_view password) {
  ByteReader reader(message);
  HELIOS_TRY(const Packet first, TakePacket(reader));
  if (first.tag != Tag::kWrappedKey) return Corrupt();
  HELIOS_TRY(const Key session, UnwrapSessionKey(first.body, secret_key, password));
  return Unseal(reader.rest(), session);
}

}  // namespace helios::expr::openpgp
