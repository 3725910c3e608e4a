#include "protocol/oracle/packets.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/base/ascii.h"
#include "common/types/text.h"
#include "protocol/oracle/wire.h"

namespace helios::protocol::oracle {
namespace {

constexpr size_t kHeaderBytes = 8, kDataFlagBytes = 2;
constexpr size_t kPacketBytesMin = 512, kPacketBytesMax = 65535;
constexpr size_t kDescriptorBytesMax = 8192;
constexpr uint16_t kGoodbyeFlag = 0x40;
// Later versions bring checks of urgent data, and marks at the end of each answer.
constexpr uint16_t kNetVersion = 317;

void AppendHeader(PacketType type, size_t body_bytes, std::string* out) {
  const bool is_first = type == PacketType::kAccept || type == PacketType::kRefuse;
  AppendBigEndian((kHeaderBytes + body_bytes) << (is_first ? 16 : 0), 4, out);
  AppendByte(static_cast<uint8_t>(type), out);
  out->append(3, '\0');
}

}  // namespace

void PacketReader::Feed(std::string_view bytes) {
  bytes_.erase(0, std::exchange(at_, 0));
  bytes_ += bytes;
}

Result<std::optional<Packet>> PacketReader::Take() {
  const std::string_view rest = std::string_view(bytes_).substr(at_);
  if (rest.size() < kHeaderBytes) return std::optional<Packet>();
  const size_t length = BigEndianOf(rest.substr(0, is_accepted_ ? 4 : 2));
  Packet packet{.type = static_cast<PacketType>(rest[4])};
  const bool is_data = packet.type == PacketType::kData;
  if (!is_data && packet.type != (is_accepted_ ? PacketType::kMarker : PacketType::kConnect)) {
    return Malformed("a packet is of the wrong type");
  }
  if (length < kHeaderBytes + kDataFlagBytes || length > kPacketBytesMax) {
    return Malformed("a packet has a wrong length");
  }
  if (rest.size() < length) return std::optional<Packet>();
  at_ += length;
  packet.body = rest.substr(kHeaderBytes, length - kHeaderBytes);
  if (is_data) {
    packet.says_goodbye = (BigEndianOf(packet.body.substr(0, kDataFlagBytes)) & kGoodbyeFlag) != 0;
    packet.body.remove_prefix(kDataFlagBytes);
  }
  return std::optional(packet);
}

Result<Connect> DecodeConnect(std::string_view body) {
  constexpr size_t kFieldBytes = 20;
  if (body.size() < kFieldBytes) return Malformed("CONNECT is too short");
  const auto field = [body](size_t at) { return BigEndianOf(body.substr(at, 2)); };
  const size_t begin = field(18);
  if (begin < kHeaderBytes + kFieldBytes || begin > kHeaderBytes + body.size() ||
      field(16) > kDescriptorBytesMax) {
    return Malformed("CONNECT has no room for its descriptor");
  }
  return Connect{.version = static_cast<uint16_t>(field(0)),
                 .packet_bytes = std::max<size_t>(field(6), kPacketBytesMin),
                 .descriptor_bytes = field(16),
                 .descriptor = std::string(body.substr(begin - kHeaderBytes, field(16)))};
}

std::string FindInDescriptor(std::string_view descriptor, std::string_view name) {
  for (size_t open = descriptor.find('('); open != std::string_view::npos;
       open = descriptor.find('(')) {
    descriptor.remove_prefix(open + 1);
    const std::string_view pair = descriptor.substr(0, descriptor.find_first_of("()"));
    const size_t sign = pair.find('=');
    if (sign != std::string_view::npos &&
        EqualsIgnoringCase(TrimSpaces(pair.substr(0, sign)), name)) {
      return std::string(TrimSpaces(pair.substr(sign + 1)));
    }
  }
  return "";
}

void AppendAccept(const Connect& connect, std::string* out) {
  constexpr size_t kBodyBytes = 37;
  constexpr uint8_t kServicesOff = 0x04, kNoServices = 0x08;
  AppendHeader(PacketType::kAccept, kBodyBytes, out);
  // Without options, so that breaks come as markers. The 1 shows the order of bytes.
  for (const size_t field :
       {size_t{std::min(connect.version, kNetVersion)}, size_t{0}, connect.packet_bytes,
        connect.packet_bytes, size_t{1}, size_t{0}, kHeaderBytes + kBodyBytes}) {
    AppendBigEndian(field, 2, out);
  }
  AppendByte(kServicesOff, out);
  AppendByte(kNoServices, out);
  out->append(8, '\0');
  AppendBigEndian(connect.packet_bytes, 4, out);
  AppendBigEndian(connect.packet_bytes, 4, out);
  out->append(5, '\0');  // No compression, and no further flags.
}

void AppendRefuse(int32_t error_number, std::string* out) {
  constexpr uint16_t kReason = 0x2200;
  const std::string text =
      fmt::format("(DESCRIPTION=(TMP=)(VSNNUM=0)(ERR={0})(ERROR_STACK=(ERROR=(CODE={0})(EMFI=4))))",
                  error_number);
  AppendHeader(PacketType::kRefuse, 4 + text.size(), out);
  AppendBigEndian(kReason, 2, out);
  AppendBigEndian(text.size(), 2, out);
  *out += text;
}

void AppendData(std::string_view data, size_t packet_bytes, std::string* out) {
  const size_t room = packet_bytes - kHeaderBytes - kDataFlagBytes;
  for (size_t at = 0; at < data.size(); at += room) {
    const std::string_view part = data.substr(at, room);
    AppendHeader(PacketType::kData, kDataFlagBytes + part.size(), out);
    out->append(kDataFlagBytes, '\0');
    *out += part;
  }
}

void AppendMarkers(std::string* out) {
  for (const char kind : {'\1', '\2'}) {
    AppendHeader(PacketType::kMarker, 3, out);
    *out += {'\1', '\0', kind};
  }
}

}  // namespace helios::protocol::oracle
