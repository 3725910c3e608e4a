#include "common/base/error_reasons.h"
#include "protocol/mysql/messages.h"
#include "protocol/mysql/payload.h"

namespace helios::protocol::mysql {
namespace {

constexpr size_t kLoginFillerBytes = 23;
constexpr uint8_t kUnsignedFlag = 0x80;
constexpr uint8_t kCursorFlags = 0x07;  // Read only, for update, scrollable.

Result<Attributes> ReadAttributes(PayloadReader* reader) {
  HELIOS_TRY(const std::string_view all, reader->Text());
  Attributes attributes;
  PayloadReader rest(all);
  while (!rest.empty()) {
    HELIOS_TRY(const std::string_view name, rest.Text());
    HELIOS_TRY(const std::string_view value, rest.Text());
    attributes.emplace_back(name, value);
  }
  return attributes;
}

// What ends both kinds of login. Clients may leave it out from some point on.
Status ReadPlugin(PayloadReader* reader, Login* login) {
  if ((login->capabilities & kPluginAuth) != 0 && !reader->empty()) {
    HELIOS_TRY(login->plugin, reader->TerminatedText());
  }
  if ((login->capabilities & kConnectAttributes) != 0 && !reader->empty()) {
    HELIOS_TRY(login->attributes, ReadAttributes(reader));
  }
  return Status::Ok();
}

}  // namespace

Result<Login> DecodeLogin(std::string_view payload, uint32_t offered) {
  PayloadReader reader(payload);
  Login login;
  HELIOS_TRY(login.capabilities, reader.Int<uint32_t>());
  login.capabilities &= offered;
  if ((login.capabilities & kProtocol41) == 0) {
    return Error(ErrorCode::kFeatureNotSupported, ErrorReason::kUnsupportedAuthentication)
        .Message("client does not support authentication protocol requested by server");
  }
  HELIOS_TRY(reader.Int<uint32_t>());  // The largest packet that it would send.
  HELIOS_TRY(login.collation, reader.Int<uint8_t>());
  HELIOS_TRY(reader.Bytes(kLoginFillerBytes));
  login.asks_for_tls = reader.empty() && (login.capabilities & kSsl) != 0;
  if (login.asks_for_tls) return login;
  HELIOS_TRY(login.user, reader.TerminatedText());
  if ((login.capabilities & kPluginAuthLenencData) != 0) {
    HELIOS_TRY(login.proof, reader.Text());
  } else if ((login.capabilities & kSecureConnection) != 0) {
    HELIOS_TRY(const auto byte_count, reader.Int<uint8_t>());
    HELIOS_TRY(login.proof, reader.Bytes(byte_count));
  } else {
    HELIOS_TRY(login.proof, reader.TerminatedText());
  }
  if ((login.capabilities & kConnectWithDb) != 0 && !reader.empty()) {
    HELIOS_TRY(login.database, reader.TerminatedText());
  }
  HELIOS_TRY(ReadPlugin(&reader, &login));
  if ((login.capabilities & kZstdCompress) != 0 && !reader.empty()) {
    HELIOS_TRY(login.zstd_level, reader.Int<uint8_t>());
  }
  return login;
}

Result<Login> DecodeChangeUser(std::string_view payload, uint32_t capabilities) {
  PayloadReader reader(payload);
  Login login{.capabilities = capabilities, .is_change = true};
  HELIOS_TRY(login.user, reader.TerminatedText());
  if ((capabilities & kSecureConnection) != 0) {
    HELIOS_TRY(const auto byte_count, reader.Int<uint8_t>());
    HELIOS_TRY(login.proof, reader.Bytes(byte_count));
  } else {
    HELIOS_TRY(login.proof, reader.TerminatedText());
  }
  HELIOS_TRY(login.database, reader.TerminatedText());
  if (reader.empty()) return login;
  HELIOS_TRY(const auto collation, reader.Int<uint16_t>());
  login.collation = static_cast<uint8_t>(collation);
  HELIOS_TRY(ReadPlugin(&reader, &login));
  return login;
}

Result<uint32_t> DecodeStatementId(std::string_view payload) {
  return PayloadReader(payload).Int<uint32_t>();
}

Result<ExecuteMessage> DecodeExecute(std::string_view payload, size_t parameter_count) {
  PayloadReader reader(payload);
  ExecuteMessage message;
  HELIOS_TRY(message.statement_id, reader.Int<uint32_t>());
  HELIOS_TRY(const auto flags, reader.Int<uint8_t>());
  message.wants_cursor = (flags & kCursorFlags) != 0;
  HELIOS_TRY(reader.Int<uint32_t>());  // A count of executions, which is always 1.
  if (parameter_count == 0) return message;
  HELIOS_TRY(message.null_bits, reader.Bytes((parameter_count + 7) / 8));
  HELIOS_TRY(const auto has_types, reader.Int<uint8_t>());
  message.has_types = has_types != 0;
  if (message.has_types) {
    HELIOS_TRY(const std::string_view types, reader.Bytes(2 * parameter_count));
    message.types.reserve(parameter_count);
    for (size_t i = 0; i < parameter_count; ++i) {
      message.types.push_back({.type = static_cast<uint8_t>(types[2 * i]),
                               .is_unsigned = (types[2 * i + 1] & kUnsignedFlag) != 0});
    }
  }
  message.values = reader.rest();
  return message;
}

Result<LongData> DecodeLongData(std::string_view payload) {
  PayloadReader reader(payload);
  LongData message;
  HELIOS_TRY(message.statement_id, reader.Int<uint32_t>());
  HELIOS_TRY(message.parameter, reader.Int<uint16_t>());
  message.data = reader.rest();
  return message;
}

Result<FetchMessage> DecodeFetch(std::string_view payload) {
  PayloadReader reader(payload);
  FetchMessage message;
  HELIOS_TRY(message.statement_id, reader.Int<uint32_t>());
  HELIOS_TRY(message.row_count, reader.Int<uint32_t>());
  return message;
}

}  // namespace helios::protocol::mysql
