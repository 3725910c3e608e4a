#include "protocol/gateway/logins.h"

#include "protocol/common/password_check.h"
#include "sys/metrics.h"

namespace helios::protocol::gateway {

Result<Identity> Logins::Unproved() const {
  if (options_.check_ready != nullptr) HELIOS_TRY(options_.check_ready());
  if (options_.trusts) return Identity{.user = "helios"};
  static sys::Counter& failures = sys::Metrics().AddCounter(
      "heliosdb_http_authentication_failures_total", "Passwords and tokens refused, over HTTP");
  failures.Add();
  return Error(ErrorCode::kInvalidPassword)
      .Message("authentication failed: the password or token is wrong, revoked or expired")
      .Hint("SELECT helios_create_token('name') makes a token.");
}

Result<Identity> Logins::ByPassword(std::string_view user, std::string_view password) const {
  if (engine_.FindTokenOwner(password) == user) {
    return Identity{.user = std::string(user), .token = std::string(password)};
  }
  // An unknown user takes as long as a known one.
  const std::optional<compute::ScramVerifier> found = engine_.FindScramVerifier(user);
  const compute::ScramVerifier stored = found.value_or(compute::ScramVerifier{.salt = "none"});
  const bool matches = MatchesPassword({.iterations = stored.iterations,
                                        .salt = stored.salt,
                                        .stored_key = stored.stored_key,
                                        .server_key = stored.server_key},
                                       password);
  if (matches && found.has_value()) return Identity{.user = std::string(user)};
  return Unproved();
}

Result<Identity> Logins::ByToken(std::string_view token) const {
  std::optional<std::string> owner = engine_.FindTokenOwner(token);
  if (!owner.has_value()) return Unproved();
  return Identity{.user = std::move(*owner), .token = std::string(token)};
}

Status Logins::Recheck(const Identity& identity) const {
  if (identity.token.empty() || engine_.FindTokenOwner(identity.token).has_value()) {
    return Status::Ok();
  }
  if (options_.check_ready != nullptr) HELIOS_TRY(options_.check_ready());
  return Error(ErrorCode::kInvalidPassword)
      .Message("the access token of this session is revoked or has expired")
      .Hint("Connect again with a new token.");
}

std::string Logins::RoleSetting(std::string_view user, std::string_view name) const {
  return engine_.FindRoleSetting(user, name);
}

}  // namespace helios::protocol::gateway
