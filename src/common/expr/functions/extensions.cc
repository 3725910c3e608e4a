// The functions of the extensions uuid-ossp and pgcrypto.

#include <algorithm>

#include "common/base/ascii.h"
#include "common/expr/kernel/families.h"
#include "common/sys/clock.h"
#include "common/sys/named_crypto.h"
#include "common/sys/randomness.h"
#include "common/types/uuid.h"

namespace helios::expr {
namespace {

// --- uuid-ossp

// RFC 4122: the version, and the variant that all of these have.
void Mark(uint8_t version, Uuid* uuid) {
  uuid->bytes[6] = static_cast<uint8_t>((uuid->bytes[6] & 0x0f) | version << 4);
  uuid->bytes[8] = static_cast<uint8_t>((uuid->bytes[8] & 0x3f) | 0x80);
}

// Version 1: the time, in 100 ns since 1582-10-15. Clock sequence and node are random each time,
// with the multicast bit that tells such a node from a network card's address.
Uuid TimeUuid(FunctionCall& call) {
  constexpr uint64_t kUnixEpoch = 0x01b21dd213814000;
  const sys::Clock& clock =
      call.context.clock == nullptr ? sys::SystemClock() : *call.context.clock;
  const uint64_t time = kUnixEpoch + static_cast<uint64_t>(clock.UnixMicros()) * 10;
  Uuid uuid;
  sys::FillSecureRandom(uuid.bytes, sizeof(uuid.bytes));
  constexpr uint8_t kShifts[8] = {24, 16, 8, 0, 40, 32, 56, 48};
  for (size_t i = 0; i < 8; ++i) uuid.bytes[i] = static_cast<uint8_t>(time >> kShifts[i]);
  uuid.bytes[10] |= 1;
  Mark(1, &uuid);
  return uuid;
}

template <uint8_t kVersion>
Uuid NameUuid(const Uuid& space, std::string_view name) {
  std::string bytes(reinterpret_cast<const char*>(space.bytes), sizeof(space.bytes));
  bytes += name;
  const std::optional<std::string> digest = sys::Digest(kVersion == 3 ? "md5" : "sha1", bytes);
  Uuid uuid;
  std::copy_n(digest->data(), sizeof(uuid.bytes), uuid.bytes);
  Mark(kVersion, &uuid);
  return uuid;
}

Uuid NilUuid() { return {}; }

// The name spaces of RFC 4122, appendix C, differ in one digit.
template <uint8_t kDigit>
Uuid NameSpace() {
  return {{0x6b, 0xa7, 0xb8, kDigit, 0x9d, 0xad, 0x11, 0xd1, 0x80, 0xb4, 0x00, 0xc0, 0x4f, 0xd4,
           0x30, 0xc8}};
}

// --- pgcrypto

Status CannotUse(std::string_view name, std::string_view why) {
  return Error(ErrorCode::kInvalidParameterValue).Message("Cannot use \"{}\": {}", name, why);
}

Result<std::string> NamedDigest(std::string_view bytes, std::string_view algorithm) {
  std::optional<std::string> digest = sys::Digest(AsciiLower(algorithm), bytes);
  if (!digest.has_value()) return CannotUse(algorithm, "No such hash algorithm");
  return *std::move(digest);
}

Result<std::string> NamedHmac(std::string_view bytes, std::string_view key,
                              std::string_view algorithm) {
  std::optional<std::string> digest = sys::Hmac(AsciiLower(algorithm), key, bytes);
  if (!digest.has_value()) return CannotUse(algorithm, "No such hash algorithm");
  return *std::move(digest);
}

// "aes-cbc/pad:none"
template <bool kEncrypt>
Result<std::string> CipherWithIv(std::string_view bytes, std::string_view key, std::string_view iv,
                                 std::string_view type) {
  const std::string lower = AsciiLower(type);
  const size_t slash = std::min(lower.find('/'), lower.size());
  const std::string_view cipher = std::string_view(lower).substr(0, slash);
  const std::string_view option = std::string_view(lower).substr(slash);
  if (!option.empty() && option.find(':') == std::string_view::npos) {
    return CannotUse(type, "Badly formatted type");
  }
  if (!option.empty() && !option.starts_with("/pad:")) return CannotUse(type, "Unknown option");
  const bool pad = option.empty() || option == "/pad:pkcs";
  if (!sys::IsCipher(cipher) || (!pad && option != "/pad:none")) {
    return CannotUse(type, "No such cipher algorithm");
  }
  const sys::CipherCall call = {.cipher = cipher, .key = key, .iv = iv, .pad = pad};
  std::optional<std::string> result =
      kEncrypt ? sys::Encrypt(call, bytes) : sys::Decrypt(call, bytes);
  if (result.has_value()) return *std::move(result);
  return Error(ErrorCode::kInvalidParameterValue)
      .Message("{}",
               kEncrypt ? "encrypt error: Encryption failed" : "decrypt error: Decryption failed");
}
template <bool kEncrypt>
Result<std::string> Cipher(std::string_view bytes, std::string_view key, std::string_view type) {
  return CipherWithIv<kEncrypt>(bytes, key, "", type);
}

Result<std::string> Crypt(std::string_view password, std::string_view salt) {
  std::optional<std::string> hash = sys::HashPassword(std::string(password), std::string(salt));
  if (hash.has_value()) return *std::move(hash);
  return Error(ErrorCode::kInvalidParameterValue).Message("invalid salt");
}

Result<std::string> GenerateSaltWith(std::string_view type, int32_t rounds) {
  struct Algorithm {
    std::string_view name;
    const char* prefix;
    int32_t default_rounds;
  };
  static constexpr Algorithm kAlgorithms[] = {
      {"bf", "$2a$", 6}, {"md5", "$1$", 0}, {"des", "", 0}, {"xdes", "_", 725}};
  const std::string lower = AsciiLower(type);
  const auto* found = std::find_if(std::begin(kAlgorithms), std::end(kAlgorithms),
                                   [&](const Algorithm& known) { return known.name == lower; });
  if (found == std::end(kAlgorithms)) {
    return Error(ErrorCode::kInvalidParameterValue).Message("gen_salt: Unknown salt algorithm");
  }
  if (rounds == 0) rounds = found->default_rounds;
  std::optional<std::string> salt;
  // An even count of rounds weakens the extended DES, and libcrypt would make it odd by itself.
  const bool is_allowed = rounds >= 0 && (lower != "xdes" || rounds % 2 == 1);
  if (is_allowed) salt = sys::MakePasswordSetting(found->prefix, static_cast<uint32_t>(rounds));
  if (salt.has_value()) return *std::move(salt);
  return Error(ErrorCode::kInvalidParameterValue).Message("gen_salt: Incorrect number of rounds");
}
Result<std::string> GenerateSalt(std::string_view type) { return GenerateSaltWith(type, 0); }

Result<std::string> RandomBytes(int32_t count) {
  if (count < 1 || count > 1024) {
    return Error(ErrorCode::kInvalidParameterValue).Message("Length not in range");
  }
  return sys::SecureRandomBytes(static_cast<size_t>(count));
}

constexpr KernelEntry kKernels[] = {
    {"uuid_generate_v1", Map<TimeUuid>},
    {"uuid_generate_v3", Map<NameUuid<3>>},
    {"uuid_generate_v5", Map<NameUuid<5>>},
    {"uuid_nil", Map<NilUuid>},
    {"uuid_ns_dns", Map<NameSpace<0x10>>},
    {"uuid_ns_url", Map<NameSpace<0x11>>},
    {"uuid_ns_oid", Map<NameSpace<0x12>>},
    {"uuid_ns_x500", Map<NameSpace<0x14>>},
    {"pg_digest", Map<NamedDigest>},
    {"pg_hmac", Map<NamedHmac>},
    {"pg_encrypt", Map<Cipher<true>>},
    {"pg_decrypt", Map<Cipher<false>>},
    {"pg_encrypt_iv", Map<CipherWithIv<true>>},
    {"pg_decrypt_iv", Map<CipherWithIv<false>>},
    {"pg_crypt", Map<Crypt>},
    {"pg_gen_salt", Map<GenerateSalt>},
    {"pg_gen_salt_rounds", Map<GenerateSaltWith>},
    {"pg_random_bytes", Map<RandomBytes>},
};

}  // namespace

std::span<const KernelEntry> ExtensionKernels() { return kKernels; }

}  // namespace helios::expr
