#include "protocol/auth/authenticator.h"

#include <algorithm>

#include "common/sys/log.h"
#include "protocol/auth/password_check.h"

namespace helios::protocol {
namespace {

using compute::SessionOptions;

constexpr std::string_view kFirstSuperuser = "helios";

bool IsOnThisMachine(const SessionOptions& client) {
  if (client.client_host.empty()) return true;
  const std::optional<sys::AddressRange> address = sys::AddressRange::Parse(client.client_host);
  return address.has_value() && address->IsLoopback();
}

bool HasAddress(const LoginRule& rule, const std::string& host) {
  if (rule.addresses.empty() && !rule.names_unix_sockets) return true;
  if (host.empty()) return rule.names_unix_sockets;
  return std::ranges::any_of(
      rule.addresses, [&host](const sys::AddressRange& range) { return range.Contains(host); });
}

Status RequirePrivacy(LoginMethod method, const SessionOptions& client) {
  if (!client.encryption.version.empty() || IsOnThisMachine(client)) return Status::Ok();
  return Error(ErrorCode::kInvalidAuthorization)
      .Message("{} authentication requires encryption", NameOf(method))
      .Hint("Connect with TLS: the password or token is sent as it is.");
}

Status WrongProof(std::string_view reason) {
  return Error(ErrorCode::kInvalidPassword).Message("{}", reason);
}

Status CheckCertificate(const SessionOptions& client) {
  const sys::ClientCertificate* const certificate = client.encryption.client.get();
  if (certificate == nullptr) return WrongProof("the client has shown no certificate");
  if (!certificate->problem.empty()) return WrongProof(certificate->problem);
  if (!client.user.empty() && certificate->common_name == client.user) return Status::Ok();
  return WrongProof(fmt::format("the certificate is that of \"{}\"", certificate->subject));
}

// Logs the reason of a failed check, and gives what the client may know of it.
Status ConcealReason(LoginMethod method, const SessionOptions& client, const Status& checked) {
  if (checked.ok()) return checked;
  sys::Log(sys::LogLevel::kWarning, "a proof is not accepted",
           {{"user", client.user},
            {"client", client.client_host.empty() ? "[local]" : client.client_host},
            {"method", NameOf(method)},
            {"reason", checked.info().message}});
  if (checked.Is(ErrorCode::kInvalidPassword)) {
    return Error(ErrorCode::kInvalidPassword)
        .Message("{} authentication failed for user \"{}\"", NameOf(method), client.user);
  }
  return Error(ErrorCode::kCannotConnectNow)
      .Message("{} authentication is not available now", NameOf(method))
      .Hint("The server's log has the reason.");
}

}  // namespace

std::string_view NameOf(LoginMethod method) {
  constexpr std::string_view kNames[] = {"reject",      "trust", "password",
                                         "certificate", "ldap",  "oidc"};
  return kNames[static_cast<size_t>(method)];
}

bool Authenticator::IsFor(const LoginRule& rule, const SessionOptions& client) const {
  if (!HasAddress(rule, client.client_host)) return false;
  if (rule.roles.empty()) {
    // Somebody must get in to help while the other service is away.
    const bool asks_others = rule.method == LoginMethod::kLdap || rule.method == LoginMethod::kOidc;
    return !(asks_others && client.user == kFirstSuperuser && IsOnThisMachine(client));
  }
  return std::ranges::any_of(rule.roles, [&](std::string_view role) {
    return role.starts_with('+') ? engine_.IsMemberOf(client.user, role.substr(1))
                                 : role == client.user;
  });
}

LoginMethod Authenticator::MethodFor(const SessionOptions& client) const {
  const std::shared_ptr<const LoginRules::Edition> edition = Current();
  if (edition == nullptr) return usual_;
  for (const LoginRule& rule : edition->rules) {
    const bool has_database =
        rule.databases.empty() || std::ranges::count(rule.databases, client.database) > 0;
    if (has_database && IsFor(rule, client)) return rule.method;
  }
  return usual_;
}

LoginMethods Authenticator::MethodsFor(const SessionOptions& client) const {
  LoginMethods methods;
  if (const std::shared_ptr<const LoginRules::Edition> edition = Current()) {
    for (const LoginRule& rule : edition->rules) {
      if (!IsFor(rule, client)) continue;
      methods.Add(rule.method);
      if (rule.databases.empty()) return methods;
    }
  }
  methods.Add(usual_);
  return methods;
}

Status Authenticator::Prove(LoginMethod method, const SessionOptions& client,
                            const std::function<Result<std::string>()>& read_secret) const {
  HELIOS_CHECK(method != LoginMethod::kStored);
  if (method == LoginMethod::kTrust) return Status::Ok();
  const std::shared_ptr<const LoginRules::Edition> edition = Current();
  if (method == LoginMethod::kReject || edition == nullptr) {
    return Error(ErrorCode::kInvalidAuthorization)
        .Message("a rule of the server rejects user \"{}\" for this address and database",
                 client.user);
  }
  if (method == LoginMethod::kCertificate) {
    return ConcealReason(method, client, CheckCertificate(client));
  }
  HELIOS_TRY(RequirePrivacy(method, client));
  HELIOS_TRY(const std::string secret, read_secret());
  if (method == LoginMethod::kLdap) {
    return ConcealReason(method, client, edition->directory->CheckPassword(client.user, secret));
  }
  HELIOS_TRY(const std::string owner, FindTokenOwner(client, secret));
  if (owner == client.user) return Status::Ok();
  return ConcealReason(method, client, WrongProof(fmt::format("the token is for \"{}\"", owner)));
}

Status Authenticator::CheckStoredPassword(std::string_view user, std::string_view password) const {
  const std::optional<compute::ScramVerifier> found = engine_.FindScramVerifier(user);
  const compute::ScramVerifier stored = found.value_or(compute::ScramVerifier{.salt = "none"});
  const bool matches = MatchesPassword(
      {stored.iterations, stored.salt, stored.stored_key, stored.server_key}, password);
  if (matches && found.has_value()) return Status::Ok();
  return Error(ErrorCode::kInvalidPassword)
      .Message("password authentication failed for user \"{}\"", user);
}

Result<std::string> Authenticator::FindTokenOwner(const SessionOptions& client,
                                                  std::string_view token) const {
  const std::shared_ptr<const LoginRules::Edition> edition = Current();
  if (edition == nullptr || edition->provider == nullptr) return WrongProof("the token is unknown");
  const Result<WebToken> parts = ParseWebToken(token);
  if (!parts.ok()) {
    return ConcealReason(LoginMethod::kOidc, client, WrongProof("it is no JSON Web Token"));
  }
  HELIOS_TRY(RequirePrivacy(LoginMethod::kOidc, client));
  Result<std::string> owner = edition->provider->FindOwner(*parts);
  if (!owner.ok()) return ConcealReason(LoginMethod::kOidc, client, owner.status());
  return owner;
}

void Authenticator::NoteRefusal(const SessionOptions& client, const Status& reason) const {
  if (!reason.Is(ErrorCode::kConnectionFailure)) engine_.NoteRefusedLogin(client, reason);
}

}  // namespace helios::protocol
