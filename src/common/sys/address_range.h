#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

namespace helios::sys {

// The IP addresses with a common prefix. An IPv4 address and its IPv6 form (::ffff:10.0.0.1) are
// the same one.
class AddressRange {
 public:
  // "10.0.0.0/8", "fd00::/8", or one address. None: it is something else, such as a host's name.
  static std::optional<AddressRange> Parse(std::string_view text);

  // `host` is in numbers; anything else is in no range.
  bool Contains(std::string_view host) const;
  // Whether all of it is this machine's loopback.
  bool IsLoopback() const;

 private:
  using Bytes = std::array<uint8_t, 16>;
  static std::optional<Bytes> ParseHost(std::string_view host);
  bool Covers(const Bytes& address) const;

  Bytes first_{};
  uint32_t prefix_bits_ = 0;
};

}  // namespace helios::sys
