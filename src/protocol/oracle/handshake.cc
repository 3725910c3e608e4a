#include "protocol/oracle/handshake.h"

#include <fmt/format.h>

#include <charconv>
#include <utility>

#include "common/base/ascii.h"

namespace helios::protocol::oracle {
namespace {

// Indexes into the capabilities of compile time, and of run time.
constexpr size_t kFieldVersion = 7, kWideTypes = 27, kCalls3 = 37;
constexpr size_t kTimeZone = 1;
// The layouts of release 12.2, which are the smallest that all current drivers write.
constexpr uint8_t kOurFieldVersion = 8;

std::string CompileCapabilities() {
  std::string bytes(45, '\0');
  bytes[0] = 6;       // Version of SQL.
  bytes[4] = '\xea';  // O5LOGON without padding, PBKDF2, long names and long passwords.
  bytes[kFieldVersion] = kOurFieldVersion;
  bytes[15] = 1;     // Each call ends with a status,
  bytes[16] = 1;     // and with a sequence number.
  bytes[23] = 0x4f;  // LOBs: sizes of 64 bits, and their first data within a row.
  bytes[kWideTypes] = 1;
  bytes[kCalls3] = 0x20;  // Chunks of more than 255 bytes.
  return bytes;
}

std::string RunCapabilities() {
  std::string bytes(7, '\0');
  bytes[0] = 2;
  bytes[kTimeZone] = 1;
  bytes[6] = 4;  // Texts of 32 KB.
  return bytes;
}

uint8_t CapabilityAt(std::string_view capabilities, size_t index) {
  return index < capabilities.size() ? static_cast<uint8_t>(capabilities[index]) : 0;
}

// UTC, as an interval of days and seconds.
void AppendDatabaseZone(std::string* out) {
  AppendBigEndian(0x80000000, 4, out);
  out->append(3, 60);
  AppendBigEndian(0x80000000, 4, out);
}

// One service of the network layer: its version, and the parts that say "none".
void AppendService(uint16_t service, uint16_t part_count, std::string* out) {
  constexpr uint16_t kVersionPart = 5;
  AppendBigEndian(service, 2, out);
  AppendBigEndian(1 + part_count, 2, out);
  AppendBigEndian(0, 4, out);
  AppendBigEndian(4U << 16 | kVersionPart, 4, out);
  AppendBigEndian(kReleaseNumber, 4, out);
}

void AppendPart(uint16_t type, uint64_t value, size_t byte_count, std::string* out) {
  AppendBigEndian(byte_count << 16 | type, 4, out);
  AppendBigEndian(value, byte_count, out);
}

}  // namespace

void AnswerNetworkServices(Reader& reader, std::string* out) {
  constexpr uint32_t kMagic = 0xdeadbeef;
  constexpr uint16_t kAuthentication = 1, kEncryption = 2, kChecksums = 3, kSupervisor = 4;
  constexpr uint16_t kArrayPart = 1, kBytePart = 2, kStatusPart = 6;
  constexpr size_t kLengthEnd = 6, kHeadBytes = 13;
  if (BigEndianOf(reader.Raw(3)) != (kMagic & 0xffffff)) reader.Fail(Malformed("it is unknown"));
  const size_t length = reader.BigEndian16();
  if (length < kHeadBytes) reader.Fail(Malformed("it is too short"));
  reader.Raw(length - kLengthEnd);

  std::string services;
  AppendService(kSupervisor, 2, &services);
  AppendPart(kStatusPart, 0x1f, 2, &services);
  AppendBigEndian(14U << 16 | kArrayPart, 4, &services);
  AppendBigEndian(kMagic, 4, &services);
  AppendBigEndian(3, 2, &services);  // Of numbers with 16 bits,
  AppendBigEndian(2, 4, &services);  // these two.
  AppendBigEndian(uint32_t{kSupervisor} << 16 | kAuthentication, 4, &services);
  AppendService(kAuthentication, 1, &services);
  AppendPart(kStatusPart, 0xfbff, 2, &services);
  for (const uint16_t service : {kEncryption, kChecksums}) {
    AppendService(service, 1, &services);
    AppendPart(kBytePart, 0, 1, &services);
  }
  AppendBigEndian(kMagic, 4, out);
  AppendBigEndian(kHeadBytes + services.size(), 2, out);
  AppendBigEndian(kReleaseNumber, 4, out);
  AppendBigEndian(4, 2, out);
  AppendByte(0, out);
  *out += services;
}

void AnswerProtocol(Reader& reader, std::string* out) {
  constexpr uint8_t kProtocolVersion = 6, kMultibyte = 1;
  // The versions that the client knows, and its name. Each ends with a zero.
  for (int list = 0; list < 2; ++list) {
    while (reader.Byte() != 0) continue;
  }
  AppendType(MessageType::kProtocol, out);
  *out += {kProtocolVersion, '\0'};
  *out += "HeliosDB";
  *out += {'\0', static_cast<char>(kUtf8Charset & 0xff), kUtf8Charset >> 8, kMultibyte, '\0', '\0'};
  // A description of the machine, of which drivers read only the national character set.
  AppendBigEndian(11, 2, out);
  out->append(7, '\0');
  AppendBigEndian(kUtf8Charset, 2, out);
  AppendBigEndian(kUtf16Charset, 2, out);
  AppendBytes(CompileCapabilities(), out);
  AppendBytes(RunCapabilities(), out);
}

ClientForm AnswerDataTypes(Reader& reader, std::string* out) {
  constexpr uint8_t kCountsTexts = 2, kSendsZoneVersion = 2;
  constexpr uint16_t kFirstType = 1, kSignedByte = 27, kRawForm = 10;
  const uint16_t swapped = reader.BigEndian16();
  if (static_cast<uint16_t>(swapped << 8 | swapped >> 8) != kUtf8Charset) {
    reader.Fail(Unsupported("a character set other than AL32UTF8"));
  }
  reader.Raw(2);
  ClientForm form{.counts_texts = (reader.Byte() & kCountsTexts) != 0, .has_raw_scale = false};
  const std::string compiled = reader.Bytes();
  const std::string running = reader.Bytes();
  if (CapabilityAt(compiled, kFieldVersion) < kOurFieldVersion ||
      CapabilityAt(compiled, kWideTypes) == 0) {
    reader.Fail(Unsupported("a driver from before release 12.2"));
  }
  AppendType(MessageType::kDataTypes, out);
  if ((CapabilityAt(running, kTimeZone) & 1) != 0) {
    reader.Raw(11);
    AppendDatabaseZone(out);
    if ((CapabilityAt(compiled, kCalls3) & kSendsZoneVersion) != 0) *out += reader.Raw(4);
  }
  uint16_t type = reader.BigEndian16();
  // Some clients first repeat the national character set.
  if (type != kFirstType) type = reader.BigEndian16();
  for (; type != 0; type = reader.BigEndian16()) {
    AppendBigEndian(type, 2, out);
    // Pairs of a type and its representation, in the order of the client's liking.
    bool is_first = true;
    while (const uint16_t sent_as = reader.BigEndian16()) {
      const uint16_t representation = reader.BigEndian16();
      if (std::exchange(is_first, false)) {
        if (type == kSignedByte) form.has_raw_scale = representation == kRawForm;
        AppendBigEndian(uint32_t{sent_as} << 16 | representation, 4, out);
      }
    }
    AppendBigEndian(0, 2, out);
  }
  AppendBigEndian(0, 2, out);
  return form;
}

std::string_view LoginCall::Find(std::string_view key) const {
  const auto found = pairs.find(key);
  return found == pairs.end() ? std::string_view() : found->second;
}

std::string LoginCall::FindHex(std::string_view key) const {
  const std::string_view digits = Find(key);
  std::string bytes;
  for (size_t at = 0; at + 1 < digits.size(); at += 2) {
    uint8_t byte = 0;
    const char* const end = digits.data() + at + 2;
    if (std::from_chars(digits.data() + at, end, byte, 16).ptr != end) return "";
    AppendByte(byte, &bytes);
  }
  return bytes;
}

LoginCall DecodeLoginCall(Reader& reader, ClientForm form) {
  constexpr uint32_t kUserBytesMax = 1024, kPairCountMax = 1024;
  LoginCall call;
  reader.Pointer();
  const size_t user_bytes = reader.NumberUpTo(kUserBytesMax);
  call.mode = reader.Number();
  reader.Pointer();
  const size_t pair_count = reader.NumberUpTo(kPairCountMax);
  reader.Skip("pp");
  call.user = reader.Characters(user_bytes, form);
  for (size_t i = 0; i < pair_count && reader.ok(); ++i) {
    std::string key = reader.Text();
    if (key.ends_with('\0')) key.pop_back();
    call.pairs[key] = reader.Text();
    reader.Number();
  }
  return call;
}

void AppendLoginPairs(std::span<const LoginPair> pairs, std::string* out) {
  AppendType(MessageType::kParameters, out);
  AppendNumber(pairs.size(), out);
  for (const LoginPair& pair : pairs) {
    AppendText(pair.key, out);
    AppendText(pair.value, out);
    AppendNumber(pair.flags, out);
  }
}

std::string FindTimeZone(std::string_view statement) {
  const size_t open = statement.find('\'', AsciiUpper(statement).find("TIME_ZONE"));
  if (open == std::string_view::npos) return "";
  std::string_view zone = statement.substr(open + 1);
  zone = zone.substr(0, zone.find('\''));
  if (zone.empty() || zone.find_first_not_of("+-0123456789:") != std::string_view::npos) {
    return std::string(zone);
  }
  // POSIX counts hours to the west.
  const bool is_west = zone.starts_with('-');
  if (is_west || zone.starts_with('+')) zone.remove_prefix(1);
  if (zone.find_first_not_of("0:") == std::string_view::npos) return "UTC";
  return fmt::format("<{1}{0}>{2}{0}", zone, is_west ? '-' : '+', is_west ? '+' : '-');
}

}  // namespace helios::protocol::oracle
