#include "protocol/tds/login_messages.h"

#include <utility>
#include <vector>

#include "common/base/codec.h"
#include "dialect/tsql/conversation.h"
#include "protocol/tds/fields.h"

namespace helios::protocol::tds {
namespace {

constexpr uint8_t kVersionOption = 0, kEncryptionOption = 1, kInstanceOption = 2, kThreadOption = 3,
                  kMarsOption = 4, kFederationOption = 6, kLastOption = 0xff;
constexpr size_t kOptionBytes = 5;

// Where LOGIN7 has its fields. For a text these are its offset and its length, of two bytes each.
constexpr size_t kVersionAt = 4, kPacketBytesAt = 8, kFlags2At = 25, kFlags3At = 27, kUserAt = 40,
                 kPasswordAt = 44, kApplicationAt = 48, kExtensionAt = 56, kLanguageAt = 64,
                 kDatabaseAt = 68, kAttachedFileAt = 82;
constexpr size_t kFixedLoginBytes = 86;                          // Later versions have more.
constexpr uint8_t kIntegratedSecurity = 0x80;                    // Of the second flags.
constexpr uint8_t kChangesPassword = 0x01, kHasFeatures = 0x10;  // Of the third.
constexpr uint8_t kFederatedFeature = 2, kLastFeature = 0xff;

Result<std::string_view> LoginField(std::string_view message, size_t at, size_t unit_bytes) {
  const size_t offset = LoadLittleEndian<uint16_t>(message.data() + at);
  const size_t byte_count = unit_bytes * LoadLittleEndian<uint16_t>(message.data() + at + 2);
  if (byte_count == 0) return std::string_view();
  if (offset + byte_count > message.size()) return Malformed("a field lies outside the login");
  return message.substr(offset, byte_count);
}

Result<std::string> LoginText(std::string_view message, size_t at) {
  HELIOS_TRY(const std::string_view bytes, LoginField(message, at, 2));
  return DecodeUtf16(bytes);
}

Result<std::string> LoginPassword(std::string_view message) {
  HELIOS_TRY(const std::string_view scrambled, LoginField(message, kPasswordAt, 2));
  std::string bytes(scrambled);
  for (char& c : bytes) {
    const unsigned swapped = static_cast<unsigned char>(c) ^ 0xa5U;
    c = static_cast<char>(swapped << 4 | swapped >> 4);
  }
  return DecodeUtf16(bytes);
}

// Other features are wishes: a client does without those that the server does not confirm.
Result<bool> AsksForFederatedLogin(std::string_view message) {
  if ((message[kFlags3At] & kHasFeatures) == 0) return false;
  HELIOS_TRY(const std::string_view extension, LoginField(message, kExtensionAt, 1));
  if (extension.size() < sizeof(uint32_t)) return false;
  const size_t offset = LoadLittleEndian<uint32_t>(extension.data());
  if (offset > message.size()) return Malformed("the features lie outside the login");
  FieldReader reader(message.substr(offset));
  while (true) {
    HELIOS_TRY(const auto feature, reader.Int<uint8_t>());
    if (feature == kLastFeature || feature == kFederatedFeature) return feature != kLastFeature;
    HELIOS_TRY(const auto byte_count, reader.Int<uint32_t>());
    HELIOS_TRY(reader.Bytes(byte_count));
  }
}

Result<std::string_view> FindUnsupported(std::string_view message, uint32_t version) {
  if (version < kVersion73 && version != kVersion80) return "a version of TDS before 7.3";
  if ((message[kFlags2At] & kIntegratedSecurity) != 0) return "integrated authentication";
  if ((message[kFlags3At] & kChangesPassword) != 0) return "a change of the password at login";
  HELIOS_TRY(const std::string_view file, LoginField(message, kAttachedFileAt, 2));
  if (!file.empty()) return "attaching a database file";
  HELIOS_TRY(const bool is_federated, AsksForFederatedLogin(message));
  return is_federated ? "federated authentication" : "";
}

}  // namespace

Result<Prelogin> DecodePrelogin(std::string_view message) {
  Prelogin prelogin;
  FieldReader reader(message);
  while (true) {
    HELIOS_TRY(const auto option, reader.Int<uint8_t>());
    if (option == kLastOption) return prelogin;
    HELIOS_TRY(const std::string_view place, reader.Bytes(kOptionBytes - 1));
    const size_t offset = LoadBigEndian<uint16_t>(place.data());
    const size_t byte_count = LoadBigEndian<uint16_t>(place.data() + 2);
    if (offset + byte_count > message.size()) return Malformed("an option lies outside PRELOGIN");
    if (option == kEncryptionOption && byte_count > 0) {
      // Higher bits announce a certificate, which the handshake shows anyway.
      prelogin.encryption = static_cast<EncryptionWish>(message[offset] & 3);
    }
    if (option == kMarsOption && byte_count > 0) prelogin.wants_mars = message[offset] != 0;
    if (option == kFederationOption) prelogin.knows_federation = true;
  }
}

void AppendPreloginAnswer(const Prelogin& asked, EncryptionWish encryption, std::string* out) {
  std::string version = {tsql::kVersionMajor, tsql::kVersionMinor};
  AppendBigEndian<uint16_t>(&version, tsql::kVersionBuild);
  AppendBigEndian<uint16_t>(&version, 0);
  std::vector<std::pair<uint8_t, std::string>> options = {
      {kVersionOption, version},
      {kEncryptionOption, std::string(1, static_cast<char>(encryption))},
      {kInstanceOption, std::string(1, '\0')},
      {kThreadOption, ""},
      {kMarsOption, std::string(1, '\0')}};
  // Microsoft's ODBC driver leaves without a word if it is told no, but does without MARS if it is
  // told nothing. Clients that send the option about federation get the answer of the
  // specification.
  if (asked.wants_mars && !asked.knows_federation) options.pop_back();
  size_t offset = options.size() * kOptionBytes + 1;
  for (const auto& [option, value] : options) {
    out->push_back(static_cast<char>(option));
    AppendBigEndian(out, static_cast<uint16_t>(offset));
    AppendBigEndian(out, static_cast<uint16_t>(value.size()));
    offset += value.size();
  }
  out->push_back(static_cast<char>(kLastOption));
  for (const auto& [option, value] : options) out->append(value);
}

EncryptionChoice ChooseEncryption(EncryptionWish wish, bool has_tls, bool requires_tls) {
  if (!has_tls) return {};
  if (wish == EncryptionWish::kNone) {
    return {.answer = requires_tls ? EncryptionWish::kRequired : EncryptionWish::kNone};
  }
  if (wish != EncryptionWish::kLoginOnly) return {EncryptionWish::kAll, true, true};
  return {requires_tls ? EncryptionWish::kRequired : wish, true, requires_tls};
}

Result<Login> DecodeLogin(std::string_view message) {
  if (message.size() < kFixedLoginBytes) return Malformed("the login is too short");
  Login login{.version = LoadLittleEndian<uint32_t>(message.data() + kVersionAt),
              .packet_bytes = LoadLittleEndian<uint32_t>(message.data() + kPacketBytesAt)};
  HELIOS_TRY(login.user, LoginText(message, kUserAt));
  HELIOS_TRY(login.password, LoginPassword(message));
  HELIOS_TRY(login.application, LoginText(message, kApplicationAt));
  HELIOS_TRY(login.language, LoginText(message, kLanguageAt));
  HELIOS_TRY(login.database, LoginText(message, kDatabaseAt));
  HELIOS_TRY(login.unsupported, FindUnsupported(message, login.version));
  return login;
}

}  // namespace helios::protocol::tds
