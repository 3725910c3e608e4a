#include "protocol/tds/fields.h"

#include "base/utf8.h"
#include "types/text.h"
#include "types/utf8.h"

namespace helios::protocol::tds {
namespace {

constexpr uint32_t kHighSurrogate = 0xd800, kLowSurrogate = 0xdc00, kSurrogateMask = 0xfc00;
constexpr uint32_t kFirstOfPairs = 0x10000;
constexpr uint32_t kReplacementCharacter = 0xfffd;

char* StoreUnit(uint32_t unit, char* to) {
  to[0] = static_cast<char>(unit);
  to[1] = static_cast<char>(unit >> 8);
  return to + 2;
}

// Requires: `text` begins with a byte beyond ASCII.
uint32_t TakeCharacter(std::string_view* text) {
  const auto first = static_cast<unsigned char>(text->front());
  const size_t byte_count = Utf8CharBytes(first);
  if (first < 0xc2 || first > 0xf4 || byte_count > text->size()) {
    text->remove_prefix(1);
    return kReplacementCharacter;
  }
  uint32_t code = first & (0x7fU >> byte_count);
  for (size_t i = 1; i < byte_count; ++i) {
    if (!IsUtf8Continuation((*text)[i])) {
      text->remove_prefix(i);
      return kReplacementCharacter;
    }
    code = code << 6 | (static_cast<unsigned char>((*text)[i]) & 0x3fU);
  }
  text->remove_prefix(byte_count);
  return code;
}

// Returns the count of units.
size_t AppendCut(std::string_view text, size_t unit_count_max, std::string* out) {
  const size_t begin = out->size();
  // A unit never takes more than three bytes.
  AppendUtf16(text.substr(0, 3 * unit_count_max + 4), out);
  size_t unit_count = (out->size() - begin) / 2;
  if (unit_count <= unit_count_max) return unit_count;
  unit_count = unit_count_max;
  const auto first_cut = LoadLittleEndian<uint16_t>(out->data() + begin + 2 * unit_count);
  if ((first_cut & kSurrogateMask) == kLowSurrogate) --unit_count;
  out->resize(begin + 2 * unit_count);
  return unit_count;
}

}  // namespace

Status Malformed(std::string_view what) {
  return Error(ErrorCode::kProtocolViolation).Message("malformed TDS message: {}", what);
}

Result<std::string> DecodeUtf16(std::string_view bytes) {
  if (bytes.size() % 2 != 0) return Malformed("a text has an odd number of bytes");
  std::string text;
  text.reserve(bytes.size() / 2);
  for (size_t i = 0; i < bytes.size(); i += 2) {
    uint32_t code = LoadLittleEndian<uint16_t>(bytes.data() + i);
    if ((code & kSurrogateMask) == kHighSurrogate && i + 2 < bytes.size()) {
      const uint32_t low = LoadLittleEndian<uint16_t>(bytes.data() + i + 2);
      if ((low & kSurrogateMask) == kLowSurrogate) {
        code = kFirstOfPairs + ((code - kHighSurrogate) << 10) + (low - kLowSurrogate);
        i += 2;
      }
    }
    if (code == 0 || (code >= kHighSurrogate && code < kLowSurrogate + 0x400)) {
      return Error(ErrorCode::kCharacterNotInRepertoire)
          .Message("a text cannot hold the UTF-16 unit 0x{:04x}", code);
    }
    utf8::Append(code, &text);
  }
  return text;
}

void AppendUtf16(std::string_view text, std::string* out) {
  const size_t begin = out->size();
  out->resize(begin + 2 * text.size());
  char* to = out->data() + begin;
  while (!text.empty()) {
    if (const auto first = static_cast<unsigned char>(text.front()); first < 0x80) {
      to = StoreUnit(first, to);
      text.remove_prefix(1);
    } else if (const uint32_t code = TakeCharacter(&text); code < kFirstOfPairs) {
      to = StoreUnit(code, to);
    } else {
      to = StoreUnit(kHighSurrogate + ((code - kFirstOfPairs) >> 10), to);
      to = StoreUnit(kLowSurrogate + (code & 0x3ff), to);
    }
  }
  out->resize(static_cast<size_t>(to - out->data()));
}

size_t Utf16Length(std::string_view text) {
  size_t unit_count = 0;
  for (const char c : text) {
    if (!IsUtf8Continuation(c)) unit_count += static_cast<unsigned char>(c) >= 0xf0 ? 2 : 1;
  }
  return unit_count;
}

void AppendShortText(std::string_view text, std::string* out) {
  const size_t begin = out->size();
  out->push_back('\0');
  const size_t unit_count = AppendCut(text, UINT8_MAX, out);
  (*out)[begin] = static_cast<char>(unit_count);
}

void AppendLongText(std::string_view text, size_t unit_count_max, std::string* out) {
  const size_t begin = out->size();
  out->append(2, '\0');
  const size_t unit_count = AppendCut(text, unit_count_max, out);
  StoreUnit(static_cast<uint32_t>(unit_count), out->data() + begin);
}

void AppendLowBytes(uint64_t value, size_t byte_count, std::string* out) {
  char bytes[sizeof(value)];
  for (char& byte : bytes) {
    byte = static_cast<char>(value);
    value >>= 8;
  }
  out->append(bytes, byte_count);
}

uint64_t LoadLowBytes(std::string_view bytes) {
  uint64_t value = 0;
  for (size_t i = bytes.size(); i > 0; --i) {
    value = value << 8 | static_cast<unsigned char>(bytes[i - 1]);
  }
  return value;
}

Result<bool> FieldReader::Await(size_t byte_count) {
  if (supply_ == nullptr || byte_count > kRequestBytesMax) return false;
  supplied_.erase(0, supplied_.size() - rest_.size());
  Result<bool> has_more = true;
  while (supplied_.size() < byte_count && has_more.ok() && *has_more) {
    has_more = supply_(&supplied_);
  }
  rest_ = supplied_;
  HELIOS_TRY(has_more.status());
  return rest_.size() >= byte_count;
}

Result<bool> FieldReader::IsAtEnd() {
  if (!rest_.empty()) return false;
  HELIOS_TRY(const bool has_more, Await(1));
  return !has_more;
}

Result<std::string_view> FieldReader::Bytes(size_t byte_count) {
  if (rest_.size() < byte_count) {
    HELIOS_TRY(const bool has_come, Await(byte_count));
    if (!has_come) return Malformed("a field goes beyond its end");
  }
  const std::string_view bytes = rest_.substr(0, byte_count);
  rest_.remove_prefix(byte_count);
  return bytes;
}

Result<std::string> FieldReader::Text(size_t unit_count) {
  HELIOS_TRY(const std::string_view bytes, Bytes(2 * unit_count));
  return DecodeUtf16(bytes);
}

Result<std::string> FieldReader::ShortText() {
  HELIOS_TRY(const auto unit_count, Int<uint8_t>());
  return Text(unit_count);
}

}  // namespace helios::protocol::tds
