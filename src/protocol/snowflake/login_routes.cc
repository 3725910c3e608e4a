#include "common/base/ascii.h"
#include "common/base/error_reasons.h"
#include "common/types/io.h"
#include "common/types/text.h"
#include "dialect/snowflake/parser/statements.h"
#include "dialect/snowflake/statements/context.h"
#include "dialect/snowflake/statements/seal.h"
#include "protocol/snowflake/internal/jwt.h"
#include "protocol/snowflake/internal/replies.h"
#include "protocol/snowflake/internal/routes.h"

namespace helios::protocol::snowflake {
namespace {

constexpr std::string_view kMasterContent = "master";
constexpr int64_t kMasterSeconds = 4 * 3600;
constexpr int64_t kLoginWaitUs = 50 * sys::kMicrosPerSecond;

// A token is its session's key, and sealed behind it the time when it expires.
std::string SessionToken(Services& services, const gateway::HeldSession& session, int64_t seconds) {
  const int64_t end_us = services.clock.MonotonicMicros() + seconds * sys::kMicrosPerSecond;
  return session.key() + "." + Seal(session.note<SessionState>()->secret(), std::to_string(end_us));
}

std::string MasterToken(const gateway::HeldSession& session) {
  return session.key() + "." + Seal(session.note<SessionState>()->secret(), kMasterContent);
}

http::Response Refusal(std::string_view code, std::string message) {
  return Failure({.code = std::string(code), .sqlstate = "08001", .message = std::move(message)});
}

Result<gateway::Identity> Prove(Services& services, const http::Request& request,
                                std::string_view data, const std::string& user,
                                gateway::Logins::Try which) {
  const gateway::Logins& logins = services.gateway.logins();
  const std::string way = AsciiUpper(TextMemberOf(data, "AUTHENTICATOR"));
  const std::string token = TextMemberOf(data, "TOKEN");
  if (way.empty() || way == "SNOWFLAKE" || way == "USERNAME_PASSWORD_MFA") {
    return logins.ByPassword(request, user, TextMemberOf(data, "PASSWORD"), which);
  }
  if (way == "PROGRAMMATIC_ACCESS_TOKEN" || way == "OAUTH") {
    HELIOS_TRY(gateway::Identity identity, logins.ByToken(request, token, which));
    return user.empty() || identity.user == user ? identity : logins.Unproved(request, user, which);
  }
  if (way != "SNOWFLAKE_JWT") {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("the authenticator {} is not supported", way)
        .Hint("Log in with a password, an access token or a key pair.");
  }
  // The second key is for a change of keys without a pause.
  bool is_signed = false;
  for (const char* setting : {"snowflake.rsa_public_key", "snowflake.rsa_public_key_2"}) {
    const std::string key = logins.RoleSetting(user, setting);
    const int64_t now = services.clock.UnixMicros() / sys::kMicrosPerSecond;
    is_signed = is_signed || (!key.empty() && VerifyJwt(token, user, key, now));
  }
  return logins.ByKeyPair(request, user, is_signed, which);
}

// Snowflake's login names match in any case, and HeliosDB's roles are mostly in lower case.
Result<gateway::Identity> Authenticate(Services& services, const http::Request& request,
                                       std::string_view data) {
  using Try = gateway::Logins::Try;
  const std::string given = TextMemberOf(data, "LOGIN_NAME");
  const std::string lower = AsciiLower(given);
  Result<gateway::Identity> identity =
      Prove(services, request, data, lower, given == lower ? Try::kLast : Try::kAhead);
  if (given == lower || (identity.ok() && identity->user == lower)) return identity;
  return Prove(services, request, data, given, Try::kLast);
}

http::Response LoginRefusal(std::string_view data, const Status& error) {
  if (!error.Is(ErrorCode::kInvalidPassword)) return Refusal(kBadRequest, WholeMessage(error));
  if (EqualsIgnoringCase(TextMemberOf(data, "AUTHENTICATOR"), "SNOWFLAKE_JWT")) {
    return Refusal(kBadJwt,
                   "JWT token is invalid. Its public key belongs into the role's setting "
                   "snowflake.rsa_public_key.");
  }
  return Refusal(kBadLogin, "Incorrect username or password was specified.");
}

// Empty: the client has not said.
std::string NameIn(const http::Request& request, std::string_view option) {
  const std::string given = request.Parameter(option).value_or("");
  return given.empty() || !ValidateUtf8(given).ok() ? "" : NameOfOption(given);
}

Result<gateway::SessionPtr> OpenSession(const std::shared_ptr<Services>& services,
                                        const http::Request& request, std::string_view data,
                                        const gateway::Identity& identity) {
  SessionParameters parameters;
  HELIOS_TRY(
      parameters.SetAll(MemberOf(data, "SESSION_PARAMETERS"), SessionParameters::Origin::kLogin));
  const std::string driver = TextMemberOf(data, "CLIENT_APP_ID");
  compute::SessionOptions options = gateway::SessionOptionsOf(request);
  options.dialect = &sql::Snowflake();
  options.policy = PolicyOf({});
  options.settings.emplace_back("application_name", "Snowflake " + driver);
  // JDBC reads Arrow only with options of the JVM, and Node not at all.
  const auto state = std::make_shared<SessionState>(
      services, identity.user, identity.role, driver.starts_with("Python"), std::move(parameters));
  options.database = NameIn(request, "databaseName");
  if (!options.database.empty()) {
    Result<gateway::SessionPtr> session = services->gateway.OpenSession(identity, options, state);
    // As in Snowflake, so that the client can go on to create it.
    if (!session.status().Is(ErrorCode::kInvalidCatalogName)) return session;
    state->work().has_database = false;
  }
  options.database = services->options.database;
  return services->gateway.OpenSession(identity, options, state);
}

Status EnterContext(const std::shared_ptr<Services>& services, const http::Request& request,
                    gateway::HeldSession& session) {
  SessionState* state = session.note<SessionState>();
  Settings settings = SettingsOf(state->parameters());
  const std::string role = NameIn(request, "roleName");
  const std::string schema = NameIn(request, "schemaName");
  const std::string warehouse = NameIn(request, "warehouse");
  if (!role.empty() && role != "public") settings.emplace_back("role", role);
  if (!warehouse.empty()) settings.emplace_back("snowflake.warehouse", SwapCase(warehouse));
  if (!state->work().has_database) {
    settings.emplace_back("search_path", "");
  } else if (!schema.empty()) {
    settings.emplace_back("search_path", QuoteIdentifier(schema));
  }
  const auto work = [services, state, settings](gateway::QueryRun& run) {
    const Scope scope{run, *state, *services, ""};
    HELIOS_TRY(ApplySettings(scope, settings));
    NoteContext(scope);
    return Status::Ok();
  };
  HELIOS_TRY(const gateway::QueryPtr query, session.Start(work, {}));
  const bool has_ended = query->Wait(kLoginWaitUs);
  services->gateway.queries().Forget(*query);
  if (has_ended) return query->status();
  return Error(ErrorCode::kTooManyConnections).Message("the server is too busy for a login");
}

std::string WelcomeOf(Services& services, const gateway::HeldSession& session) {
  const SessionState& state = *session.note<SessionState>();
  const SessionParameters parameters = state.parameters();
  const Context context = state.context();
  const int64_t seconds = parameters.Number("SESSION_TOKEN_VALIDITY");
  return JsonBuilder()
      .Text("token", SessionToken(services, session, seconds))
      .Number("validityInSeconds", seconds)
      .Text("masterToken", MasterToken(session))
      .Number("masterValidityInSeconds", kMasterSeconds)
      .Number("sessionId", state.id())
      .Text("displayUserName", SwapCase(state.user()))
      .Text("serverVersion", sql::dialect::snowflake::kServerVersion)
      .Bool("firstLogin", false)
      .Number("healthCheckInterval", 45)
      .Raw("parameters", parameters.ToJson())
      .Raw("sessionInfo", JsonBuilder()
                              .TextOrNull("databaseName", context.database)
                              .TextOrNull("schemaName", context.schema)
                              .TextOrNull("warehouseName", context.warehouse)
                              .TextOrNull("roleName", context.role)
                              .Finish())
      .Finish();
}

struct ShownToken {
  Result<gateway::SessionPtr> session;
  std::optional<std::string> content;  // None: it is no token of that session.
};

ShownToken TokenOf(Services& services, const http::Request& request) {
  // Snowflake Token="key.sealed"
  std::string_view text = request.Header("authorization");
  text.remove_prefix(text.find('"') + 1);
  text = text.substr(0, text.find('"'));
  const size_t dot = text.find('.');
  ShownToken shown{.session = services.gateway.FindSession(text.substr(0, dot))};
  const SessionState* state = shown.session.ok() ? (*shown.session)->note<SessionState>() : nullptr;
  if (state != nullptr) shown.content = Unseal(state->secret(), text.substr(dot + 1));
  return shown;
}

}  // namespace

std::variant<gateway::SessionPtr, http::Response> FindSession(Services& services,
                                                              const http::Request& request,
                                                              TokenUse token) {
  auto [session, content] = TokenOf(services, request);
  if (!content.has_value() || (*content == kMasterContent) != (token == TokenUse::kMaster)) {
    return Refusal(token == TokenUse::kMaster ? kMasterTokenHasExpired : kSessionIsGone,
                   "Session no longer exists. New login required to access the service." +
                       (session.ok() ? "" : "\n" + WholeMessage(session.status())));
  }
  if (token == TokenUse::kSession &&
      ParseInt64(*content).value() <= services.clock.MonotonicMicros()) {
    return Refusal(kTokenHasExpired, "Session token has expired.");
  }
  return std::move(session).value();
}

bool HasTokenOfSession(Services& services, const http::Request& request) {
  return TokenOf(services, request).content.has_value();
}

http::Response LogIn(const std::shared_ptr<Services>& services, const http::Request& request) {
  const Status checked = CheckJsonObject(request.body);
  if (!checked.ok()) return Refusal(kBadRequest, WholeMessage(checked));
  const std::string_view data = MemberOf(request.body, "data");
  const Result<gateway::Identity> identity = Authenticate(*services, request, data);
  if (!identity.ok()) return LoginRefusal(data, identity.status());
  const Result<gateway::SessionPtr> session = OpenSession(services, request, data, *identity);
  if (!session.ok()) return LoginRefusal(data, session.status());
  const Status entered = EnterContext(services, request, **session);
  if (entered.ok()) return Success(WelcomeOf(*services, **session));
  (*session)->Close(entered);
  if (!entered.Is(ErrorReason::kRoleNotUsable)) return LoginRefusal(data, entered);
  return Refusal(kBadRole, fmt::format("Role '{}' specified in the connect string does not exist "
                                       "or not authorized. Create and grant it, or name no role.",
                                       SwapCase(NameIn(request, "roleName"))));
}

http::Response RenewToken(const Call& call) {
  const int64_t seconds = call.state.parameters().Number("SESSION_TOKEN_VALIDITY");
  return Success(JsonBuilder()
                     .Text("sessionToken", SessionToken(*call.services, call.session, seconds))
                     .Number("validityInSecondsST", seconds)
                     .Text("masterToken", MasterToken(call.session))
                     .Number("validityInSecondsMT", kMasterSeconds)
                     .Number("sessionId", call.state.id())
                     .Finish());
}

http::Response LogOut(const Call& call) {
  if (call.request.Parameter("delete") != "true") return http::PlainAnswer(404);
  call.session.Close(Error(ErrorCode::kConnectionFailure).Message("the client has logged out"));
  // The gateway keeps an ended session for a while, to tell why it has ended.
  call.services->stages.DropOfSession({call.state.role(), call.state.id()});
  return Success();
}

}  // namespace helios::protocol::snowflake
