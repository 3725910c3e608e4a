// From CONNECT to a session. No step waits for the client: a message that is not whole is read
// again from its beginning when its next packet comes.
#include <fmt/format.h>

#include <utility>

#include "common/base/ascii.h"
#include "common/sys/crypto.h"
#include "common/sys/log.h"
#include "common/types/text.h"
#include "dialect/oracle/errors/errors.h"
#include "protocol/oracle/internal/oracle_connection.h"

namespace helios::protocol::oracle {
namespace {

constexpr size_t kLoginMessageBytesMax = size_t{16} << 10, kLoginPacketCountMax = 64;
constexpr size_t kLobBytesMax = size_t{256} << 20;
constexpr int32_t kNoSuchService = 12514, kNoSuchSid = 12505;

// As in SQL: HELIOS and Helios are the role helios. In quotes, only a name in capitals is folded.
std::string RoleNameOf(std::string_view sent) {
  if (sent.size() < 2 || !sent.starts_with('"') || !sent.ends_with('"')) return AsciiLower(sent);
  const std::string_view name = sent.substr(1, sent.size() - 2);
  return name == AsciiUpper(name) ? AsciiLower(name) : std::string(name);
}

std::string UpperHex(std::string_view bytes) { return AsciiUpper(sys::HexEncode(bytes)); }

Status CheckWishes(const LoginCall& call) {
  constexpr uint64_t kAdministrativeModes = 0x0f400060;
  constexpr std::pair<std::string_view, std::string_view> kUnsupported[] = {
      {"AUTH_NEWPASSWORD", "changing a password by the driver"},
      {"AUTH_TOKEN", "a login by a token"},
      {"PROXY_CLIENT_NAME", "a login by proxy"},
      {"AUTH_ORA_EDITION", "an edition"},
      {"AUTH_APPCTX_NSPACE", "an application context"}};
  if ((call.mode & kAdministrativeModes) != 0) return Unsupported("a login as SYSDBA or the like");
  for (const auto& [key, wish] : kUnsupported) {
    if (!call.Find(key).empty()) return Unsupported(wish);
  }
  return Status::Ok();
}

// 0: MessageOf knows it.
int32_t LoginNumberOf(const Status& reason, bool names_sid) {
  if (reason.Is(ErrorCode::kInvalidPassword)) return 1017;
  if (reason.Is(ErrorCode::kInvalidAuthorization)) return 28000;
  if (reason.Is(ErrorCode::kInvalidCatalogName)) return names_sid ? kNoSuchSid : kNoSuchService;
  if (reason.Is(ErrorCode::kInsufficientPrivilege)) return 1045;
  if (reason.Is(ErrorCode::kTooManyConnections)) return 18;
  return reason.Is(ErrorCode::kCannotConnectNow) ? 1033 : 0;
}

}  // namespace

void OracleConnection::TakeConnect(const Packet& packet) {
  constexpr int32_t kNoServiceNamed = 12504, kNoPooledServers = 12520, kNotReady = 12528,
                    kVersionsDiffer = 12618;
  if (stage_ == Stage::kNew) {
    Result<Connect> connect = DecodeConnect(packet.body);
    is_over_ = packet.type != PacketType::kConnect || !connect.ok();
    if (is_over_) return;
    connect_ = std::move(connect).value();
    stage_ = Stage::kConnect;
  } else {
    is_over_ = packet.type != PacketType::kData || packet.says_goodbye;
    connect_.descriptor += packet.body;
  }
  if (is_over_ || connect_.descriptor.size() < connect_.descriptor_bytes) return;
  const std::string descriptor = std::exchange(connect_.descriptor, {});
  std::string database = FindInDescriptor(descriptor, "SERVICE_NAME");
  names_sid_ = database.empty();
  if (names_sid_) database = FindInDescriptor(descriptor, "SID");
  client_.database = database == AsciiUpper(database) ? AsciiLower(database) : database;

  // Whether the database exists is only said to a client that has proved itself.
  int32_t refusal = 0;
  if (database.empty() || !ValidateUtf8(database).ok()) refusal = kNoServiceNamed;
  if (EqualsIgnoringCase(FindInDescriptor(descriptor, "SERVER"), "pooled"))
    refusal = kNoPooledServers;
  if (connect_.version < kNetVersionMin) refusal = kVersionsDiffer;
  // Drivers then try their next address.
  if (server_.options().check_ready != nullptr && !server_.options().check_ready().ok()) {
    refusal = kNotReady;
  }
  std::string reply;
  is_over_ = refusal != 0;
  if (is_over_) {
    AppendRefuse(refusal, &reply);
  } else {
    AppendAccept(connect_, &reply);
    packets_.NoteAccepted();
    stage_ = Stage::kAccept;
  }
  Send(reply);
}

void OracleConnection::AnswerLoginMessage() {
  Reader reader(message_);
  const auto type = static_cast<MessageType>(reader.Byte());
  const bool is_early = stage_ == Stage::kAccept;
  Status status;
  if (is_early && type == MessageType::kNetworkServices) {
    AnswerNetworkServices(reader, &answer_);
  } else if (is_early && type == MessageType::kProtocol) {
    AnswerProtocol(reader, &answer_);
  } else if (is_early && type == MessageType::kDataTypes) {
    form_ = AnswerDataTypes(reader, &answer_);
    if (reader.ok()) stage_ = Stage::kDataTypes;
  } else if (!is_early && type == MessageType::kCall) {
    status = AnswerLoginCall(reader);
  } else {
    status = Malformed("a login was expected");
  }
  if (status.ok()) status = reader.Finish();
  if (!status.ok()) answer_.clear();
  const bool has_room =
      ++login_packet_count_ < kLoginPacketCountMax && message_.size() < kLoginMessageBytesMax;
  if (reader.is_short() && has_room) return;
  message_.clear();
  if (!status.ok()) Refuse(status);
  SendAnswer();
}

Status OracleConnection::AnswerLoginCall(Reader& reader) {
  const auto function = static_cast<Function>(reader.Byte());
  ending_.sequence = reader.Byte();
  if (function != Function::kSessionKey && function != Function::kAuthenticate) {
    reader.Fail(Malformed("a login was expected"));
  }
  const LoginCall call = DecodeLoginCall(reader, form_);
  HELIOS_TRY(reader.Finish());
  HELIOS_TRY(CheckWishes(call));
  if (function == Function::kSessionKey && stage_ == Stage::kDataTypes) {
    HELIOS_TRY(SendSessionKey(call));
  } else if (function == Function::kAuthenticate && stage_ == Stage::kSessionKey) {
    HELIOS_TRY(LogIn(call));
  } else {
    return Unsupported("a login without a user and a password");
  }
  AppendEnding(ending_, &answer_);
  return Status::Ok();
}

Status OracleConnection::SendSessionKey(const LoginCall& call) {
  constexpr uint32_t kVerifier12c = 0x4815;
  HELIOS_TRY(ValidateUtf8(call.user));
  const sys::PeerAddress here = socket().LocalAddress();
  client_.user = RoleNameOf(call.user);
  client_.client_host = peer_.host;
  client_.client_port = peer_.port;
  client_.server_host = here.host;
  client_.server_port = here.port;
  client_.encryption = sys::EncryptionOf(*stream_);
  if (const std::string_view program = call.Find("AUTH_PROGRAM_NM"); ValidateUtf8(program).ok()) {
    client_.settings.emplace_back("application_name", TruncateName(program));
  }
  helios::oracle::ConfigureSession(&client_);
  if (server_.options().require_tls && !stream_->is_encrypted()) {
    return Error(ErrorCode::kInvalidAuthorization).Message("connection requires encryption");
  }
  method_ = server_.authenticator().MethodFor(client_);
  client_.authentication = NameOf(method_);
  if (method_ != LoginMethod::kStored) {
    HELIOS_TRY(server_.authenticator().Prove(method_, client_, [this]() -> Result<std::string> {
      return Error(ErrorCode::kInvalidAuthorization)
          .Message("{} authentication is not supported for Oracle's clients", NameOf(method_));
    }));
  }
  // Drivers want the server to prove that it knows their password, even where it asks for none.
  std::optional<sys::O5logonVerifier> verifier =
      server_.verifiers().FindOracleVerifier(client_.user);
  sys::O5logonVerifier mock = server_.MockVerifier(client_.user);
  uses_name_as_password_ = !verifier.has_value() && method_ != LoginMethod::kStored;
  if (uses_name_as_password_) verifier = sys::O5logonVerifier::Make(client_.user, mock.salt);
  const sys::O5logonExchange& exchange = exchange_.emplace(verifier.value_or(mock));
  const LoginPair pairs[] = {
      {"AUTH_SESSKEY", UpperHex(exchange.EncryptedHalf())},
      {"AUTH_VFR_DATA", UpperHex(exchange.verifier_salt()), kVerifier12c},
      {"AUTH_PBKDF2_CSK_SALT", UpperHex(exchange.secret_salt())},
      {"AUTH_PBKDF2_VGEN_COUNT", std::to_string(sys::O5logonVerifier::kIterations)},
      {"AUTH_PBKDF2_SDER_COUNT", std::to_string(sys::O5logonExchange::kIterations)}};
  AppendLoginPairs(pairs, &answer_);
  stage_ = Stage::kSessionKey;
  return Status::Ok();
}

Status OracleConnection::CheckPassword(const LoginCall& call) {
  std::optional<std::string> password;
  if (exchange_->Agree(call.FindHex("AUTH_SESSKEY"))) {
    password = exchange_->DecryptPassword(call.FindHex("AUTH_PASSWORD"));
  }
  // Whoever has stolen the verifier gets this far, so the password itself is checked. That is done
  // even if there is none, so that each failure takes as long.
  const bool is_right =
      uses_name_as_password_
          ? password == client_.user
          : server_.authenticator().CheckStoredPassword(client_.user, password.value_or("")).ok();
  if (is_right && password.has_value()) return Status::Ok();
  if (method_ == LoginMethod::kStored && !server_.verifiers().FindOracleVerifier(client_.user) &&
      server_.engine().FindScramVerifier(client_.user)) {
    sys::Log(sys::LogLevel::kWarning, "a password must be set again for Oracle's clients",
             {{"user", client_.user}});
  }
  return Error(ErrorCode::kInvalidPassword)
      .Message("invalid username/password; logon denied{}",
               uses_name_as_password_ ? ": give the user's name as the password" : "");
}

Status OracleConnection::LogIn(const LoginCall& call) {
  HELIOS_TRY(CheckPassword(call));
  if (const std::string zone = FindTimeZone(call.Find("AUTH_ALTER_SESSION")); !zone.empty()) {
    HELIOS_TRY(ValidateUtf8(zone));
    client_.settings.emplace_back("TimeZone", zone);
  }
  stage_ = Stage::kLogin;
  HELIOS_TRY(OpenSession(server_.engine(), client_));
  server_.metrics().connections.Add(1);
  server_.metrics().connections_total.Add();
  ticket_.Release();
  conversation_ = helios::oracle::Conversation::Open(
      *session(), [this] { return has_break_ || is_canceled(); });
  statements_.emplace(static_cast<Statements::Host&>(*this), *conversation_,
                      lobs_.emplace(kLobBytesMax), form_);
  Welcome();
  exchange_.reset();
  return Status::Ok();
}

void OracleConnection::Welcome() {
  const LoginPair pairs[] = {{"AUTH_VERSION_STRING", "HeliosDB " + server_.options().version},
                             {"AUTH_VERSION_NO", std::to_string(kReleaseNumber)},
                             {"AUTH_SESSION_ID", std::to_string(session()->process_id())},
                             {"AUTH_SERIAL_NUM", "1"},
                             {"AUTH_DBNAME", client_.database},
                             {"AUTH_INSTANCENAME", client_.database},
                             {"AUTH_SC_DBUNIQUE_NAME", client_.database},
                             {"AUTH_SC_SERVICE_NAME", client_.database},
                             {"AUTH_MAX_OPEN_CURSORS", std::to_string(kCursorCountMax)},
                             {"AUTH_MAX_IDEN_LENGTH", std::to_string(kNameBytesMax)},
                             {"AUTH_SVR_RESPONSE", UpperHex(exchange_->Proof())}};
  AppendLoginPairs(pairs, &answer_);
}

void OracleConnection::Refuse(const Status& reason) {
  is_over_ = true;
  // OpenSession tells the audit log of its own refusals.
  if (!client_.user.empty() && stage_ != Stage::kLogin) {
    server_.authenticator().NoteRefusal(client_, reason);
  }
  if (!client_.user.empty()) server_.metrics().authentication_failures.Add();
  sys::Log(sys::LogLevel::kWarning, "login refused",
           {{"user", client_.user},
            {"client", peer_.ToString()},
            {"protocol", "oracle"},
            {"reason", reason.info().message}});
  const int32_t number = LoginNumberOf(reason, names_sid_);
  NoteError(number == 0 ? reason : sql::dialect::oracle::Numbered(number, reason.info().message));
  AppendEnding(ending_, &answer_);
}

}  // namespace helios::protocol::oracle
