#pragma once

#include <cstdint>

namespace helios::hidb {

// The versions of the messages in envelope.proto that this release speaks. No release has spoken
// version 1.
inline constexpr uint32_t kProtocolVersionMin = 2;
inline constexpr uint32_t kProtocolVersionMax = 4;
// A request names no later version unless it needs one: the next leader may be of an older release.
inline constexpr uint32_t kProtocolVersionUsual = 3;

// The newest version that this server offers. Tests of upgrades make it pose as an earlier release:
// HELIOSDB_TEST_STORAGE_PROTOCOL=2.
uint32_t OfferedVersionMax();

}  // namespace helios::hidb
