#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "base/status.h"
#include "session/session.h"

namespace helios::protocol::gateway {

// Who a client has proved to be.
struct Identity {
  std::string user;
  std::string token;  // The access token that was the proof; empty: it was something else.
};

// Checks what clients of HTTP show. A server that trusts takes what it does not know as the
// superuser's. The errors are 28P01, which tells nothing of the reason, and those of `check_ready`.
//
// Thread safety: all calls, from any thread. Lifetime: the engine outlives it.
class Logins {
 public:
  struct Options {
    bool trusts = false;
    // OK, or why nobody can log in now. Null: always OK.
    std::function<Status()> check_ready = nullptr;
  };
  Logins(compute::Engine& engine, Options options)
      : engine_(engine), options_(std::move(options)) {}

  // An access token of that user may stand for the password.
  Result<Identity> ByPassword(std::string_view user, std::string_view password) const;
  Result<Identity> ByToken(std::string_view token) const;
  // Whether the proof still holds: a token may have been revoked, or have expired.
  Status Recheck(const Identity& identity) const;

  // For proofs that a door checks itself: what ALTER ROLE ... SET has given this user. Empty: the
  // setting or the role is not there, or the role may not log in.
  std::string RoleSetting(std::string_view user, std::string_view name) const;
  // What becomes of a proof that has failed: the superuser, or 28P01.
  Result<Identity> Unproved() const;

 private:
  compute::Engine& engine_;
  const Options options_;
};

}  // namespace helios::protocol::gateway
