#include "query/files/internal/csv_splitter.h"

#include <emmintrin.h>

#include <algorithm>
#include <bit>

namespace helios::files {
namespace {

constexpr size_t kBlockBytes = 64;

// One bit for each of 64 characters that equals `wanted`.
uint64_t Matches(const __m128i (&block)[4], char wanted) {
  const __m128i pattern = _mm_set1_epi8(wanted);
  uint64_t bits = 0;
  for (int i = 0; i < 4; ++i) {
    const auto mask = static_cast<uint32_t>(_mm_movemask_epi8(_mm_cmpeq_epi8(block[i], pattern)));
    bits |= static_cast<uint64_t>(mask) << (16 * i);
  }
  return bits;
}

void Append(size_t position, bool is_line_end, FieldEnds* out) {
  if (is_line_end) out->lines.push_back(static_cast<uint32_t>(out->ends.size()));
  out->ends.push_back(static_cast<uint32_t>(position));
}

bool IsBlank(std::string_view text) {
  return text.find_first_not_of(" \r") == std::string_view::npos;
}

}  // namespace

void CsvSplitter::Split(std::string_view text, FieldEnds* out) {
  for (; at_ < text.size(); at_ = std::min(at_ + kBlockBytes, text.size())) {
    SplitBlock(Look(text.data() + at_, text.size() - at_), text, out);
  }
}

CsvSplitter::Block CsvSplitter::Look(const char* text, size_t size) const {
  char rest[kBlockBytes] = {};
  uint64_t there = ~uint64_t{0};
  if (size < kBlockBytes) [[unlikely]] {
    std::copy_n(text, size, rest);
    text = rest;
    there = (uint64_t{1} << size) - 1;
  }
  __m128i block[4];
  for (int i = 0; i < 4; ++i) {
    block[i] = _mm_loadu_si128(reinterpret_cast<const __m128i*>(text) + i);
  }
  Block found;
  found.newlines = Matches(block, '\n') & there;
  found.separators = found.newlines | (Matches(block, dialect_.delimiter) & there);
  found.quotes = dialect_.quote == 0 ? 0 : Matches(block, dialect_.quote) & there;
  found.escapes = dialect_.escape == dialect_.quote ? 0 : Matches(block, dialect_.escape) & there;
  return found;
}

void CsvSplitter::EndValue(std::string_view text, size_t end, bool is_line_end, FieldEnds* out) {
  if (is_closed_ && out->misquoted == FieldEnds::kNone &&
      !IsBlank(text.substr(closed_at_ + 1, end - closed_at_ - 1))) {
    out->misquoted = end;
  }
  is_closed_ = false;
  value_begin_ = end + 1;
  Append(end, is_line_end, out);
}

void CsvSplitter::SplitBlock(const Block& block, std::string_view text, FieldEnds* out) {
  newline_count_ += static_cast<size_t>(std::popcount(block.newlines));
  uint64_t left = block.separators | block.quotes | (is_quoted_ ? block.escapes : 0);
  if (block.quotes == 0 && !is_quoted_ && !is_closed_) {
    for (; left != 0; left &= left - 1) {
      const int bit = std::countr_zero(left);
      value_begin_ = at_ + static_cast<size_t>(bit) + 1;
      Append(value_begin_ - 1, (block.newlines >> bit & 1) != 0, out);
    }
    return;
  }
  left |= block.escapes;
  const bool doubles_quotes = dialect_.escape == dialect_.quote;
  for (; left != 0; left &= left - 1) {
    const int bit = std::countr_zero(left);
    const uint64_t mask = uint64_t{1} << bit;
    const size_t position = at_ + static_cast<size_t>(bit);
    if (is_quoted_) {
      if (position == escaped_at_) continue;
      if ((block.escapes & mask) != 0) {
        escaped_at_ = position + 1;
      } else if ((block.quotes & mask) != 0) {
        is_quoted_ = false;
        is_closed_ = true;
        closed_at_ = position;
      }
    } else if ((block.separators & mask) != 0) {
      EndValue(text, position, (block.newlines & mask) != 0, out);
    } else if ((block.quotes & mask) != 0) {
      // A doubled quote closes and opens.
      is_quoted_ = is_closed_ ? doubles_quotes && position == closed_at_ + 1
                              : IsBlank(text.substr(value_begin_, position - value_begin_));
      is_closed_ &= !is_quoted_;
    }
  }
}

}  // namespace helios::files
