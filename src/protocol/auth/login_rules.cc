#include "protocol/auth/login_rules.h"

namespace helios::protocol {

void LoginRules::Configure(LoginOptions options) {
  const sys::MutexLock lock(mutex_);
  if (options.rules.empty()) {
    edition_ = nullptr;
    return;
  }
  Edition next{.rules = std::move(options.rules),
               .directory = std::make_shared<Directory>(std::move(options.ldap))};
  if (edition_ != nullptr && edition_->provider != nullptr &&
      edition_->provider->options() == options.oidc) {
    next.provider = edition_->provider;
  } else if (!options.oidc.issuer.empty()) {
    next.provider = std::make_shared<TokenProvider>(std::move(options.oidc), sys::SystemClock());
  }
  edition_ = std::make_shared<const Edition>(std::move(next));
}

std::shared_ptr<const LoginRules::Edition> LoginRules::Current() const {
  const sys::MutexLock lock(mutex_);
  return edition_;
}

}  // namespace helios::protocol
