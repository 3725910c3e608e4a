#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace helios::catalog {

// What is kept of a secret that stands for its role (docs/adr/0054-doors-over-http.md).
struct AccessToken {
  std::string name;
  std::string hash;        // The secret's SHA-256, hexadecimal.
  int64_t created_us = 0;  // A timestamptz, as is the next.
  std::optional<int64_t> expires_us;
};

}  // namespace helios::catalog
