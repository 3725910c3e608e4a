#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "common/base/status.h"
#include "common/sys/metrics.h"
#include "protocol/auth/authenticator.h"
#include "protocol/http/router.h"
#include "query/session/session.h"

namespace helios::protocol::gateway {

// The options of a session for the client of this request: its addresses and its encryption.
compute::SessionOptions SessionOptionsOf(const http::Request& request);

// Who a client has proved to be.
struct Identity {
  std::string user;
  std::string token;          // The access token that was the proof; empty: it was something else.
  LoginMethods proofs;        // The rules may want another one for each database.
  bool has_key_pair = false;  // That was the stored proof.
  Oid role = kInvalidOid;     // Whom `user` named then. All that a user keeps here belongs to it.
};

// Checks what clients of HTTP show. A server that trusts takes what it does not know as the
// superuser's. The errors are 28P01, which tells nothing of the reason, those of
// Authenticator::Prove, and those of `check_ready`.
//
// Thread safety: all calls, from any thread. Lifetime: the engine outlives it.
class Logins {
 public:
  struct Options {
    bool trusts = false;
    const LoginRules* rules = nullptr;  // Outlive it. Null: none.
    // OK, or why nobody can log in now. Null: always OK.
    std::function<Status()> check_ready = nullptr;
  };
  // Only the last try of a login is counted and audited when it fails.
  enum class Try : bool { kLast, kAhead };

  Logins(compute::Engine& engine, Options options);

  // A token of that user may stand for the password.
  Result<Identity> ByPassword(const http::Request& request, std::string_view user,
                              std::string_view password, Try which = Try::kLast) const;
  // An access token, or one of the OpenID Connect provider.
  Result<Identity> ByToken(const http::Request& request, std::string_view token,
                           Try which = Try::kLast) const;
  // `is_signed`: the API has found the signature of a key in RoleSetting.
  Result<Identity> ByKeyPair(const http::Request& request, std::string_view user, bool is_signed,
                             Try which) const;
  // What becomes of a proof that the API has found wrong: the superuser, or 28P01.
  Result<Identity> Unproved(const http::Request& request, std::string_view user, Try which) const;

  // Before each session is opened or lent: 28000 unless the identity has the proof that the rules
  // want for this database. Fills in the user, and how it has proved itself.
  Status Admit(const Identity& identity, compute::SessionOptions* options) const;
  // Whether the proof still holds: a token may be revoked or expired, and the role dropped,
  // renamed or kept from logging in.
  Status Recheck(const Identity& identity) const;
  // The identity with its proofs, for another role. 28000 unless that may log in.
  Result<Identity> ForUser(Identity identity, std::string user) const;

  // For proofs that an API checks itself: what ALTER ROLE ... SET has given this user. Empty: the
  // setting or the role is not there, or the role may not log in.
  std::string RoleSetting(std::string_view user, std::string_view name) const;

 private:
  struct Attempt {
    Attempt(const http::Request& request, std::string_view user, Try which_in);
    compute::SessionOptions client;
    Try which;
    Identity identity;
    Status problem;  // Of a proof that has failed.
  };
  void TryMethod(LoginMethod method, std::string_view secret, Attempt* attempt) const;
  // Adds the proofs that need no secret, and decides.
  Result<Identity> Conclude(Attempt attempt) const;
  Result<Identity> Refuse(const Attempt& attempt) const;
  void NoteRefusal(const Attempt& attempt, const Status& reason) const;

  compute::Engine& engine_;
  const Options options_;
  const Authenticator authenticator_;
  sys::Counter& failures_;
};

}  // namespace helios::protocol::gateway
