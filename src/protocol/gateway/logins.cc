#include "protocol/gateway/logins.h"

#include "common/sys/log.h"
#include "common/sys/metrics.h"

namespace helios::protocol::gateway {

namespace {

Status OtherProofIsWanted(const compute::SessionOptions& client, LoginMethod wanted) {
  Error error(ErrorCode::kInvalidAuthorization);
  if (wanted == LoginMethod::kReject) {
    return std::move(error).Message("a rule of the server rejects user \"{}\" for database \"{}\"",
                                    client.user, client.database);
  }
  return std::move(error).Message("user \"{}\" needs {} authentication for database \"{}\"",
                                  client.user, NameOf(wanted), client.database);
}

}  // namespace

compute::SessionOptions SessionOptionsOf(const http::Request& request) {
  return {.database = "helios",
          .client_host = request.client.host,
          .server_host = request.server.host,
          .client_port = request.client.port,
          .server_port = request.server.port,
          .encryption = request.encryption};
}

Logins::Logins(compute::Engine& engine, Options options)
    : engine_(engine),
      options_(std::move(options)),
      authenticator_(engine, options_.trusts, options_.rules),
      failures_(sys::Metrics().AddCounter("heliosdb_http_authentication_failures_total",
                                          "Passwords and tokens refused, over HTTP")) {}

Logins::Attempt::Attempt(const http::Request& request, std::string_view user, Try which_in)
    : client(SessionOptionsOf(request)), which(which_in) {
  client.user = identity.user = user;
  client.database.clear();
}

void Logins::TryMethod(LoginMethod method, std::string_view secret, Attempt* attempt) const {
  Status proved = authenticator_.Prove(
      method, attempt->client, [secret]() -> Result<std::string> { return std::string(secret); });
  if (proved.ok()) {
    attempt->identity.proofs.Add(method);
  } else if (attempt->problem.ok()) {
    attempt->problem = std::move(proved);
  }
}

Result<Identity> Logins::ByPassword(const http::Request& request, std::string_view user,
                                    std::string_view password, Try which) const {
  Attempt attempt(request, user, which);
  Identity& identity = attempt.identity;
  // Before the password is looked at, so that it proves nothing for a later role of this name.
  identity.role = engine_.FindLoginRole(user).value_or(kInvalidOid);
  const LoginMethods methods = authenticator_.MethodsFor(attempt.client);
  if (methods.Has(LoginMethod::kStored) || methods.Has(LoginMethod::kTrust)) {
    if (engine_.FindTokenOwner(password) == user) identity.token = password;
    if (!identity.token.empty() || authenticator_.CheckStoredPassword(user, password).ok()) {
      identity.proofs.Add(LoginMethod::kStored);
    }
  }
  // The directory is last, so that it does not get to see secrets that are meant for others.
  for (const LoginMethod method : {LoginMethod::kOidc, LoginMethod::kLdap}) {
    if (identity.proofs.empty() && methods.Has(method)) TryMethod(method, password, &attempt);
  }
  return Conclude(std::move(attempt));
}

Result<Identity> Logins::ByToken(const http::Request& request, std::string_view token,
                                 Try which) const {
  const std::optional<std::string> owner = engine_.FindTokenOwner(token);
  Attempt attempt(request, owner.value_or(""), which);
  if (owner.has_value()) {
    attempt.identity.token = token;
    attempt.identity.proofs.Add(LoginMethod::kStored);
    return Conclude(std::move(attempt));
  }
  const Result<std::string> named = authenticator_.FindTokenOwner(attempt.client, token);
  if (!named.ok()) {
    attempt.problem = named.status();
    return Refuse(attempt);
  }
  attempt.client.user = attempt.identity.user = *named;
  attempt.identity.proofs.Add(LoginMethod::kOidc);
  return Conclude(std::move(attempt));
}

Result<Identity> Logins::ByKeyPair(const http::Request& request, std::string_view user,
                                   bool is_signed, Try which) const {
  Attempt attempt(request, user, which);
  if (is_signed) attempt.identity.proofs.Add(LoginMethod::kStored);
  attempt.identity.has_key_pair = is_signed;
  return Conclude(std::move(attempt));
}

Result<Identity> Logins::Unproved(const http::Request& request, std::string_view user,
                                  Try which) const {
  return Refuse(Attempt(request, user, which));
}

Result<Identity> Logins::Conclude(Attempt attempt) const {
  const LoginMethods methods = authenticator_.MethodsFor(attempt.client);
  LoginMethods& proofs = attempt.identity.proofs;
  if (methods.Has(LoginMethod::kCertificate)) TryMethod(LoginMethod::kCertificate, "", &attempt);
  // Where the whole server trusts, a name alone counts for nothing: drivers make one up.
  if (methods.Has(LoginMethod::kTrust) && !(options_.trusts && proofs.empty())) {
    proofs.Add(LoginMethod::kTrust);
  }
  if (proofs.Meets(methods)) {
    if (attempt.identity.role != kInvalidOid) return std::move(attempt.identity);
    Result<Identity> identity = ForUser(attempt.identity, attempt.identity.user);
    if (!identity.ok()) NoteRefusal(attempt, identity.status());
    return identity;
  }
  if (!proofs.empty() && attempt.problem.ok()) {
    attempt.problem = Error(ErrorCode::kInvalidPassword).Message("the rules want another proof");
  }
  return Refuse(attempt);
}

Result<Identity> Logins::Refuse(const Attempt& attempt) const {
  if (options_.check_ready != nullptr) HELIOS_TRY(options_.check_ready());
  if (options_.trusts && authenticator_.MethodsFor(attempt.client).Has(LoginMethod::kTrust)) {
    compute::SessionOptions superuser = attempt.client;
    superuser.user = "helios";
    if (authenticator_.MethodsFor(superuser).Has(LoginMethod::kTrust)) {
      return ForUser({}, superuser.user);
    }
  }
  const Status wrong =
      Error(ErrorCode::kInvalidPassword)
          .Message("authentication failed: the password or token is wrong, revoked or expired")
          .Hint("SELECT helios_create_token('name') makes a token.");
  const Status& reason = attempt.problem.ok() ? wrong : attempt.problem;
  NoteRefusal(attempt, reason);
  return reason.Is(ErrorCode::kInvalidPassword) ? wrong : reason;
}

void Logins::NoteRefusal(const Attempt& attempt, const Status& reason) const {
  constexpr size_t kNameBytesMax = 128;
  if (attempt.which != Try::kLast) return;
  failures_.Add();
  authenticator_.NoteRefusal(attempt.client, reason);
  sys::Log(sys::LogLevel::kWarning, "authentication failed",
           {{"user", attempt.client.user.substr(0, kNameBytesMax)},
            {"client", attempt.client.client_host},
            {"protocol", "http"}});
}

Result<Identity> Logins::ForUser(Identity identity, std::string user) const {
  const std::optional<Oid> role = engine_.FindLoginRole(user);
  if (!role.has_value()) {
    if (options_.check_ready != nullptr) HELIOS_TRY(options_.check_ready());
    return Error(ErrorCode::kInvalidAuthorization)
        .Message("role \"{}\" does not exist, or is not permitted to log in", user);
  }
  identity.role = *role;
  identity.user = std::move(user);
  return identity;
}

Status Logins::Admit(const Identity& identity, compute::SessionOptions* options) const {
  options->user = identity.user;
  options->role = identity.role;
  const LoginMethod wanted = authenticator_.MethodFor(*options);
  std::string_view how = NameOf(wanted);
  if (wanted == LoginMethod::kStored && identity.has_key_pair) how = "key pair";
  if (wanted == LoginMethod::kStored && !identity.token.empty()) how = "token";
  // An API has said so itself if the proof is not the user's own.
  if (options->authentication.empty()) options->authentication = how;
  if (wanted == LoginMethod::kTrust || identity.proofs.Has(wanted)) return Status::Ok();
  Status refused = OtherProofIsWanted(*options, wanted);
  authenticator_.NoteRefusal(*options, refused);
  return refused;
}

Status Logins::Recheck(const Identity& identity) const {
  const bool token_holds =
      identity.token.empty() || engine_.FindTokenOwner(identity.token).has_value();
  if (token_holds && engine_.FindLoginRole(identity.user) == identity.role) return Status::Ok();
  if (options_.check_ready != nullptr) HELIOS_TRY(options_.check_ready());
  if (token_holds) {
    return Error(ErrorCode::kInvalidPassword)
        .Message("the role of this session is dropped, renamed or not permitted to log in");
  }
  return Error(ErrorCode::kInvalidPassword)
      .Message("the access token of this session is revoked or has expired")
      .Hint("Connect again with a new token.");
}

std::string Logins::RoleSetting(std::string_view user, std::string_view name) const {
  return engine_.FindRoleSetting(user, name);
}

}  // namespace helios::protocol::gateway
