#pragma once

#include <cstdint>

namespace helios::hidb {

// The versions of the messages in envelope.proto that this release speaks. No release has spoken
// version 1.
inline constexpr uint32_t kProtocolVersionMin = 2;
inline constexpr uint32_t kProtocolVersionMax = 3;

}  // namespace helios::hidb
