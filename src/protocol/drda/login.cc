// The four commands of a login: EXCSAT agrees on levels, ACCSEC on a mechanism, SECCHK brings user
// and password, and ACCRDB opens the session.
#include <algorithm>
#include <utility>

#include "common/base/ascii.h"
#include "common/sys/log.h"
#include "common/types/text.h"
#include "dialect/db2/db2.h"
#include "protocol/drda/internal/drda_connection.h"
#include "protocol/drda/texts.h"

namespace helios::protocol::drda {
namespace {

constexpr uint16_t kUtf8 = 1208, kUtf16 = 1200;
constexpr uint16_t kNewerSqlam = 10;
// SECMEC
constexpr uint16_t kUserAndPassword = 3, kUserAlone = 4, kBothEncrypted = 9;
// SECCHKCD
constexpr uint8_t kNoSuchMechanism = 0x01, kOtherRefusal = 0x0a, kWrongUserOrPassword = 0x0f;
// Of a command with its large objects.
constexpr size_t kCommandBytesMax = size_t{64} << 20;

// 0: there is no such manager here.
uint64_t AgreeOnLevel(CodePoint manager, uint64_t wanted) {
  switch (manager) {
    case CodePoint::kSqlam:
      return wanted >= kNewerSqlam ? kNewerSqlam : wanted >= 7 ? 7 : 0;
    case CodePoint::kAgent:
    case CodePoint::kRdb:
    case CodePoint::kSecmgr:
      return std::min<uint64_t>(wanted, 7);
    case CodePoint::kCmntcpip:
      return std::min<uint64_t>(wanted, 5);
    case CodePoint::kUnicodemgr:
      return wanted == kUtf8 ? kUtf8 : 0;
    default:
      return 0;
  }
}

// DB2's clients may send names in capitals, and fill them up with blanks.
std::string StoredName(std::string_view sent) {
  const std::string name(sent.substr(0, sent.find_last_not_of(' ') + 1));
  return name == AsciiUpper(name) ? AsciiLower(name) : name;
}

// Derby's client appends the attributes of its URL to the database's name. Those for its server
// are refused. `create` says nothing about a database that is there.
Status CheckAttributes(std::string_view attributes) {
  while (!attributes.empty()) {
    const std::string_view attribute = attributes.substr(0, attributes.find(';'));
    const std::string_view name = attribute.substr(0, attribute.find_first_of("= "));
    attributes.remove_prefix(std::min(attribute.size() + 1, attributes.size()));
    if (name.empty() || name == "create" || name == "ssl" || name == "securityMechanism" ||
        name == "retrieveMessageText" || name.starts_with("trace")) {
      continue;
    }
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("the attribute {} is not supported", name);
  }
  return Status::Ok();
}

Status CheckEncodings(const Command& command) {
  const std::string* const overrides = FindObject(command.parameters, CodePoint::kTypdefovr);
  if (overrides == nullptr) return Malformed("ACCRDB: TYPDEFOVR is missing");
  HELIOS_TRY(const std::vector<Object> encodings, DecodeObjects(*overrides));
  for (const Object& encoding : encodings) {
    if (encoding.data != BytesOf(encoding.code_point == CodePoint::kCcsiddbc ? kUtf16 : kUtf8, 2)) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("data in other encodings than UTF-8 and UTF-16 are not supported");
    }
  }
  return Status::Ok();
}

}  // namespace

std::string DrdaConnection::ReadText(const Command& command, CodePoint parameter) const {
  const std::string* const bytes = FindObject(command.parameters, parameter);
  if (bytes == nullptr) return "";
  return speaks_utf8_ ? *bytes : FromEbcdic(*bytes);
}

std::string DrdaConnection::EncodeName(CodePoint parameter, std::string_view ascii) const {
  return EncodeObject(parameter, speaks_utf8_ ? std::string(ascii) : ToEbcdic(ascii));
}

void DrdaConnection::ExchangeAttributes(const Command& command) {
  using enum CodePoint;
  const bool is_first = stage_ == Stage::kNew;
  const std::string* const wanted = FindObject(command.parameters, kMgrlvlls);
  std::string levels;
  for (size_t at = 0; wanted != nullptr && at + 4 <= wanted->size(); at += 4) {
    const auto manager = static_cast<CodePoint>(NumberOf(wanted->substr(at, 2)));
    const uint64_t level = AgreeOnLevel(manager, NumberOf(wanted->substr(at + 2, 2)));
    levels += wanted->substr(at, 2) + BytesOf(level, 2);
    if (is_first && manager == kSqlam) form_.is_newer = level == kNewerSqlam;
    if (is_first && manager == kUnicodemgr) has_agreed_on_utf8_ = level == kUtf8;
  }
  // HeliosDB gives its own name, whatever a client makes of it (ADR 77).
  replies_.AddReply(
      kExcsatrd,
      EncodeName(kExtnam, "heliosdb") + EncodeObject(kMgrlvlls, levels) +
          EncodeName(kSrvclsnm, "HeliosDB") + EncodeName(kSrvnam, "heliosdb") +
          EncodeName(kSrvrlslv, fmt::format("{}/{}", kProductId, server_.options().version)));
  if (!is_first) return;
  stage_ = Stage::kExcsat;
  const sys::PeerAddress here = socket().LocalAddress();
  client_ = {.dialect = &sql::Db2(),
             .client_host = peer_.host,
             .server_host = here.host,
             .client_port = peer_.port,
             .server_port = here.port,
             .encryption = sys::EncryptionOf(*stream_),
             .settings = {{"application_name", ReadText(command, kExtnam)}},
             .policy = {.implicit_end = compute::SessionPolicy::ImplicitEnd::kCommit,
                        .error_scope = compute::SessionPolicy::ErrorScope::kStatement,
                        .takes_several_statements = false}};
}

Status DrdaConnection::RequirePrivacy() const {
  const auto address = sys::AddressRange::Parse(peer_.host);
  const bool is_local = address.has_value() && address->IsLoopback();
  if (stream_->is_encrypted() || (is_local && !server_.options().require_tls)) return Status::Ok();
  return Error(ErrorCode::kInvalidAuthorization)
      .Message("connection requires encryption")
      .Hint("Connect with TLS: DRDA cannot keep a password secret by itself.");
}

void DrdaConnection::ChooseMechanism(const Command& command) {
  using enum CodePoint;
  if (const std::string* const name = FindObject(command.parameters, kRdbnam))
    sent_database_ = *name;
  // Another mechanism is answered with the plain one, and the client may ask again.
  const uint64_t wanted = command.Number(kSecmec);
  const std::string* const token = FindObject(command.parameters, kSectkn);
  exchange_.reset();
  if (wanted == kBothEncrypted && token != nullptr) exchange_ = sys::DesExchange::Begin(*token);
  const bool is_known = wanted == kUserAndPassword || wanted == kUserAlone || exchange_.has_value();
  std::string parameters = EncodeNumber(kSecmec, is_known ? wanted : kUserAndPassword, 2);
  if (exchange_.has_value()) parameters += EncodeObject(kSectkn, exchange_->token());
  if (is_known) stage_ = Stage::kAccsec;
  // So that the client keeps its password to itself. One that goes on is refused by SECCHK.
  if (const Status privacy = RequirePrivacy(); is_known && !privacy.ok()) {
    parameters += EncodeNumber(kSecchkcd, kNoSuchMechanism, 1);
    sys::Log(sys::LogLevel::kWarning, "a client of DRDA must use TLS",
             {{"client", peer_.ToString()}});
  }
  replies_.AddReply(kAccsecrd, parameters);
}

void DrdaConnection::ReadCredentials(const Command& command, std::string* user,
                                     std::string* password) const {
  if (!exchange_.has_value()) {
    *user = ReadText(command, CodePoint::kUsrid);
    *password = ReadText(command, CodePoint::kPassword);
    return;
  }
  std::string* next = user;
  for (const Object& parameter : command.parameters) {
    if (parameter.code_point != CodePoint::kSectkn) continue;
    const std::string bytes = exchange_->Decrypt(parameter.data).value_or("");
    *std::exchange(next, password) = speaks_utf8_ ? bytes : FromEbcdic(bytes);
  }
}

Status DrdaConnection::Authenticate(const Command& command) {
  std::string user, password;
  ReadCredentials(command, &user, &password);
  const std::string database = ReadText(command, CodePoint::kRdbnam);
  HELIOS_TRY(ValidateUtf8(user + " " + database));
  const size_t name_bytes = std::min(database.find(';'), database.size());
  client_.user = StoredName(user);
  client_.database = StoredName(database.substr(0, name_bytes));
  HELIOS_TRY(RequirePrivacy());
  HELIOS_TRY(CheckAttributes(std::string_view(database).substr(name_bytes)));
  if (client_.user.empty() || client_.database.empty()) {
    return Error(ErrorCode::kInvalidAuthorization).Message("a login needs a user and a database");
  }
  if (server_.options().check_ready != nullptr) HELIOS_TRY(server_.options().check_ready());
  const LoginMethod method = server_.authenticator().MethodFor(client_);
  client_.authentication = NameOf(method);
  if (method != LoginMethod::kStored) {
    return server_.authenticator().Prove(method, client_,
                                         [&]() -> Result<std::string> { return password; });
  }
  return server_.authenticator().CheckStoredPassword(client_.user, password);
}

void DrdaConnection::CheckUser(const Command& command) {
  const std::string* const name = FindObject(command.parameters, CodePoint::kRdbnam);
  // pydrda agrees on UTF-8 and stays with EBCDIC. Then the name has the bytes that ACCSEC had.
  speaks_utf8_ = has_agreed_on_utf8_ && (name == nullptr || *name != sent_database_);
  if (name != nullptr) sent_database_ = *name;
  stage_ = Stage::kSecchk;
  refusal_ = Authenticate(command);
  uint8_t verdict = 0;
  if (!refusal_.ok()) {
    verdict = refusal_.Is(ErrorCode::kInvalidPassword) ? kWrongUserOrPassword : kOtherRefusal;
    server_.authenticator().NoteRefusal(client_, refusal_);
    server_.metrics().authentication_failures.Add();
    sys::Log(sys::LogLevel::kWarning, "login refused",
             {{"user", client_.user},
              {"client", peer_.ToString()},
              {"protocol", "drda"},
              {"reason", refusal_.info().message}});
    // If ACCRDB follows, its reply says why: pydrda does not read the verdict.
    is_over_ = command.ends_chain;
  }
  Reply(CodePoint::kSecchkrm, refusal_.ok() ? Severity::kInfo : Severity::kError,
        EncodeNumber(CodePoint::kSecchkcd, verdict, 1));
}

Status DrdaConnection::BeginSession(const Command& command) {
  HELIOS_TRY(refusal_);
  // The rules for logins were asked about that one.
  const std::string* const name = FindObject(command.parameters, CodePoint::kRdbnam);
  if (name == nullptr || *name != sent_database_) return Malformed("ACCRDB: another database");
  HELIOS_TRY(CheckEncodings(command));
  HELIOS_TRY(OpenSession(server_.engine(), client_));
  server_.metrics().connections.Add(1);
  server_.metrics().connections_total.Add();
  ticket_.Release();
  reader_.set_bytes_max(kCommandBytesMax);
  stage_ = Stage::kLoggedIn;
  return Status::Ok();
}

void DrdaConnection::AccessDatabase(const Command& command) {
  using enum CodePoint;
  const std::string machine = ReadText(command, kTypdefnam);
  if (machine == "QTDSQLX86") {
    form_.order = ByteOrder::kLittle;
  } else if (machine != "QTDSQLASC" && machine != "QTDSQLJVM" && refusal_.ok()) {
    refusal_ = Error(ErrorCode::kFeatureNotSupported)
                   .Message("this TYPDEFNAM is not supported: numbers must be those of IEEE 754");
  }
  const std::string type_name =
      EncodeName(kTypdefnam, form_.order == ByteOrder::kLittle ? "QTDSQLX86" : "QTDSQLASC");
  const std::string encodings = EncodeNumber(kCcsidsbc, kUtf8, 2) +
                                EncodeNumber(kCcsiddbc, kUtf16, 2) +
                                EncodeNumber(kCcsidmbc, kUtf8, 2);
  const Status status = BeginSession(command);
  if (status.ok()) {
    return Reply(kAccrdbrm, Severity::kInfo,
                 EncodeName(kPrdid, kProductId) + type_name + EncodeObject(kTypdefovr, encodings));
  }
  is_over_ = true;
  Reply(kRdbaflrm, Severity::kError, DatabaseParameter());
  replies_.AddObject(kTypdefnam, std::string_view(type_name).substr(4));
  replies_.AddObject(kTypdefovr, encodings);
  SendSqlca(SqlcaOf(status));
}

}  // namespace helios::protocol::drda
