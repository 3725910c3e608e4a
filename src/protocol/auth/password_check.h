#pragma once

#include <string_view>

#include "protocol/auth/scram.h"

namespace helios::protocol {

// Whether a password that came in clear is the one that the verifier was made from. For protocols
// whose clients know no SCRAM. Takes as long for a wrong one.
bool MatchesPassword(const ScramServer::Verifier& verifier, std::string_view password);

}  // namespace helios::protocol
