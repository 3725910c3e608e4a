#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "common/base/status.h"
#include "protocol/auth/login_rules.h"
#include "query/session/session.h"

namespace helios::protocol {

// For SessionOptions::authentication.
std::string_view NameOf(LoginMethod method);

// Decides for all protocols how a client must prove who it is, and checks each proof that is no
// exchange of one protocol (ADR 65). A `client` needs its user, database, host and encryption.
//
// Errors are fit for the client: the reason of a refusal goes to the server's log alone.
//
// Thread safety: all calls, from any thread. Lifetime: engine and rules outlive it.
class Authenticator {
 public:
  // `trusts`: clients that no rule is for need no proof. `rules` null: there are never any.
  Authenticator(compute::Engine& engine, bool trusts, const LoginRules* rules)
      : engine_(engine),
        usual_(trusts ? LoginMethod::kTrust : LoginMethod::kStored),
        rules_(rules) {}

  LoginMethod MethodFor(const compute::SessionOptions& client) const;
  // For protocols whose clients name their database later: the methods of all databases.
  LoginMethods MethodsFor(const compute::SessionOptions& client) const;

  // `read_secret` asks the client for its password or token. It is only called where the method
  // needs that and nobody can listen; its errors pass. 28P01: the proof is wrong. 28000: the client
  // is rejected, or needs TLS. 57P03: the directory or provider is away.
  // Requires: the method is not kStored, for which there is CheckStoredPassword.
  Status Prove(LoginMethod method, const compute::SessionOptions& client,
               const std::function<Result<std::string>()>& read_secret) const;
  // For a password that has come in clear. 28P01: it is wrong. An unknown user gets the same
  // answer, after the same time.
  Status CheckStoredPassword(std::string_view user, std::string_view password) const;
  // The role that a token of the provider stands for. Errors as of Prove. The rules are not asked.
  Result<std::string> FindTokenOwner(const compute::SessionOptions& client,
                                     std::string_view token) const;

  // Tells the audit log of a login that ends before Engine::OpenSession, unless its client has
  // left.
  void NoteRefusal(const compute::SessionOptions& client, const Status& reason) const;

 private:
  std::shared_ptr<const LoginRules::Edition> Current() const {
    return rules_ == nullptr ? nullptr : rules_->Current();
  }
  // Whatever the database is.
  bool IsFor(const LoginRule& rule, const compute::SessionOptions& client) const;

  compute::Engine& engine_;
  const LoginMethod usual_;
  const LoginRules* const rules_;
};

}  // namespace helios::protocol
