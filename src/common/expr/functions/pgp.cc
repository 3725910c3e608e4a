// pgcrypto's functions for OpenPGP.
#include <algorithm>
#include <charconv>
#include <sstream>

#include "common/base/ascii.h"
#include "common/base/utf8.h"
#include "common/expr/internal/extension_families.h"
#include "common/expr/internal/openpgp.h"
#include "common/expr/internal/text_rows.h"
#include "common/types/array.h"
#include "common/types/bytea.h"

namespace helios::expr {

namespace {

using openpgp::Fault;

struct CallOptions {
  openpgp::Options message;
  bool converts_line_ends = false;
  bool is_unicode = false;
};

Status IllegalArgument() { return Fault("Illegal argument to function"); }

template <typename T>
Status ReadNumber(std::string_view text, int least, int most, T* out) {
  int number = -1;
  if (std::from_chars(text.begin(), text.end(), number).ptr != text.end() || number < least ||
      number > most) {
    return IllegalArgument();
  }
  *out = static_cast<T>(number);
  return Status::Ok();
}

Status SetOption(std::string_view name, std::string_view value, CallOptions* options) {
  openpgp::Options& message = options->message;
  if (name == "convert-crlf") return ReadNumber(value, 0, 1, &options->converts_line_ends);
  if (name == "unicode-mode") return ReadNumber(value, 0, 1, &options->is_unicode);
  if (name == "compress-algo") return ReadNumber(value, 0, 2, &message.compression);
  if (name == "compress-level") return ReadNumber(value, 0, 9, &message.compression_level);
  if (name == "sess-key") return ReadNumber(value, 0, 1, &message.has_session_key);
  if (name == "s2k-mode") return ReadNumber(value, 0, 3, &message.s2k_mode);
  if (name == "s2k-count") return ReadNumber(value, 1024, 65011712, &message.s2k_byte_count);
  if (name == "cipher-algo") {
    HELIOS_TRY(message.cipher, openpgp::CipherNamed(value));
  } else if (name == "s2k-cipher-algo") {
    HELIOS_TRY(message.s2k_cipher, openpgp::CipherNamed(value));
  } else if (name == "s2k-digest-algo") {
    HELIOS_TRY(message.s2k_digest, openpgp::DigestNamed(value));
  } else if (name != "disable-mdc") {
    return IllegalArgument();
  } else if (value != "0") {
    return Error(ErrorCode::kFeatureNotSupported).Message("disable-mdc is not supported");
  }
  return Status::Ok();
}

// "compress-algo=1, cipher-algo=aes256"
Result<CallOptions> ReadOptions(std::string_view written) {
  std::string text = AsciiLower(written);
  std::erase_if(text, [](char c) { return c == ' ' || c == '\t' || c == '\n'; });
  std::istringstream items(text);
  CallOptions options;
  for (std::string item; std::getline(items, item, ',');) {
    const size_t sign = item.find('=');
    if (sign == std::string::npos) return IllegalArgument();
    HELIOS_TRY(SetOption(item.substr(0, sign), item.substr(sign + 1), &options));
  }
  return options;
}

template <bool kIsText, auto kEncrypt = openpgp::Encrypt>
Result<std::string> EncryptWith(std::string_view data, std::string_view password,
                                std::string_view written) {
  HELIOS_TRY(const CallOptions options, ReadOptions(written));
  if (password.empty()) return IllegalArgument();
  openpgp::Literal literal;
  if (kIsText) literal.format = options.is_unicode ? 'u' : 't';
  for (const char c : data) {
    if (kIsText && options.converts_line_ends && c == '\n') literal.data += '\r';
    literal.data += c;
  }
  return kEncrypt(literal, password, options.message);
}

template <bool kIsText>
Result<std::string> ContentsOf(openpgp::Literal literal, std::string_view written) {
  HELIOS_TRY(const CallOptions options, ReadOptions(written));
  if (!kIsText) return std::move(literal.data);
  if (literal.format != 't' && literal.format != 'u') return Fault("Not text data");
  if (FindInvalidUtf8(literal.data) < literal.data.size() ||
      literal.data.find('\0') != std::string::npos) {
    return Error(ErrorCode::kCharacterNotInRepertoire)
        .Message("invalid byte sequence for encoding \"UTF8\"");
  }
  std::string text;
  for (const char c : literal.data) {
    if (options.converts_line_ends && c == '\n' && text.ends_with('\r')) text.pop_back();
    text += c;
  }
  return text;
}

template <bool kIsText>
Result<std::string> DecryptWith(std::string_view message, std::string_view password,
                                std::string_view written) {
  if (password.empty()) return IllegalArgument();
  HELIOS_TRY(openpgp::Literal literal, openpgp::Decrypt(message, password));
  return ContentsOf<kIsText>(std::move(literal), written);
}

template <bool kIsText>
Result<std::string> DecryptByKeyWith(std::string_view message, std::string_view key,
                                     std::string_view password, std::string_view written) {
  HELIOS_TRY(openpgp::Literal literal, openpgp::DecryptWithKey(message, key, password));
  return ContentsOf<kIsText>(std::move(literal), written);
}

template <bool kIsText>
Result<std::string> DecryptByKey(std::string_view message, std::string_view key,
                                 std::string_view password) {
  return DecryptByKeyWith<kIsText>(message, key, password, "");
}

template <auto kFunction>
Result<std::string> WithoutOptions(std::string_view bytes, std::string_view password) {
  return kFunction(bytes, password, "");
}

// "=" and the CRC-24 of RFC 4880, section 6.1.
std::string ChecksumLine(std::string_view bytes) {
  uint32_t crc = 0xb704ce;
  for (const char byte : bytes) {
    crc ^= uint32_t{static_cast<uint8_t>(byte)} << 16;
    for (int bit = 0; bit < 8; ++bit) crc = crc << 1 ^ ((crc & 0x800000) != 0 ? 0x1864cfb : 0);
  }
  std::string line;
  EncodeBase64(std::string{static_cast<char>(crc >> 16), static_cast<char>(crc >> 8),
                           static_cast<char>(crc)},
               &line);
  return '=' + line;
}

std::string Armor(std::string_view bytes) {
  std::string lines;
  EncodeBase64(bytes, &lines);
  if (!lines.empty() && !lines.ends_with('\n')) lines += '\n';
  return fmt::format("-----BEGIN PGP MESSAGE-----\n\n{}{}\n-----END PGP MESSAGE-----\n", lines,
                     ChecksumLine(bytes));
}

Result<std::string> ArmorWithHeaders(std::string_view bytes, std::string_view name_array,
                                     std::string_view value_array) {
  const ArrayReader names(name_array), values(value_array);
  if (names.size() != values.size() || names.dimension_count() > 1 ||
      values.dimension_count() > 1) {
    return Error(ErrorCode::kArraySubscriptError).Message("mismatched array dimensions");
  }
  std::string headers;
  for (uint32_t i = 0; i < names.size(); ++i) {
    if (names.IsNull(i) || values.IsNull(i)) {
      return Error(ErrorCode::kNullNotAllowed).Message("null value not allowed in a header");
    }
    const std::string line = fmt::format("{}: {}", names.Bytes(i), values.Bytes(i));
    if (names.Bytes(i).contains(": ") ||
        std::ranges::any_of(line, [](uint8_t c) { return c == '\n' || c >= 0x80; })) {
      return Error(ErrorCode::kInvalidParameterValue)
          .Message("a header must be one line of ASCII, whose key does not contain \": \"");
    }
    headers += line + '\n';
  }
  std::string armored = Armor(bytes);
  return armored.insert(armored.find('\n') + 1, headers);
}

Result<std::unique_ptr<TableFunctionState>> StartArmorHeaders(EvalContext&, Arguments arguments,
                                                              size_t row,
                                                              std::span<const SqlType>) {
  std::string text(arguments[0]->View(row));
  std::erase(text, '\r');
  const size_t first = text.find('\n', text.find("-----BEGIN"));
  if (text.find("\n-----END", first) == std::string::npos) return Fault("Corrupt ascii-armor");
  auto state = std::make_unique<TextRows>();
  std::istringstream lines(text.substr(first + 1));
  for (std::string line; std::getline(lines, line) && !line.empty();) {
    const size_t colon = line.find(": ");
    if (colon == std::string::npos) return Fault("Corrupt ascii-armor");
    state->Add({line.substr(0, colon), line.substr(colon + 2)});
  }
  return state;
}

Result<std::string> Dearmor(std::string_view armored) {
  std::string text(armored);
  std::erase(text, '\r');
  const size_t body = text.find("\n\n", text.find("-----BEGIN"));
  const size_t end = text.find("\n-----END", body);
  const size_t checksum = text.rfind("\n=", end);
  if (end != std::string::npos && checksum < end && checksum > body) {
    Result<std::string> bytes = DecodeBase64(text.substr(body, checksum - body));
    if (bytes.ok() && text.substr(checksum + 1).starts_with(ChecksumLine(*bytes))) return bytes;
  }
  return Fault("Corrupt ascii-armor");
}

constexpr KernelEntry kKernels[] = {
    {"pg_armor", Map<Armor>},
    {"pg_dearmor", Map<Dearmor>},
    {"pgp_sym_encrypt", Map<WithoutOptions<EncryptWith<true>>>},
    {"pgp_sym_encrypt_with", Map<EncryptWith<true>>},
    {"pgp_sym_encrypt_bytea", Map<WithoutOptions<EncryptWith<false>>>},
    {"pgp_sym_encrypt_bytea_with", Map<EncryptWith<false>>},
    {"pgp_sym_decrypt", Map<WithoutOptions<DecryptWith<true>>>},
    {"pgp_sym_decrypt_with", Map<DecryptWith<true>>},
    {"pgp_sym_decrypt_bytea", Map<WithoutOptions<DecryptWith<false>>>},
    {"pgp_sym_decrypt_bytea_with", Map<DecryptWith<false>>},
    {"pg_armor_with", Map<ArmorWithHeaders>},
    {"pgp_key_id", Map<openpgp::KeyIdOf>},
    {"pgp_pub_encrypt", Map<WithoutOptions<EncryptWith<true, openpgp::EncryptToKey>>>},
    {"pgp_pub_encrypt_with", Map<EncryptWith<true, openpgp::EncryptToKey>>},
    {"pgp_pub_decrypt", Map<WithoutOptions<DecryptByKey<true>>>},
    {"pgp_pub_decrypt_locked", Map<DecryptByKey<true>>},
    {"pgp_pub_decrypt_with", Map<DecryptByKeyWith<true>>},
    {"pgp_pub_encrypt_bytea", Map<WithoutOptions<EncryptWith<false, openpgp::EncryptToKey>>>},
    {"pgp_pub_encrypt_bytea_with", Map<EncryptWith<false, openpgp::EncryptToKey>>},
    {"pgp_pub_decrypt_bytea", Map<WithoutOptions<DecryptByKey<false>>>},
    {"pgp_pub_decrypt_bytea_locked", Map<DecryptByKey<false>>},
    {"pgp_pub_decrypt_bytea_with", Map<DecryptByKeyWith<false>>},
};

}  // namespace

std::span<const KernelEntry> PgpKernels() { return kKernels; }

std::span<const TableKernelEntry> PgpFunctions() {
  static constexpr TableKernelEntry kFunctions[] = {{"pgp_armor_headers", StartArmorHeaders}};
  return kFunctions;
}

}  // namespace helios::expr
