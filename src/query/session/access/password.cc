#include "query/session/access/password.h"

#include <charconv>

#include "common/base/ascii.h"
#include "common/expr/saslprep.h"
#include "common/sys/crypto.h"
#include "common/sys/named_crypto.h"
#include "common/sys/randomness.h"

namespace helios::compute {

namespace {

constexpr std::string_view kPrefix = "SCRAM-SHA-256$";
constexpr std::string_view kNativePrefix = " *";
constexpr std::string_view kOraclePrefix = " O:";
constexpr size_t kNativeKeyBytes = 20;
constexpr uint32_t kIterations = 4096;
constexpr size_t kSaltBytes = 16;
constexpr uint32_t kIterationsMax = 10'000'000;

// Empty when the text is no such number.
std::string HexDecode(std::string_view text) {
  std::string bytes;
  for (size_t i = 0; i + 1 < text.size(); i += 2) {
    uint8_t byte = 0;
    const char* const end = text.data() + i + 2;
    if (std::from_chars(text.data() + i, end, byte, 16).ptr != end) return {};
    bytes.push_back(static_cast<char>(byte));
  }
  return text.size() % 2 == 0 ? bytes : std::string();
}

}  // namespace

std::string MakeScramVerifier(std::string_view password, bool with_native_key) {
  const std::string salt = sys::SecureRandomBytes(kSaltBytes);
  const std::string salted = sys::Pbkdf2Sha256(expr::PreparePassword(password), salt, kIterations);
  const std::string client_key = sys::HmacSha256(salted, "Client Key");
  const std::string stored_key = sys::Sha256(client_key);
  const std::string server_key = sys::HmacSha256(salted, "Server Key");
  std::string verifier = std::string(kPrefix) + std::to_string(kIterations) + ":" +
                         sys::Base64Encode(salt) + "$" + sys::Base64Encode(stored_key) + ":" +
                         sys::Base64Encode(server_key);
  if (with_native_key) {
    const std::string native_key = *sys::Digest("sha1", *sys::Digest("sha1", password));
    verifier.append(kNativePrefix).append(AsciiUpper(sys::HexEncode(native_key)));
  }
  const auto oracle = sys::O5logonVerifier::Make(
      password, sys::SecureRandomBytes(sys::O5logonVerifier::kSaltBytes));
  return verifier.append(kOraclePrefix).append(sys::HexEncode(oracle.salt + oracle.key));
}

std::optional<sys::O5logonVerifier> ParseOracleVerifier(std::string_view text) {
  using Verifier = sys::O5logonVerifier;
  const size_t begin = text.find(kOraclePrefix);
  if (begin == std::string_view::npos) return std::nullopt;
  const std::string bytes = HexDecode(text.substr(begin + kOraclePrefix.size()));
  if (bytes.size() != Verifier::kSaltBytes + Verifier::kKeyBytes) return std::nullopt;
  return Verifier{bytes.substr(0, Verifier::kSaltBytes), bytes.substr(Verifier::kSaltBytes)};
}

std::string_view WithoutOracleVerifier(std::string_view text) {
  return ParseOracleVerifier(text).has_value() ? text.substr(0, text.find(kOraclePrefix)) : text;
}

std::optional<ScramVerifier> ParseScramVerifier(std::string_view text) {
  if (!text.starts_with(kPrefix)) return std::nullopt;
  text = WithoutOracleVerifier(text).substr(kPrefix.size());
  std::string native_key;
  if (const size_t native = text.find(kNativePrefix); native != std::string_view::npos) {
    native_key = HexDecode(text.substr(native + kNativePrefix.size()));
    if (native_key.size() != kNativeKeyBytes) return std::nullopt;
    text = text.substr(0, native);
  }
  const size_t first_colon = text.find(':');
  const size_t dollar = text.find('$');
  const size_t second_colon = text.find(':', dollar == std::string_view::npos ? 0 : dollar);
  if (first_colon == std::string_view::npos || dollar == std::string_view::npos ||
      second_colon == std::string_view::npos || first_colon > dollar) {
    return std::nullopt;
  }
  ScramVerifier verifier;
  verifier.iterations = 0;
  for (const char digit : text.substr(0, first_colon)) {
    if (digit < '0' || digit > '9') return std::nullopt;
    verifier.iterations = verifier.iterations * 10 + static_cast<uint32_t>(digit - '0');
    if (verifier.iterations > kIterationsMax) return std::nullopt;
  }
  Result<std::string> salt =
      sys::Base64Decode(text.substr(first_colon + 1, dollar - first_colon - 1));
  Result<std::string> stored =
      sys::Base64Decode(text.substr(dollar + 1, second_colon - dollar - 1));
  Result<std::string> server = sys::Base64Decode(text.substr(second_colon + 1));
  if (!salt.ok() || !stored.ok() || !server.ok() || verifier.iterations == 0) return std::nullopt;
  if (stored->size() != sys::kSha256Bytes || server->size() != sys::kSha256Bytes) {
    return std::nullopt;
  }
  verifier.salt = *salt;
  verifier.stored_key = *stored;
  verifier.server_key = *server;
  verifier.native_key = std::move(native_key);
  return verifier;
}

}  // namespace helios::compute
