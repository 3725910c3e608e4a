#include "common/types/utf16.h"

#include <utility>

#include "common/base/codec.h"
#include "common/base/utf8.h"
#include "common/types/text.h"
#include "common/types/utf8.h"

namespace helios {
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

}  // namespace

Result<std::string> DecodeUtf16(std::string_view bytes) {
  if (bytes.size() % 2 != 0) {
    return Error(ErrorCode::kProtocolViolation)
        .Message("a text in UTF-16 has an odd number of bytes");
  }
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

void SwapUtf16(std::string* bytes) {
  for (size_t i = 0; i + 1 < bytes->size(); i += 2) std::swap((*bytes)[i], (*bytes)[i + 1]);
}

}  // namespace helios
