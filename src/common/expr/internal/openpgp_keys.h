#pragma once

#include "common/expr/internal/openpgp_packets.h"

namespace helios::expr::openpgp {

// The body of the packet that carries a message's key to the owner of a public key (RFC 4880, 5.1).
Result<std::string> WrapSessionKey(const Key& session, std::string_view public_key);
Result<Key> UnwrapSessionKey(std::string_view body, std::string_view secret_key,
                             std::string_view password);

}  // namespace helios::expr::openpgp
