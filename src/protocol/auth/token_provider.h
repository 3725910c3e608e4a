#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "common/base/status.h"
#include "common/sys/clock.h"
#include "common/sys/mutex.h"
#include "protocol/auth/key_set.h"

namespace helios::protocol {

// Checks the tokens of an OpenID Connect provider. Its keys are fetched for the first token, when
// they have grown old, and for a token that none of them has signed.
//
// Thread safety: all calls, from any thread. Lifetime: the clock outlives it.
class TokenProvider {
 public:
  struct Options {
    std::string issuer;  // Empty: there is no provider.
    std::string audience;
    std::string role_claim = "sub";
    std::string audience_claim = "aud";
    bool trusts_email = false;  // Also without the claim email_verified.
    bool lowers_role = false;
    std::string proxy;             // Its URL. Empty: none.
    std::string authorities_file;  // Empty: the system's.
    int64_t timeout_us = 5 * sys::kMicrosPerSecond;
    int64_t refresh_us = 600 * sys::kMicrosPerSecond;  // Keys of this age are fetched again.
    bool operator==(const Options&) const = default;
  };
  TokenProvider(Options options, const sys::Clock& clock)
      : options_(std::move(options)), clock_(clock) {}

  const Options& options() const { return options_; }
  // The role that the token stands for. 28P01 with the reason, which has nothing of the token in
  // it. 08006: the provider's keys cannot be had.
  Result<std::string> FindOwner(const WebToken& token);

  // The same without the signature.
  static Result<std::string> CheckClaims(const Options& options, const WebToken& token,
                                         int64_t now_unix_us);
  // Whether keys may come from there: by https, or by http from loopback.
  static bool IsSafeUrl(std::string_view url);

 private:
  struct Fetched {
    std::shared_ptr<const KeySet> keys;  // Shared with those who check a token. Null: none.
    int64_t at_us = 0;
  };
  Fetched Cached();
  // Fetches the keys, unless that has just been tried. The result is that of the last try.
  Status Refresh() HELIOS_REQUIRES(fetch_mutex_);
  Result<KeySet> Fetch() const;

  const Options options_;
  const sys::Clock& clock_;
  sys::Mutex fetch_mutex_;  // Held during a fetch; taken before mutex_.
  int64_t next_try_us_ HELIOS_GUARDED_BY(fetch_mutex_) = 0;
  Status last_try_ HELIOS_GUARDED_BY(fetch_mutex_);
  sys::Mutex mutex_;
  Fetched fetched_ HELIOS_GUARDED_BY(mutex_);
};

}  // namespace helios::protocol
