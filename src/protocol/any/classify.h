// Tells the protocol of a client from the first bytes that it sends.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace helios::protocol::any {

enum class Protocol : uint8_t {
  kPostgreSql,
  kHttp,  // Both versions.
  kTds,
  kDrda,
  kOracle,
  kNamelessTls,  // TLS without a known name in ALPN: only what is inside can tell.
  kUnknown,
  kUndecided,
};

// Nothing is undecided with so many bytes.
inline constexpr size_t kFirstBytesMax = size_t{17} * 1024;

struct Verdict {
  Protocol protocol = Protocol::kUnknown;
  // Of kUndecided: more than were there. No client of a known protocol waits before it has sent
  // them.
  size_t bytes_needed = 0;

  bool operator==(const Verdict&) const = default;
};

// More bytes never change a verdict other than kUndecided.
Verdict Classify(std::string_view first_bytes);

}  // namespace helios::protocol::any
