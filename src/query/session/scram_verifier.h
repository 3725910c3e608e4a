#pragma once

#include <cstdint>
#include <string>

namespace helios::compute {

// What is kept of a role's password, for SCRAM-SHA-256 (RFC 5802, RFC 7677).
struct ScramVerifier {
  uint32_t iterations = 4096;
  std::string salt;        // Raw bytes.
  std::string stored_key;  // 32 raw bytes.
  std::string server_key;  // 32 raw bytes.
  // For MySQL's older clients: the SHA-1 of the password's SHA-1. Empty: it is not kept.
  std::string native_key;
};

}  // namespace helios::compute
