#include "common/sys/master_keys.h"

#include <algorithm>
#include <charconv>
#include <optional>

#include "common/base/check.h"
#include "common/sys/crypto.h"
#include "common/sys/randomness.h"

namespace helios::sys {
namespace {

constexpr std::string_view kSealMagic = "\x89HLSEAL1";
constexpr size_t kFingerprintBytes = 8;
constexpr size_t kSealSaltBytes = 32;
constexpr size_t kSealHeadBytes = kSealMagic.size() + kFingerprintBytes + kSealSaltBytes;
static_assert(kSealHeadBytes + CipherKey::kTagBytes == MasterKeys::kSealBytes,
              "at rest: docs/formats/encryption.md");

std::string RawFingerprint(const CipherKey& key) {
  return std::string(key.Derive("fingerprint").bytes().substr(0, kFingerprintBytes));
}
std::string FingerprintOf(const CipherKey& key) { return HexEncode(RawFingerprint(key)); }

const CipherKey* FindByFingerprint(const std::vector<CipherKey>& keys, const std::string& wanted) {
  const auto found = std::ranges::find(keys, wanted, FingerprintOf);
  return found == keys.end() ? nullptr : &*found;
}

std::optional<CipherKey> ParseKeyLine(std::string_view line) {
  std::string bytes;
  if (line.size() == 2 * CipherKey::kBytes) {
    for (const char* at = line.data(); at != line.data() + line.size(); at += 2) {
      uint8_t byte = 0;
      if (std::from_chars(at, at + 2, byte, 16).ptr != at + 2) break;
      bytes.push_back(static_cast<char>(byte));
    }
  } else if (Result<std::string> decoded = Base64Decode(line); decoded.ok()) {
    bytes = std::move(decoded).value();
  }
  std::optional<CipherKey> key;
  if (bytes.size() == CipherKey::kBytes) key.emplace(bytes);
  Wipe(&bytes);
  return key;
}

}  // namespace

Result<std::unique_ptr<MasterKeys>> MasterKeys::Parse(std::string_view text, std::string source) {
  constexpr std::string_view kBlanks = " \t\r";
  constexpr std::string_view kForm =
      "A key is 64 hexadecimal digits, or 32 bytes in base64. Make one with: openssl rand -hex 32";
  std::vector<CipherKey> keys;
  for (size_t line_number = 1; !text.empty(); ++line_number) {
    std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    line.remove_prefix(std::min(line.find_first_not_of(kBlanks), line.size()));
    line = line.substr(0, line.find_last_not_of(kBlanks) + 1);
    if (line.empty() || line.starts_with('#')) continue;
    const std::optional<CipherKey> key = ParseKeyLine(line);
    if (!key.has_value()) {
      return Error(ErrorCode::kConfigFileError)
          .Message("line {} of {} is no key", line_number, source)
          .Hint("{}", kForm);
    }
    keys.push_back(*key);
  }
  if (keys.empty()) {
    return Error(ErrorCode::kConfigFileError).Message("{} gives no key", source).Hint("{}", kForm);
  }
  return std::unique_ptr<MasterKeys>(new MasterKeys(std::move(keys), std::move(source)));
}

std::vector<CipherKey> MasterKeys::keys() const {
  const MutexLock lock(mutex_);
  return keys_;
}

Status MasterKeys::Replace(const MasterKeys& next) {
  std::vector<CipherKey> next_keys = next.keys();
  const MutexLock lock(mutex_);
  const std::string in_use = FingerprintOf(keys_.front());
  if (FindByFingerprint(next_keys, in_use) == nullptr) {
    return Error(ErrorCode::kConfigFileError)
        .Message("{} no longer gives master key {}, which is in use", source_, in_use)
        .Hint("To change the master key, put the new one on the first line and the old one below.");
  }
  keys_ = std::move(next_keys);
  return Status::Ok();
}

std::string MasterKeys::fingerprint() const { return FingerprintOf(keys().front()); }

std::string MasterKeys::Seal(std::string_view bytes, std::string_view name) const {
  const CipherKey master = keys().front();
  const std::string salt = SecureRandomBytes(kSealSaltBytes);
  std::string sealed = std::string(kSealMagic) + RawFingerprint(master) + salt;
  const std::string context = sealed + std::string(name);
  master.Derive("seal", salt).SealOnce(bytes, context, &sealed);
  return sealed;
}

Result<std::string> MasterKeys::Open(std::string_view sealed, std::string_view name) const {
  const auto damaged = [name] {
    return Error(ErrorCode::kDataCorrupted)
        .Message("\"{}\" is damaged: its seal does not fit", name);
  };
  if (!IsSealed(sealed)) return damaged();
  const std::vector<CipherKey> known = keys();
  const CipherKey* const master = FindByFingerprint(known, SealerOf(sealed));
  if (master == nullptr) {
    return Error(ErrorCode::kConfigFileError)
        .Message("\"{}\" needs master key {}, but {} gives key {}", name, SealerOf(sealed), source_,
                 FingerprintOf(known.front()))
        .Hint("Give the key that it was written with. An earlier key goes below the current one.");
  }
  const std::string_view head = sealed.substr(0, kSealHeadBytes);
  const CipherKey key = master->Derive("seal", head.substr(kSealHeadBytes - kSealSaltBytes));
  std::string bytes;
  if (!key.Unseal(sealed.substr(kSealHeadBytes), std::string(head).append(name), &bytes)) {
    return damaged();
  }
  return bytes;
}

bool MasterKeys::IsSealed(std::string_view bytes) {
  return bytes.size() >= kSealBytes && bytes.starts_with(kSealMagic);
}

std::string MasterKeys::SealerOf(std::string_view sealed) {
  HELIOS_CHECK(IsSealed(sealed));
  return HexEncode(sealed.substr(kSealMagic.size(), kFingerprintBytes));
}

Status MasterKeys::RefuseSealed(std::string_view name, std::string_view sealed) {
  return Error(ErrorCode::kConfigFileError)
      .Message("\"{}\" is encrypted{}, and no key is given", name,
               IsSealed(sealed) ? " with master key " + SealerOf(sealed) : "")
      .Hint("Name the key with --encryption-key-file or --encryption-key-command.");
}

}  // namespace helios::sys
