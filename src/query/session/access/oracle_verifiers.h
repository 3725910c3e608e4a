#pragma once

#include <optional>
#include <string_view>

#include "common/sys/o5logon.h"

namespace helios::compute {

// What an Engine with a catalog also is: Oracle's login needs a verifier of its own (ADR 78).
//
// Thread safety: all calls, from any thread.
class OracleVerifiers {
 public:
  virtual ~OracleVerifiers() = default;
  // Absent as for Engine::FindScramVerifier, and if the password was not set in clear.
  virtual std::optional<sys::O5logonVerifier> FindOracleVerifier(std::string_view user) = 0;
};

}  // namespace helios::compute
