#include "protocol/mysql/payload.h"

#include "common/base/error_reasons.h"

namespace helios::protocol::mysql {
namespace {

// What stands before integers of 2, 3 and 8 bytes. 0xfb is a NULL in rows, and 0xff no length.
constexpr uint8_t kTwoBytes = 0xfc;
constexpr uint8_t kThreeBytes = 0xfd;
constexpr uint8_t kEightBytes = 0xfe;
constexpr uint8_t kNull = 0xfb;

}  // namespace

size_t LengthEncodedBytes(uint64_t value) {
  if (value < kNull) return 1;
  if (value < uint64_t{1} << 16) return 3;
  return value < uint64_t{1} << 24 ? 4 : 9;
}

void AppendLengthEncoded(uint64_t value, std::string* out) {
  switch (LengthEncodedBytes(value)) {
    case 1:
      out->push_back(static_cast<char>(value));
      return;
    case 3:
      out->push_back(static_cast<char>(kTwoBytes));
      AppendLittleEndian(out, static_cast<uint16_t>(value));
      return;
    case 4:
      out->push_back(static_cast<char>(kThreeBytes));
      AppendLittleEndian(out, static_cast<uint16_t>(value));
      out->push_back(static_cast<char>(value >> 16));
      return;
    default:
      out->push_back(static_cast<char>(kEightBytes));
      AppendLittleEndian(out, value);
      return;
  }
}

void AppendText(std::string_view text, std::string* out) {
  AppendLengthEncoded(text.size(), out);
  out->append(text);
}

Status PayloadReader::Malformed() {
  return Error(ErrorCode::kProtocolViolation, ErrorReason::kMalformedPacket)
      .Message("malformed communication packet");
}

Result<uint64_t> PayloadReader::LengthEncoded() {
  if (rest_.empty()) return Malformed();
  const auto first = static_cast<uint8_t>(rest_.front());
  const size_t more = first < kNull          ? 0
                      : first == kTwoBytes   ? 2
                      : first == kThreeBytes ? 3
                      : first == kEightBytes ? 8
                                             : SIZE_MAX;
  if (more > rest_.size() - 1) return Malformed();
  uint64_t value = first;
  if (more != 0) {
    value = 0;
    for (size_t i = more; i > 0; --i) value = value << 8 | static_cast<uint8_t>(rest_[i]);
  }
  rest_.remove_prefix(1 + more);
  return value;
}

Result<std::string_view> PayloadReader::Bytes(uint64_t byte_count) {
  if (byte_count > rest_.size()) return Malformed();
  const std::string_view bytes = rest_.substr(0, byte_count);
  rest_.remove_prefix(byte_count);
  return bytes;
}

Result<std::string_view> PayloadReader::Text() {
  HELIOS_TRY(const uint64_t byte_count, LengthEncoded());
  return Bytes(byte_count);
}

Result<std::string_view> PayloadReader::TerminatedText() {
  const size_t end = rest_.find('\0');
  if (end == std::string_view::npos) return Malformed();
  const std::string_view text = rest_.substr(0, end);
  rest_.remove_prefix(end + 1);
  return text;
}

}  // namespace helios::protocol::mysql
