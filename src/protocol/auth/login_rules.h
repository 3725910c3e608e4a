// What the configuration says about logins (docs/security/authentication.md).
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "common/sys/address_range.h"
#include "common/sys/mutex.h"
#include "protocol/auth/directory.h"
#include "protocol/auth/token_provider.h"

namespace helios::protocol {

enum class LoginMethod : uint8_t {
  kReject,
  kTrust,
  kStored,  // What the role's record has: its password, its access tokens, its key pair.
  kCertificate,
  kLdap,
  kOidc,
};

class LoginMethods {
 public:
  LoginMethods() = default;
  explicit LoginMethods(LoginMethod method) : bits_(BitOf(method)) {}

  void Add(LoginMethod method) { bits_ |= BitOf(method); }
  bool Has(LoginMethod method) const { return (bits_ & BitOf(method)) != 0; }
  bool Meets(LoginMethods others) const { return (bits_ & others.bits_) != 0; }
  bool empty() const { return bits_ == 0; }

 private:
  static uint32_t BitOf(LoginMethod method) { return 1U << static_cast<uint32_t>(method); }
  uint32_t bits_ = 0;
};

// A list that is empty stands for all.
struct LoginRule {
  std::vector<std::string> roles;  // "+name": that role and its members.
  std::vector<std::string> databases;
  std::vector<sys::AddressRange> addresses;
  bool names_unix_sockets = false;  // Counts as an element of `addresses`.
  LoginMethod method = LoginMethod::kReject;
};

struct LoginOptions {
  std::vector<LoginRule> rules;  // The first one that fits decides.
  Directory::Options ldap;
  TokenProvider::Options oidc;
};

// The options of the moment, with the directory and the provider that they name.
//
// Thread safety: all calls, from any thread.
class LoginRules {
 public:
  // Logins under way keep the one that they began with.
  struct Edition {
    std::vector<LoginRule> rules;
    std::shared_ptr<Directory> directory;  // Never null.
    // Null: there is none. Editions share it while its options stay, and with it its keys.
    std::shared_ptr<TokenProvider> provider;
  };

  void Configure(LoginOptions options);
  // Null: there are no rules.
  std::shared_ptr<const Edition> Current() const;

 private:
  mutable sys::Mutex mutex_;
  std::shared_ptr<const Edition> edition_ HELIOS_GUARDED_BY(mutex_);
};

}  // namespace helios::protocol
