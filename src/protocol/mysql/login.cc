// The beginning of a connection: greeting, TLS, passwords, the session.

#include <algorithm>

#include "common/base/error_reasons.h"
#include "common/sys/crypto.h"
#include "common/sys/log.h"
#include "common/sys/randomness.h"
#include "dialect/mysql/modes.h"
#include "dialect/mysql/mysql.h"
#include "protocol/auth/password_check.h"
#include "protocol/mysql/internal/mysql_connection.h"
#include "protocol/mysql/payload.h"

namespace helios::protocol::mysql {
namespace {

// caching_sha2_password's own bytes.
constexpr std::string_view kFastWayIsEnough = "\x03";
constexpr std::string_view kSendPassword = "\x04";
constexpr std::string_view kPublicKeyRequest = "\x02";
constexpr std::string_view kClearPasswordPlugin = "mysql_clear_password";

// What a client may send at most once it has logged in, as @@max_allowed_packet says.
constexpr size_t kPayloadBytesMax = size_t{64} << 20;
// Beyond it, compression costs much time and memory for little.
constexpr int kZstdLevelMax = 9;
constexpr int kZlibLevel = 6;
constexpr size_t kApplicationNameBytesMax = 63;

Status ClientLeft() {
  return Error(ErrorCode::kConnectionFailure).Message("client closed the connection");
}

// A zero would end the salt for clients that read it as a text.
std::string MakeSalt() {
  std::string salt = sys::SecureRandomBytes(kSaltBytes);
  for (char& byte : salt) byte = static_cast<char>((byte & 0x7f) == 0 ? 1 : byte & 0x7f);
  return salt;
}

std::string_view WithoutEnd(std::string_view text) {
  if (text.ends_with('\0')) text.remove_suffix(1);
  return text;
}

bool KnowsPlugins(const Login& login) { return (login.capabilities & kPluginAuth) != 0; }

bool SendsNativeProof(const Login& login) {
  return login.plugin == kNativePassword || !KnowsPlugins(login);
}

Status PluginsAreNeeded() {
  return Error(ErrorCode::kFeatureNotSupported, ErrorReason::kUnsupportedAuthentication)
      .Message("client does not support authentication protocol requested by server");
}

// The name under which others see the session.
std::string ProgramOf(const Attributes& attributes) {
  for (const std::string_view wanted : {"program_name", "_client_name"}) {
    const auto found = std::ranges::find(attributes, wanted, [](const auto& attribute) {
      return std::string_view(attribute.first);
    });
    if (found != attributes.end()) return found->second.substr(0, kApplicationNameBytesMax);
  }
  return {};
}

}  // namespace

std::string MySqlConnection::Account() const {
  return fmt::format("'{}'@'{}'", login_.user, peer_.is_local_socket ? "localhost" : peer_.host);
}

Status MySqlConnection::Greet() {
  salt_ = MakeSalt();
  process_id_ = server_.engine().NewProcessId();
  const size_t packet = channel_.BeginPacket();
  AppendGreeting({.server_version = sql::mysql::kServerVersion,
                  .connection_id = static_cast<uint32_t>(process_id_),
                  .salt = salt_,
                  .capabilities = server_.capabilities(),
                  .collation = static_cast<uint8_t>(kUtf8mb4Collation),
                  .status = kStatusAutocommit,
                  .plugin = kCachingSha2},
                 &channel_.out());
  channel_.EndPacket(packet);
  return channel_.Flush(login_deadline_us_);
}

Result<std::string> MySqlConnection::ReadAnswer() {
  HELIOS_TRY(channel_.Flush(login_deadline_us_));
  while (true) {
    HELIOS_TRY(const Channel::Incoming incoming, channel_.ReadPacket(login_deadline_us_));
    switch (incoming.outcome) {
      case Channel::Outcome::kPacket:
        return std::string(incoming.payload);
      case Channel::Outcome::kEnd:
        return ClientLeft();
      case Channel::Outcome::kTimeout:
        return Error(ErrorCode::kConnectionFailure).Message("login timed out");
      case Channel::Outcome::kWoken:
        wake_->Clear();
        if (is_ending()) return EndReason();
        break;
    }
  }
}

Status MySqlConnection::AcceptTls() {
  HELIOS_TRY(auto stream,
             server_.options().tls->Accept(channel_.stream().fd(), login_deadline_us_));
  stream->SetWakeEvent(wake_);
  stream->SetGiveUpFlag(&is_canceled());
  channel_.ReplaceStream(std::move(stream));
  return Status::Ok();
}

Result<Login> MySqlConnection::ReadLogin() {
  HELIOS_TRY(std::string payload, ReadAnswer());
  Result<Login> first = DecodeLogin(payload, server_.capabilities());
  if (first.status().Is(ErrorCode::kProtocolViolation)) {
    return Error(ErrorCode::kProtocolViolation, ErrorReason::kBadHandshake)
        .Message("bad handshake");
  }
  HELIOS_TRY(Login login, std::move(first));
  if (login.asks_for_tls) {
    HELIOS_TRY(AcceptTls());
    HELIOS_TRY(payload, ReadAnswer());
    HELIOS_TRY(login, DecodeLogin(payload, server_.capabilities()));
    if (login.asks_for_tls) return PayloadReader::Malformed();
  }
  return login;
}

void MySqlConnection::SendAuthData(std::string_view data) {
  const size_t packet = channel_.BeginPacket();
  AppendAuthMoreData(data, &channel_.out());
  channel_.EndPacket(packet);
}

Result<std::string> MySqlConnection::ReadProof(const Login& login) {
  if (login.plugin == kCachingSha2 && !login.is_change) return login.proof;
  const size_t packet = channel_.BeginPacket();
  // The salt stays: there are clients that go on with the first one.
  AppendAuthSwitch(kCachingSha2, salt_, &channel_.out());
  channel_.EndPacket(packet);
  return ReadAnswer();
}

// The password in clear, where the fast way was not enough: as it is under TLS, otherwise encrypted
// with our public key.
Result<std::string> MySqlConnection::ReadPassword() {
  SendAuthData(kSendPassword);
  HELIOS_TRY(std::string answer, ReadAnswer());
  if (channel_.stream().is_encrypted() || peer_.is_local_socket) {
    return std::string(WithoutEnd(answer));
  }
  if (answer == kPublicKeyRequest) {
    SendAuthData(server_.rsa_key().public_key());
    HELIOS_TRY(answer, ReadAnswer());
  }
  std::string password = server_.rsa_key().Decrypt(answer).value_or("");
  for (size_t i = 0; i < password.size(); ++i) {
    password[i] = static_cast<char>(password[i] ^ salt_[i % salt_.size()]);
  }
  return std::string(WithoutEnd(password));
}

Result<std::string> MySqlConnection::ReadSecret(const Login& login) {
  if (!KnowsPlugins(login)) return PluginsAreNeeded();
  std::string secret;
  const bool is_secret = channel_.stream().is_encrypted() || peer_.is_local_socket;
  if (method_ == LoginMethod::kOidc && !is_secret) {
    // On loopback. A token is longer than what the public key can encrypt.
    const size_t packet = channel_.BeginPacket();
    AppendAuthSwitch(kClearPasswordPlugin, "", &channel_.out());
    channel_.EndPacket(packet);
    HELIOS_TRY(const std::string answer, ReadAnswer());
    secret = WithoutEnd(answer);
  } else {
    // All drivers know this way, while most want to be told to allow the other.
    HELIOS_TRY(const std::string proof, ReadProof(login));
    if (!WithoutEnd(proof).empty()) {
      HELIOS_TRY(secret, ReadPassword());
    }
  }
  has_password_ = !secret.empty();
  return secret;
}

Status MySqlConnection::SkipProof(const Login& login) {
  if (SendsNativeProof(login)) return Status::Ok();
  // Whoever sends a proof waits for a word about it.
  HELIOS_TRY(const std::string proof, ReadProof(login));
  if (!WithoutEnd(proof).empty()) SendAuthData(kFastWayIsEnough);
  return Status::Ok();
}

Status MySqlConnection::Authenticate(const Login& login) {
  const Authenticator& authenticator = server_.authenticator();
  compute::SessionOptions client = MakeSessionOptions(login);
  method_ = authenticator.MethodFor(client);
  client.authentication = NameOf(method_);
  Status status = method_ == LoginMethod::kStored
                      ? CheckStoredPassword(login)
                      : authenticator.Prove(method_, client, [&] { return ReadSecret(login); });
  if (status.ok() && (method_ == LoginMethod::kTrust || method_ == LoginMethod::kCertificate)) {
    status = SkipProof(login);
  }
  is_denied_ = status.Is(ErrorCode::kInvalidPassword);
  if (!status.ok()) authenticator.NoteRefusal(client, status);
  return status;
}

Status MySqlConnection::CheckStoredPassword(const Login& login) {
  const auto denied = [] {
    return Error(ErrorCode::kInvalidPassword).Message("password authentication failed").ToStatus();
  };
  const auto found = server_.engine().FindScramVerifier(login.user);
  if (SendsNativeProof(login) && found.has_value() && !found->native_key.empty()) {
    has_password_ = !login.proof.empty();
    return ProvesNativeKey(login.proof, salt_, found->native_key) ? Status::Ok() : denied();
  }
  if (!KnowsPlugins(login)) return PluginsAreNeeded();
  HELIOS_TRY(const std::string proof, ReadProof(login));
  // No password is an empty packet, or a zero byte.
  has_password_ = !WithoutEnd(proof).empty();
  if (!has_password_) return denied();
  // Unknown users go the same way, so that a client cannot tell.
  ScramServer::Verifier verifier = MakeMockVerifier(login.user, server_.mock_secret());
  if (found.has_value()) {
    verifier = {found->iterations, found->salt, found->stored_key, found->server_key};
    const auto key = server_.known_keys().Find(login.user, verifier.stored_key);
    if (key.has_value() && ProvesSha2Key(proof, salt_, *key)) {
      SendAuthData(kFastWayIsEnough);
      return Status::Ok();
    }
  }
  HELIOS_TRY(const std::string password, ReadPassword());
  if (!MatchesPassword(verifier, password) || !found.has_value()) return denied();
  server_.known_keys().Put(login.user, verifier.stored_key, Sha2Key(password));
  return Status::Ok();
}

compute::SessionOptions MySqlConnection::MakeSessionOptions(const Login& login) const {
  const WireCharset charset = CharsetOfCollation(login.collation);
  compute::SessionOptions options{.user = login.user,
                                  .database = server_.options().database,
                                  .dialect = &sql::MySql(),
                                  .settings = {{"application_name", ProgramOf(login.attributes)},
                                               {"client_encoding", std::string(charset.encoding)},
                                               {"default_transaction_isolation", "repeatable read"},
                                               // None, until the client has chosen a database.
                                               {"search_path", "\"\""}},
                                  .policy = MakePolicy(),
                                  .process_id = process_id_};
  if (!peer_.is_local_socket) {
    const sys::PeerAddress here = socket().LocalAddress();
    options.client_host = peer_.host;
    options.client_port = peer_.port;
    options.server_host = here.host;
    options.server_port = here.port;
  }
  options.encryption = sys::EncryptionOf(channel_.stream());
  return options;
}

Status MySqlConnection::BeginSession(const Login& login, Oid role) {
  is_autocommit_ = true;
  mode_bits_ = sql::mysql::DefaultModes().bits;
  takes_several_statements_ = (login.capabilities & kMultiStatements) != 0;
  database_.clear();
  charset_ = {.wire = CharsetOfCollation(login.collation)};
  // Clients choose among the collations of UTF-8, and are told theirs.
  if (charset_.wire.encoding == WireCharset().encoding && login.collation != 0) {
    charset_.wire.collation = login.collation;
  }
  const Charset* const encoding = Charset::Find(charset_.wire.encoding);
  charset_.encoding = encoding == nullptr || encoding->is_utf8() ? nullptr : encoding;
  compute::SessionOptions options = MakeSessionOptions(login);
  options.authentication = NameOf(method_);
  options.role = role;
  HELIOS_TRY(OpenSession(server_.engine(), options));
  server_.metrics().connections.Add(1);
  server_.metrics().connections_total.Add();
  (void)session()->TakeParameterChanges();  // They are what was asked for.
  FollowWaitTimeout();
  if (login.database.empty()) return Status::Ok();
  return UseDatabase(login.database);
}

Status MySqlConnection::LogIn() {
  HELIOS_TRY(login_, ReadLogin());
  capabilities_ = login_.capabilities;
  const bool is_secret = channel_.stream().is_encrypted() || peer_.is_local_socket;
  if (server_.options().require_tls && !is_secret) {
    Status refused = Error(ErrorCode::kInvalidAuthorization, ErrorReason::kEncryptionRequired)
                         .Message("connection requires encryption");
    server_.authenticator().NoteRefusal(MakeSessionOptions(login_), refused);
    return refused;
  }
  if (server_.options().check_ready != nullptr) HELIOS_TRY(server_.options().check_ready());
  HELIOS_TRY(Authenticate(login_));
  HELIOS_TRY(BeginSession(login_));
  ticket_.Release();
  SendOk();
  // The answer itself is not compressed yet.
  HELIOS_TRY(channel_.Flush(login_deadline_us_));
  channel_.set_payload_bytes_max(kPayloadBytesMax);
  channel_.set_reads_ahead(true);
  if ((capabilities_ & kCompress) != 0) {
    channel_.StartCompression(BlockCompression::kZlib, kZlibLevel);
  } else if ((capabilities_ & kZstdCompress) != 0) {
    channel_.StartCompression(BlockCompression::kZstd,
                              std::clamp<int>(login_.zstd_level, 1, kZstdLevelMax));
  }
  sys::Log(sys::LogLevel::kDebug, "session opened",
           {{"pid", process_id_},
            {"user", login_.user},
            {"client", peer_.ToString()},
            {"protocol", "mysql"},
            {"encrypted", channel_.stream().is_encrypted()}});
  return Status::Ok();
}

}  // namespace helios::protocol::mysql
