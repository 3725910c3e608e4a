// Three bytes choose the one protocol that is possible, and a few more confirm it:
//
//   xx xx d0 xx xx xx xx xx 10 41   DRDA: a DSS that holds EXCSAT
//   00 00 xx xx, then 00 or 04 d2   PostgreSQL: a length, then a version or a request
//   0x xx 00 00 01                  Oracle: a short length, no checksum, CONNECT
//   12 or 10, then 00 or 01         TDS: PRELOGIN or LOGIN7
//   16 03                           TLS: the names of ALPN in the ClientHello decide
//   capital letters and a blank     HTTP/1, and the preface of HTTP/2
//
// DRDA comes first, because its length may look like any of the others. Their third byte is never
// d0: it is a letter, a version of TLS, zero, or the high byte of a small length.
#include "protocol/any/classify.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

namespace helios::protocol::any {
namespace {

constexpr size_t kRecordHeadBytes = 5;
constexpr size_t kHandshakeHeadBytes = 4;
constexpr size_t kAlpnExtension = 16;
constexpr std::string_view kHandshakeRecord = "\x16\x03";

Verdict Needs(size_t byte_count) {
  if (byte_count > kFirstBytesMax) return {Protocol::kUnknown};
  return {Protocol::kUndecided, byte_count};
}

Verdict If(bool is_it, Protocol protocol) { return {is_it ? protocol : Protocol::kUnknown}; }

size_t NumberOf(std::string_view big_endian) {
  size_t number = 0;
  for (const char byte : big_endian) number = number << 8 | static_cast<uint8_t>(byte);
  return number;
}

// Takes a vector of TLS off the front: a length of so many bytes, then what it counts.
std::optional<std::string_view> TakeVector(std::string_view* bytes, size_t length_bytes) {
  if (bytes->size() < length_bytes) return std::nullopt;
  const size_t length = NumberOf(bytes->substr(0, length_bytes));
  if (bytes->size() - length_bytes < length) return std::nullopt;
  const std::string_view content = bytes->substr(length_bytes, length);
  bytes->remove_prefix(length_bytes + length);
  return content;
}

// The client's first choice among the names that are known.
Protocol ProtocolOfAlpn(std::string_view extension) {
  constexpr std::pair<std::string_view, Protocol> kNames[] = {{"postgresql", Protocol::kPostgreSql},
                                                              {"http/1.1", Protocol::kHttp},
                                                              {"h2", Protocol::kHttp},
                                                              {"tds/8.0", Protocol::kTds}};
  std::optional<std::string_view> names = TakeVector(&extension, 2);
  if (!names.has_value()) return Protocol::kUnknown;
  while (!names->empty()) {
    const std::optional<std::string_view> name = TakeVector(&*names, 1);
    if (!name.has_value()) return Protocol::kUnknown;
    for (const auto& [known, protocol] : kNames) {
      if (*name == known) return protocol;
    }
  }
  return Protocol::kNamelessTls;
}

// RFC 8446, section 4.1.2.
Protocol ProtocolOfHello(std::string_view hello) {
  constexpr size_t kVersionAndRandomBytes = 34;
  hello.remove_prefix(std::min(hello.size(), kVersionAndRandomBytes));
  // The session, the ciphers and the compressions.
  for (const size_t length_bytes : {1, 2, 1}) {
    if (!TakeVector(&hello, length_bytes).has_value()) return Protocol::kUnknown;
  }
  if (hello.empty()) return Protocol::kNamelessTls;
  std::optional<std::string_view> extensions = TakeVector(&hello, 2);
  if (!extensions.has_value()) return Protocol::kUnknown;
  while (extensions->size() >= 2) {
    const size_t type = NumberOf(extensions->substr(0, 2));
    extensions->remove_prefix(2);
    const std::optional<std::string_view> extension = TakeVector(&*extensions, 2);
    if (!extension.has_value()) return Protocol::kUnknown;
    if (type == kAlpnExtension) return ProtocolOfAlpn(*extension);
  }
  return Protocol::kNamelessTls;
}

// A ClientHello may be spread over several records.
Verdict ClassifyTls(std::string_view bytes) {
  std::string handshake;
  for (size_t at = 0;;) {
    if (bytes.size() < at + kRecordHeadBytes) return Needs(at + kRecordHeadBytes);
    const size_t length = NumberOf(bytes.substr(at + 3, 2));
    if (!bytes.substr(at).starts_with(kHandshakeRecord) || length == 0) return {};
    at += kRecordHeadBytes;
    if (bytes.size() < at + length) return Needs(at + length);
    handshake += bytes.substr(at, length);
    at += length;
    if (handshake.front() != 1) return {};
    if (handshake.size() < kHandshakeHeadBytes) continue;
    std::string_view message = std::string_view(handshake).substr(1);
    if (const auto hello = TakeVector(&message, 3)) return {ProtocolOfHello(*hello)};
  }
}

Verdict ClassifyHttp(std::string_view bytes) {
  constexpr size_t kMethodBytesMin = 3, kMethodBytesMax = 7;
  for (size_t i = 0; i <= kMethodBytesMax; ++i) {
    if (i == bytes.size()) return Needs(i + 1);
    if (bytes[i] < 'A' || bytes[i] > 'Z') {
      return If(bytes[i] == ' ' && i >= kMethodBytesMin, Protocol::kHttp);
    }
  }
  return {};
}

}  // namespace

Verdict Classify(std::string_view first_bytes) {
  const std::string_view bytes = first_bytes.substr(0, kFirstBytesMax);
  if (bytes.size() < 3) return Needs(3);
  if (bytes[2] == '\xd0') {
    if (bytes.size() < 10) return Needs(10);
    return If(bytes.substr(8, 2) == "\x10\x41", Protocol::kDrda);
  }
  if (bytes[0] == 0 && bytes[1] == 0) {
    // A client that asks for TLS sends these eight, and waits.
    if (bytes.size() < 8) return Needs(8);
    return If(bytes[4] == 0 || bytes.substr(4, 2) == "\x04\xd2", Protocol::kPostgreSql);
  }
  if (static_cast<uint8_t>(bytes[0]) < 0x10 && bytes[2] == 0) {
    if (bytes.size() < 8) return Needs(8);
    return If(bytes[3] == 0 && bytes[4] == 1, Protocol::kOracle);
  }
  if (bytes[0] == '\x12' || bytes[0] == '\x10') {
    if (bytes.size() < 8) return Needs(8);
    return If((bytes[1] == 0 || bytes[1] == 1) && NumberOf(bytes.substr(2, 2)) > 8, Protocol::kTds);
  }
  return bytes.starts_with(kHandshakeRecord) ? ClassifyTls(bytes) : ClassifyHttp(bytes);
}

}  // namespace helios::protocol::any
