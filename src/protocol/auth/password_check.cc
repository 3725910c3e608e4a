#include "protocol/auth/password_check.h"

#include "common/expr/saslprep.h"
#include "common/sys/crypto.h"

namespace helios::protocol {

bool MatchesPassword(const ScramServer::Verifier& verifier, std::string_view password) {
  const ScramServer::Verifier given =
      MakeScramVerifier(expr::PreparePassword(password), verifier.salt, verifier.iterations);
  return sys::ConstantTimeEqual(given.stored_key, verifier.stored_key);
}

}  // namespace helios::protocol
