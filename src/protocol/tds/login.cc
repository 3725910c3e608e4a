// The beginning of a connection: PRELOGIN, TLS, the password, the session.

#include <algorithm>
#include <utility>

#include "common/base/ascii.h"
#include "common/sys/log.h"
#include "common/sys/tls_accept.h"
#include "common/types/text.h"
#include "protocol/tds/internal/tds_connection.h"
#include "protocol/tds/tokens.h"

namespace helios::protocol::tds {
namespace {

constexpr char kTlsHandshakeByte = 0x16;
constexpr std::string_view kLanguage = "us_english";

}  // namespace

void TdsConnection::UseStream(std::unique_ptr<sys::Stream> stream) {
  stream->SetWakeEvent(wake_);
  stream->SetGiveUpFlag(&is_canceled());
  channel_.ReplaceStream(std::move(stream));
}

Status TdsConnection::AcceptTls(sys::Stream* carrier) {
  auto stream =
      sys::AcceptTls(*server_.options().tls, socket().fd(),
                     {.alpn_protocol = "tds/8.0", .carrier = carrier}, login_deadline_us_);
  // The server's last words of the handshake, or why it has failed.
  if (!channel_.out().empty()) {
    HELIOS_TRY(channel_.EndMessage(login_deadline_us_, PacketType::kPrelogin));
  }
  HELIOS_TRY(stream.status());
  UseStream(std::move(stream).value());
  return Status::Ok();
}

Status TdsConnection::AcceptEarlyTls() {
  char first = 0;
  HELIOS_TRY(sys::PlainStream(socket().fd()).Peek(&first, 1, login_deadline_us_));
  if (first != kTlsHandshakeByte) return Status::Ok();
  if (server_.options().tls != nullptr) return AcceptTls(nullptr);
  return Error(ErrorCode::kConnectionFailure).Message("the client asks for TLS, which is off");
}

Status TdsConnection::AnswerLoginMessage(const Channel::Incoming& message) {
  if (message.type == PacketType::kLogin) return LogIn(message.body);
  if (message.type == PacketType::kPrelogin && stage_ == Stage::kAwaitsPrelogin) {
    return AnswerPrelogin(message.body);
  }
  return Malformed("a login was expected");
}

Status TdsConnection::AnswerPrelogin(std::string_view message) {
  HELIOS_TRY(const Prelogin prelogin, DecodePrelogin(message));
  const bool offers_tls = server_.options().tls != nullptr && !channel_.stream().is_encrypted();
  const EncryptionChoice choice =
      ChooseEncryption(prelogin.encryption, offers_tls, server_.options().require_tls);
  AppendPreloginAnswer(prelogin, choice.answer, &channel_.out());
  HELIOS_TRY(channel_.EndMessage(login_deadline_us_));
  stage_ = Stage::kAwaitsLogin;
  if (!choice.encrypts_login) return Status::Ok();
  encrypts_only_login_ = !choice.encrypts_all;
  HandshakeCarrier carrier(channel_);
  return AcceptTls(&carrier);
}

Status TdsConnection::LogIn(std::string_view message) {
  sys::Encryption of_login = sys::EncryptionOf(channel_.stream());
  if (encrypts_only_login_) {
    UseStream(std::make_unique<sys::PlainStream>(socket().fd()));
    // A certificate says nothing about who sends the bytes in clear that follow.
    of_login.client = nullptr;
  }
  HELIOS_TRY(const Login login, DecodeLogin(message));
  const bool is_home = login.database.empty() || EqualsIgnoringCase(login.database, "master");
  const sys::PeerAddress here = socket().LocalAddress();
  client_ = {.user = login.user,
             .database = is_home ? server_.options().database : login.database,
             .client_host = peer_.host,
             .server_host = here.host,
             .client_port = peer_.port,
             .server_port = here.port,
             .encryption = sys::EncryptionOf(channel_.stream()),
             .settings = {{"application_name", std::string(TruncateName(login.application))}}};
  tsql::ConfigureSession(&client_);
  if (server_.options().check_ready != nullptr) HELIOS_TRY(server_.options().check_ready());
  if (Status refused = Authenticate(login, of_login); !refused.ok()) {
    server_.authenticator().NoteRefusal(client_, refused);
    return refused;
  }
  HELIOS_TRY(BeginSession());
  server_.metrics().connections_total.Add();
  ticket_.Release();
  stage_ = Stage::kLoggedIn;
  sys::Log(sys::LogLevel::kDebug, "session opened",
           {{"pid", session()->process_id()},
            {"user", client_.user},
            {"client", peer_.ToString()},
            {"protocol", "tds"},
            {"encrypted", channel_.stream().is_encrypted()}});
  return Welcome(login);
}

Status TdsConnection::Authenticate(const Login& login, const sys::Encryption& of_login) {
  if (!login.unsupported.empty()) {
    return Error(ErrorCode::kFeatureNotSupported).Message("{} is not supported", login.unsupported);
  }
  if (server_.options().require_tls && !channel_.stream().is_encrypted()) {
    return Error(ErrorCode::kInvalidAuthorization).Message("connection requires encryption");
  }
  method_ = server_.authenticator().MethodFor(client_);
  client_.authentication = NameOf(method_);
  if (method_ == LoginMethod::kStored) {
    return server_.authenticator().CheckStoredPassword(login.user, login.password);
  }
  compute::SessionOptions proving = client_;
  proving.encryption = of_login;
  return server_.authenticator().Prove(
      method_, proving, [&login]() -> Result<std::string> { return login.password; });
}

Status TdsConnection::CheckRules(const compute::SessionOptions& client) const {
  const LoginMethod method = server_.authenticator().MethodFor(client);
  if (method == method_ || method == LoginMethod::kTrust) return Status::Ok();
  Status refused = Error(ErrorCode::kInsufficientPrivilege)
                       .Message("the login of \"{}\" does not hold for the database \"{}\"",
                                client.user, client.database);
  server_.authenticator().NoteRefusal(client, refused);
  return refused;
}

Status TdsConnection::BeginSession() {
  HELIOS_TRY(OpenSession(server_.engine(), client_));
  server_.metrics().connections.Add(1);
  channel_.set_session_number(static_cast<uint16_t>(session()->process_id()));
  conversation_ = tsql::Conversation::Open(*this, client_.database, server_.options().database);
  procedures_.emplace(*conversation_, static_cast<tsql::SessionHost&>(*this));
  return Status::Ok();
}

Status TdsConnection::ReplaceSession(std::string_view database) {
  compute::SessionOptions client = client_;
  client.database = database;
  HELIOS_TRY(CheckRules(client));
  HELIOS_TRY(SwapSession(server_.engine(), client));
  channel_.set_session_number(static_cast<uint16_t>(session()->process_id()));
  return Status::Ok();
}

Status TdsConnection::Welcome(const Login& login) {
  const size_t packet_bytes =
      login.packet_bytes == 0
          ? kPacketBytesUsual
          : std::clamp<size_t>(login.packet_bytes, kPacketBytesMin, kPacketBytesMax);
  std::string& out = channel_.out();
  AppendChange(Change::kDatabase, client_.database, "master", &out);
  AppendChange(Change::kCollation, kCollation, "", &out);
  AppendChange(Change::kLanguage, kLanguage, "", &out);
  if (!login.language.empty() && !AsciiLower(login.language).ends_with("english")) {
    AppendMessage(
        {.number = 5703, .text = fmt::format("The language is {}: there is no other.", kLanguage)},
        &out);
  }
  // TDS 8 is 7.4 behind TLS. Its own number is lower, and drivers take that for an old server.
  AppendLoginAck(login.version == kVersion80 ? kVersion74 : std::min(login.version, kVersion74),
                 &out);
  AppendChange(Change::kPacketBytes, std::to_string(packet_bytes),
               std::to_string(kPacketBytesUsual), &out);
  AppendDone({}, &out);
  channel_.BeginSession(packet_bytes);
  return channel_.EndMessage(login_deadline_us_);
}

void TdsConnection::Refuse(const Status& reason) {
  // Nobody is there to hear it.
  if (reason.Is(ErrorCode::kConnectionFailure)) return;
  const bool is_denied = reason.Is(ErrorCode::kInvalidPassword);
  if (is_denied) server_.metrics().authentication_failures.Add();
  sys::Log(sys::LogLevel::kWarning, is_denied ? "authentication failed" : "connection refused",
           {{"user", client_.user},
            {"client", peer_.ToString()},
            {"protocol", "tds"},
            {"reason", reason.info().message}});
  tsql::Message message{.number = 18456,
                        .severity = 14,
                        .text = fmt::format("Login failed for user '{}'.", client_.user)};
  if (reason.Is(ErrorCode::kInvalidCatalogName) || reason.Is(ErrorCode::kInsufficientPrivilege)) {
    message.number = 4060;
    message.severity = 11;
    message.text =
        fmt::format("Cannot open database \"{}\" requested by the login.", client_.database);
  } else if (reason.Is(ErrorCode::kTooManyConnections)) {
    message.number = 17809;
  }
  if (!is_denied) message.text += fmt::format(" Reason: {}.", reason.info().message);
  server_.metrics().errors.Add();
  AppendMessage(message, &channel_.out());
  AppendDone({.status = kDoneError}, &channel_.out());
  (void)channel_.EndMessage(GoodbyeDeadline()).ok();
}

}  // namespace helios::protocol::tds
