#include "common/sys/address_range.h"

#include <arpa/inet.h>

#include <charconv>
#include <string>

namespace helios::sys {
namespace {

constexpr uint32_t kAddressBits = 128;
constexpr uint32_t kMappedPrefixBits = 96;  // In front of an IPv4 address.

}  // namespace

std::optional<AddressRange::Bytes> AddressRange::ParseHost(std::string_view host) {
  const std::string text = (host.contains(':') ? "" : "::ffff:") + std::string(host);
  Bytes bytes{};
  if (!host.contains(':') && !host.contains('.')) return std::nullopt;
  if (inet_pton(AF_INET6, text.c_str(), bytes.data()) != 1) return std::nullopt;
  return bytes;
}

std::optional<AddressRange> AddressRange::Parse(std::string_view text) {
  const size_t slash = text.find('/');
  const std::optional<Bytes> first = ParseHost(text.substr(0, slash));
  if (!first.has_value()) return std::nullopt;
  AddressRange range;
  range.first_ = *first;
  range.prefix_bits_ = kAddressBits;
  if (slash == std::string_view::npos) return range;
  uint8_t bits = 0;
  const char* const end = text.data() + text.size();
  const auto [rest, error] = std::from_chars(text.data() + slash + 1, end, bits);
  range.prefix_bits_ = bits + (text.contains(':') ? 0 : kMappedPrefixBits);
  if (error != std::errc() || rest != end || range.prefix_bits_ > kAddressBits) return std::nullopt;
  return range;
}

bool AddressRange::Covers(const Bytes& address) const {
  for (uint32_t bit = 0; bit < prefix_bits_; ++bit) {
    if (((address[bit / 8] ^ first_[bit / 8]) & (0x80 >> bit % 8)) != 0) return false;
  }
  return true;
}

bool AddressRange::Contains(std::string_view host) const {
  // Without the interface of a link-local address.
  const std::optional<Bytes> address = ParseHost(host.substr(0, host.find('%')));
  return address.has_value() && Covers(*address);
}

bool AddressRange::IsLoopback() const {
  for (const std::string_view text : {"127.0.0.0/8", "::1"}) {
    const AddressRange loopback = Parse(text).value_or(AddressRange());
    if (prefix_bits_ >= loopback.prefix_bits_ && loopback.Covers(first_)) return true;
  }
  return false;
}

}  // namespace helios::sys
