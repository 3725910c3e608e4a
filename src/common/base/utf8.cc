#include "common/base/utf8.h"

#include <cstdint>
#include <cstring>

namespace helios {
namespace {

// Bytes of the sequence that begins at `at`, or 0 if it is not valid.
size_t SequenceBytes(std::string_view text, size_t at) {
  const auto byte = [&](size_t i) { return static_cast<uint8_t>(text[at + i]); };
  const uint8_t first = byte(0);
  const size_t left = text.size() - at;
  if (first == 0) return 0;
  if (first < 0x80) return 1;
  const auto continues = [&](size_t count) {
    if (left <= count) return false;
    for (size_t i = 1; i <= count; ++i) {
      if (!IsUtf8Continuation(text[at + i])) return false;
    }
    return true;
  };
  if (first < 0xc2) return 0;
  if (first < 0xe0) return continues(1) ? 2 : 0;
  if (first < 0xf0) {
    if (!continues(2)) return 0;
    if (first == 0xe0 && byte(1) < 0xa0) return 0;
    if (first == 0xed && byte(1) >= 0xa0) return 0;
    return 3;
  }
  if (first > 0xf4 || !continues(3)) return 0;
  if (first == 0xf0 && byte(1) < 0x90) return 0;
  if (first == 0xf4 && byte(1) >= 0x90) return 0;
  return 4;
}

}  // namespace

bool IsPlainAscii(std::string_view text) {
  uint64_t bits = 0;
  size_t i = 0;
  for (; i + 8 <= text.size(); i += 8) {
    uint64_t word;
    std::memcpy(&word, text.data() + i, 8);
    bits |= word;
  }
  for (; i < text.size(); ++i) bits |= static_cast<uint8_t>(text[i]);
  return (bits & 0x8080808080808080ull) == 0;
}

size_t FindInvalidUtf8(std::string_view text) {
  if (IsPlainAscii(text)) return text.find('\0');
  for (size_t i = 0; i < text.size();) {
    const size_t bytes = SequenceBytes(text, i);
    if (bytes == 0) return i;
    i += bytes;
  }
  return std::string_view::npos;
}

std::string MendUtf8(std::string_view text) {
  if (FindInvalidUtf8(text) == std::string_view::npos) return std::string(text);
  std::string mended;
  for (size_t at = 0; at < text.size();) {
    const size_t bytes = SequenceBytes(text, at);
    mended += bytes == 0 ? "\uFFFD" : text.substr(at, bytes);
    at += bytes == 0 ? 1 : bytes;
  }
  return mended;
}

}  // namespace helios
