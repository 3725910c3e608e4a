#include "protocol/oracle/wire.h"

#include <fmt/format.h>

#include <bit>

#include "common/types/utf16.h"
#include "dialect/oracle/errors/errors.h"

namespace helios::protocol::oracle {
namespace {

constexpr uint8_t kShortBytesMax = 252, kEscape = 0xfd, kChunked = 0xfe, kNullBytes = 0xff;
constexpr uint8_t kNegative = 0x80;
constexpr size_t kChunkBytesMax = 32767;

}  // namespace

Status Malformed(std::string_view what) {
  return Error(ErrorCode::kProtocolViolation).Message("ORA-03137: malformed message: {}", what);
}

Status Unsupported(std::string_view what) {
  return sql::dialect::oracle::Numbered(3115, fmt::format("{} is not supported", what));
}

void Reader::Fail(Status status) {
  if (ok()) status_ = std::move(status);
}

std::string_view Reader::Raw(size_t byte_count) {
  while (ok() && message_.size() - at_ < byte_count) {
    if (read_more_ != nullptr && read_more_()) continue;
    is_short_ = true;
    Fail(Malformed("it ends too soon"));
  }
  if (!ok()) return {};
  at_ += byte_count;
  return std::string_view(message_).substr(at_ - byte_count, byte_count);
}

uint8_t Reader::Byte() { return static_cast<uint8_t>(BigEndianOf(Raw(1))); }

uint16_t Reader::BigEndian16() { return static_cast<uint16_t>(BigEndianOf(Raw(2))); }

uint64_t Reader::Number() {
  const size_t byte_count = Byte() & ~size_t{kNegative};
  if (byte_count > sizeof(uint64_t)) Fail(Malformed("a number is too long"));
  return BigEndianOf(Raw(byte_count));
}

uint32_t Reader::NumberUpTo(uint32_t max) {
  const uint64_t number = Number();
  if (number <= max) return static_cast<uint32_t>(number);
  Fail(Malformed("a number is too large"));
  return 0;
}

void Reader::AppendBytes(std::string* out) {
  const uint8_t length = Byte();
  if (length == kChunked) {
    while (const uint64_t chunk_bytes = Number()) *out += Raw(chunk_bytes);
  } else if (length == kEscape) {
    Byte();  // Says which kind of NULL it is.
  } else if (length != kNullBytes) {
    *out += Raw(length);
  }
}

std::string Reader::Bytes() {
  std::string bytes;
  AppendBytes(&bytes);
  return bytes;
}

std::string Reader::Text() { return Number() == 0 ? "" : Bytes(); }

std::string Reader::Characters(size_t byte_count, ClientForm form) {
  if (byte_count == 0) return "";
  return form.counts_texts ? Bytes() : std::string(Raw(byte_count));
}

void Reader::Skip(std::string_view fields) {
  for (const char field : fields) {
    if (field == 'p') {
      Byte();
    } else {
      Number();
    }
  }
}

void Reader::Expect(MessageType type) {
  if (Byte() != static_cast<uint8_t>(type)) Fail(Malformed("a part is of the wrong type"));
}

Status Reader::Finish() {
  if (at_ < message_.size()) Fail(Malformed("there are bytes behind its end"));
  return status_;
}

void AppendBigEndian(uint64_t number, size_t byte_count, std::string* out) {
  while (byte_count-- > 0) AppendByte(number >> (8 * byte_count), out);
}

uint64_t BigEndianOf(std::string_view bytes) {
  uint64_t number = 0;
  for (const char byte : bytes) number = number << 8 | static_cast<uint8_t>(byte);
  return number;
}

void AppendNumber(uint64_t number, std::string* out) {
  const size_t byte_count = (std::bit_width(number) + 7) / 8;
  AppendByte(byte_count, out);
  AppendBigEndian(number, byte_count, out);
}

void AppendSigned(int64_t number, std::string* out) {
  const size_t begin = out->size();
  const auto bits = static_cast<uint64_t>(number);
  AppendNumber(number < 0 ? -bits : bits, out);
  if (number < 0) (*out)[begin] = static_cast<char>((*out)[begin] | kNegative);
}

void AppendBytes(std::string_view bytes, std::string* out) {
  if (bytes.size() <= kShortBytesMax) {
    AppendByte(bytes.size(), out);
    *out += bytes;
    return;
  }
  AppendByte(kChunked, out);
  for (size_t at = 0; at < bytes.size(); at += kChunkBytesMax) {
    const std::string_view chunk = bytes.substr(at, kChunkBytesMax);
    AppendNumber(chunk.size(), out);
    *out += chunk;
  }
  AppendNumber(0, out);
}

void AppendText(std::string_view text, std::string* out) {
  AppendNumber(text.size(), out);
  if (!text.empty()) AppendBytes(text, out);
}

std::string ToNational(std::string_view text) {
  std::string bytes;
  AppendUtf16(text, &bytes);
  SwapUtf16(&bytes);
  return bytes;
}

Result<std::string> FromNational(std::string bytes) {
  SwapUtf16(&bytes);
  return DecodeUtf16(bytes);
}

}  // namespace helios::protocol::oracle
