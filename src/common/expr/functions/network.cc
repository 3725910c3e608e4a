// inet and cidr: their parts, containment, arithmetic.

#include <algorithm>
#include <limits>

#include "common/expr/kernel/families.h"
#include "common/types/macaddr.h"
#include "common/types/net.h"

namespace helios::expr {
namespace {

using Address = unsigned __int128;

Address ToNumber(const NetAddress& address) {
  Address number = 0;
  for (int i = 0; i < address.address_bits() / 8; ++i) number = number << 8 | address.bytes[i];
  return number;
}
NetAddress WithNumber(NetAddress address, Address number) {
  for (int i = address.address_bits() / 8 - 1; i >= 0; --i) {
    address.bytes[i] = static_cast<uint8_t>(number);
    number >>= 8;
  }
  return address;
}
// Ones where the host part is: all those after the first `prefix_bits`.
Address HostMask(const NetAddress& address, int prefix_bits) {
  const int host_bits = address.address_bits() - prefix_bits;
  return host_bits == 128 ? ~Address{0} : (Address{1} << host_bits) - 1;
}
NetAddress NetworkOf(NetAddress address, int prefix_bits) {
  address.prefix_bits = static_cast<uint8_t>(prefix_bits);
  return WithNumber(address, ToNumber(address) & ~HostMask(address, prefix_bits));
}
// A mask or an address without a network, which has all bits.
NetAddress Whole(NetAddress address, Address number) {
  address.prefix_bits = static_cast<uint8_t>(address.address_bits());
  return WithNumber(address, number);
}

NetAddress Network(const NetAddress& a) { return NetworkOf(a, a.prefix_bits); }
NetAddress Broadcast(const NetAddress& a) {
  return WithNumber(a, ToNumber(a) | HostMask(a, a.prefix_bits));
}
NetAddress Netmask(const NetAddress& a) { return Whole(a, ~HostMask(a, a.prefix_bits)); }
NetAddress Hostmask(const NetAddress& a) { return Whole(a, HostMask(a, a.prefix_bits)); }
NetAddress Complement(const NetAddress& a) { return WithNumber(a, ~ToNumber(a)); }

template <NetAddress (*kPart)(const NetAddress&)>
Result<std::string> Part(std::string_view encoded) {
  HELIOS_TRY(const NetAddress address, DecodeNetAddress(encoded));
  return EncodeNetAddress(kPart(address));
}

// --- as text ---

// text(inet): unlike the type's own output it always shows the prefix length.
Result<std::string> Show(std::string_view encoded) {
  HELIOS_TRY(const NetAddress address, DecodeNetAddress(encoded));
  std::string text;
  FormatNetAddress(address, /*is_cidr=*/true, &text);
  return text;
}
Result<std::string> AbbreviateInet(std::string_view encoded) {
  HELIOS_TRY(const NetAddress address, DecodeNetAddress(encoded));
  std::string text;
  FormatNetAddress(address, /*is_cidr=*/false, &text);
  return text;
}
Result<std::string> Host(std::string_view encoded) {
  HELIOS_TRY(const NetAddress address, DecodeNetAddress(encoded));
  std::string text;
  FormatNetAddress(Whole(address, ToNumber(address)), /*is_cidr=*/false, &text);
  return text;
}
// The 16-bit groups that the prefix reaches, two at least; the longest run of zeros is "::".
std::string AbbreviateV6(const NetAddress& address) {
  const auto group = [&address](int i) {
    return address.bytes[2 * i] << 8 | address.bytes[2 * i + 1];
  };
  const int group_count = std::max(2, (address.prefix_bits + 15) / 16);
  int zeros_begin = 0;
  int zero_count = 0;
  for (int begin = 0; begin < group_count; ++begin) {
    int end = begin;
    while (end < group_count && group(end) == 0) ++end;
    if (end - begin <= zero_count) continue;
    zeros_begin = begin;
    zero_count = end - begin;
  }
  std::string text;
  for (int i = 0; i < group_count; ++i) {
    if (zero_count > 0 && i == zeros_begin) {
      text += "::";
      i += zero_count - 1;
      continue;
    }
    if (!text.empty() && text.back() != ':') text += ':';
    text += fmt::format("{:x}", group(i));
  }
  return text;
}
// "10.1/16": the octets that the prefix reaches.
Result<std::string> AbbreviateCidr(std::string_view encoded) {
  HELIOS_TRY(const NetAddress address, DecodeNetAddress(encoded));
  const int bits = address.prefix_bits;
  std::string text;
  if (address.is_v6) {
    text = AbbreviateV6(address);
  } else {
    text = fmt::format("{}", address.bytes[0]);
    for (int octet = 1; octet * 8 < bits; ++octet) {
      text += fmt::format(".{}", address.bytes[octet]);
    }
  }
  return text + fmt::format("/{}", bits);
}

// --- prefix lengths ---

Result<int32_t> PrefixLength(std::string_view encoded) {
  HELIOS_TRY(const NetAddress address, DecodeNetAddress(encoded));
  return address.prefix_bits;
}
Result<int32_t> Family(std::string_view encoded) {
  HELIOS_TRY(const NetAddress address, DecodeNetAddress(encoded));
  return address.is_v6 ? 6 : 4;
}
// -1 is the whole address. A cidr loses the bits to the right of its mask.
template <bool kIsCidr>
Result<std::string> SetPrefixLength(std::string_view encoded, int32_t bits) {
  HELIOS_TRY(NetAddress address, DecodeNetAddress(encoded));
  const int32_t prefix_bits = bits == -1 ? address.address_bits() : bits;
  if (prefix_bits < 0 || prefix_bits > address.address_bits()) {
    return Error(ErrorCode::kInvalidParameterValue).Message("invalid mask length: {}", bits);
  }
  if (kIsCidr) return EncodeNetAddress(NetworkOf(address, prefix_bits));
  address.prefix_bits = static_cast<uint8_t>(prefix_bits);
  return EncodeNetAddress(address);
}

// --- two addresses ---

bool ShareBits(const NetAddress& a, const NetAddress& b, int prefix_bits) {
  return ((ToNumber(a) ^ ToNumber(b)) & ~HostMask(a, prefix_bits)) == 0;
}
Result<bool> IsSameFamily(std::string_view a, std::string_view b) {
  HELIOS_TRY(const NetAddress left, DecodeNetAddress(a));
  HELIOS_TRY(const NetAddress right, DecodeNetAddress(b));
  return left.is_v6 == right.is_v6;
}
Result<bool> Overlaps(std::string_view a, std::string_view b) {
  HELIOS_TRY(const NetAddress left, DecodeNetAddress(a));
  HELIOS_TRY(const NetAddress right, DecodeNetAddress(b));
  return left.is_v6 == right.is_v6 &&
         ShareBits(left, right, std::min(left.prefix_bits, right.prefix_bits));
}
template <bool kOrEqual>
Result<bool> IsWithin(std::string_view part, std::string_view network) {
  HELIOS_TRY(const NetAddress inner, DecodeNetAddress(part));
  HELIOS_TRY(const NetAddress outer, DecodeNetAddress(network));
  const int inner_bits_min = outer.prefix_bits + (kOrEqual ? 0 : 1);
  return inner.is_v6 == outer.is_v6 && inner.prefix_bits >= inner_bits_min &&
         ShareBits(inner, outer, outer.prefix_bits);
}
template <bool kOrEqual>
Result<bool> Contains(std::string_view network, std::string_view part) {
  return IsWithin<kOrEqual>(part, network);
}
// The smallest network that has both.
Result<std::string> Merge(std::string_view a, std::string_view b) {
  HELIOS_TRY(const NetAddress left, DecodeNetAddress(a));
  HELIOS_TRY(const NetAddress right, DecodeNetAddress(b));
  if (left.is_v6 != right.is_v6) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("cannot merge addresses from different families");
  }
  int bits = std::min(left.prefix_bits, right.prefix_bits);
  while (!ShareBits(left, right, bits)) --bits;
  return EncodeNetAddress(NetworkOf(left, bits));
}

Status DifferentSizes(std::string_view operation) {
  return Error(ErrorCode::kInvalidParameterValue)
      .Message("cannot {} inet values of different sizes", operation);
}
Status ResultOutOfRange() {
  return Error(ErrorCode::kNumericOutOfRange).Message("result is out of range");
}

template <bool kAnd>
Result<std::string> Combine(std::string_view a, std::string_view b) {
  HELIOS_TRY(NetAddress left, DecodeNetAddress(a));
  HELIOS_TRY(const NetAddress right, DecodeNetAddress(b));
  if (left.is_v6 != right.is_v6) return DifferentSizes(kAnd ? "AND" : "OR");
  left.prefix_bits = std::max(left.prefix_bits, right.prefix_bits);
  const Address x = ToNumber(left);
  const Address y = ToNumber(right);
  return EncodeNetAddress(WithNumber(left, kAnd ? x & y : x | y));
}

Result<std::string> Move(std::string_view encoded, uint64_t distance, bool is_up) {
  HELIOS_TRY(const NetAddress address, DecodeNetAddress(encoded));
  const Address from = ToNumber(address);
  const Address highest = HostMask(address, 0);
  if (distance > (is_up ? highest - from : from)) return ResultOutOfRange();
  return EncodeNetAddress(WithNumber(address, is_up ? from + distance : from - distance));
}
uint64_t Magnitude(int64_t value) {
  return value < 0 ? -static_cast<uint64_t>(value) : static_cast<uint64_t>(value);
}
Result<std::string> Add(std::string_view encoded, int64_t distance) {
  return Move(encoded, Magnitude(distance), distance >= 0);
}
Result<std::string> AddTo(int64_t distance, std::string_view encoded) {
  return Add(encoded, distance);
}
Result<std::string> Subtract(std::string_view encoded, int64_t distance) {
  return Move(encoded, Magnitude(distance), distance < 0);
}
Result<int64_t> Distance(std::string_view a, std::string_view b) {
  HELIOS_TRY(const NetAddress left, DecodeNetAddress(a));
  HELIOS_TRY(const NetAddress right, DecodeNetAddress(b));
  if (left.is_v6 != right.is_v6) return DifferentSizes("subtract");
  // Differences that a signed number of 128 bits does not hold are out of range the other way too.
  const auto difference = static_cast<__int128>(ToNumber(left) - ToNumber(right));
  const bool is_negative = ToNumber(left) < ToNumber(right);
  if ((difference < 0) != is_negative || difference < std::numeric_limits<int64_t>::min() ||
      difference > std::numeric_limits<int64_t>::max()) {
    return ResultOutOfRange();
  }
  return static_cast<int64_t>(difference);
}

// --- macaddr and macaddr8, by their bytes ---

std::string NotAddress(std::string_view address) {
  std::string result(address);
  for (char& byte : result) byte = static_cast<char>(~byte);
  return result;
}
template <typename Op>
std::string CombineAddresses(std::string_view left, std::string_view right) {
  std::string result(left);
  for (size_t i = 0; i < result.size(); ++i) {
    result[i] = static_cast<char>(Op()(left[i], right[i]));
  }
  return result;
}
// Keeps the manufacturer.
std::string TruncateAddress(std::string_view address) {
  return std::string(address.substr(0, 3)).append(address.size() - 3, '\0');
}
std::string SetSeventhBit(std::string_view address) {
  std::string result(address);
  result[0] = static_cast<char>(result[0] | 0x02);
  return result;
}

constexpr KernelEntry kKernels[] = {
    {"macaddr_not", Map<NotAddress>},
    {"macaddr_and", Map<CombineAddresses<std::bit_and<>>>},
    {"macaddr_or", Map<CombineAddresses<std::bit_or<>>>},
    {"macaddr_trunc", Map<TruncateAddress>},
    {"macaddrtomacaddr8", Map<WidenMacAddress>},
    {"macaddr8_not", Map<NotAddress>},
    {"macaddr8_and", Map<CombineAddresses<std::bit_and<>>>},
    {"macaddr8_or", Map<CombineAddresses<std::bit_or<>>>},
    {"macaddr8_trunc", Map<TruncateAddress>},
    {"macaddr8_set7bit", Map<SetSeventhBit>},
    {"macaddr8tomacaddr", Map<NarrowMacAddress>},
    {"network_show", Map<Show>},
    {"network_host", Map<Host>},
    {"inet_abbrev", Map<AbbreviateInet>},
    {"cidr_abbrev", Map<AbbreviateCidr>},
    {"network_network", Map<Part<Network>>},
    {"inet_to_cidr", Map<Part<Network>>},
    {"network_broadcast", Map<Part<Broadcast>>},
    {"network_netmask", Map<Part<Netmask>>},
    {"network_hostmask", Map<Part<Hostmask>>},
    {"inetnot", Map<Part<Complement>>},
    {"network_masklen", Map<PrefixLength>},
    {"network_family", Map<Family>},
    {"inet_set_masklen", Map<SetPrefixLength<false>>},
    {"cidr_set_masklen", Map<SetPrefixLength<true>>},
    {"inet_same_family", Map<IsSameFamily>},
    {"inet_merge", Map<Merge>},
    {"network_overlap", Map<Overlaps>},
    {"network_sub", Map<IsWithin<false>>},
    {"network_subeq", Map<IsWithin<true>>},
    {"network_sup", Map<Contains<false>>},
    {"network_supeq", Map<Contains<true>>},
    {"inetand", Map<Combine<true>>},
    {"inetor", Map<Combine<false>>},
    {"inetpl", Map<Add>},
    {"sql_2631", Map<AddTo>},
    {"inetmi_int8", Map<Subtract>},
    {"inetmi", Map<Distance>},
};

}  // namespace

std::span<const KernelEntry> NetworkKernels() { return kKernels; }

}  // namespace helios::expr
