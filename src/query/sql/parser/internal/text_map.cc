#include "query/sql/parser/internal/text_map.h"

#include <algorithm>

namespace helios::sql {

TextMap::TextMap(std::string_view text) : text_(text) {
  if (IsPlainAscii(text)) return;
  marks_.reserve(text.size() / kStride + 1);
  uint32_t characters = 0;
  for (size_t i = 0; i < text.size(); ++i) {
    if (i % kStride == 0) marks_.push_back(characters);
    if (!IsUtf8Continuation(text[i])) ++characters;
  }
}

int TextMap::CharOffset(int64_t byte_offset) const {
  if (byte_offset < 0) return -1;
  const size_t end = std::min(static_cast<size_t>(byte_offset), text_.size());
  if (marks_.empty()) return static_cast<int>(end);
  const size_t mark = std::min(end / kStride, marks_.size() - 1);
  uint32_t characters = marks_[mark];
  for (size_t i = mark * kStride; i < end; ++i) {
    if (!IsUtf8Continuation(text_[i])) ++characters;
  }
  return static_cast<int>(characters);
}

size_t TextMap::ByteOffset(int64_t char_offset) const {
  if (char_offset <= 0) return 0;
  if (marks_.empty()) return std::min(static_cast<size_t>(char_offset), text_.size());
  const auto after =
      std::upper_bound(marks_.begin(), marks_.end(), static_cast<uint32_t>(char_offset));
  const size_t mark = static_cast<size_t>(after - marks_.begin()) - 1;
  int64_t characters = marks_[mark];
  for (size_t i = mark * kStride; i < text_.size(); ++i) {
    if (IsUtf8Continuation(text_[i])) continue;
    if (characters == char_offset) return i;
    ++characters;
  }
  return text_.size();
}

}  // namespace helios::sql
