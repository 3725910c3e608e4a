// Runs and packed numbers take turns. Packed ones come in groups of eight, so a run begins where a
// group would. Only the last group may have room left.
#include "query/files/internal/hybrid_encoding.h"

#include <algorithm>

#include "common/base/codec.h"

namespace helios::files {
namespace {

constexpr size_t kGroup = 8;

template <typename T>
void AppendPacked(std::span<const T> numbers, int bit_width, std::string* out) {
  if (numbers.empty()) return;
  const size_t group_count = (numbers.size() + kGroup - 1) / kGroup;
  AppendVarint(out, group_count << 1 | 1);
  const size_t end = out->size() + group_count * static_cast<size_t>(bit_width);
  uint64_t bits = 0;
  int bit_count = 0;
  for (const T number : numbers) {
    bits |= uint64_t{number} << bit_count;
    for (bit_count += bit_width; bit_count >= 8; bit_count -= 8, bits >>= 8) {
      out->push_back(static_cast<char>(bits));
    }
  }
  if (bit_count > 0) out->push_back(static_cast<char>(bits));
  out->resize(end);
}

template <typename T>
void Append(std::span<const T> numbers, int bit_width, std::string* out) {
  size_t packed_begin = 0;
  size_t at = 0;
  while (at < numbers.size()) {
    size_t run_end = at + 1;
    while (run_end < numbers.size() && numbers[run_end] == numbers[at]) ++run_end;
    if (run_end - at < kGroup) {
      at = std::min(at + kGroup, numbers.size());
      continue;
    }
    AppendPacked(numbers.subspan(packed_begin, at - packed_begin), bit_width, out);
    AppendRun(numbers[at], run_end - at, bit_width, out);
    at = packed_begin = run_end;
  }
  AppendPacked(numbers.subspan(packed_begin), bit_width, out);
}

}  // namespace

void AppendRun(uint32_t number, size_t count, int bit_width, std::string* out) {
  AppendVarint(out, count << 1);
  for (int shift = 0; shift < bit_width; shift += 8) {
    out->push_back(static_cast<char>(number >> shift));
  }
}

void AppendHybrid(std::span<const uint32_t> numbers, int bit_width, std::string* out) {
  Append(numbers, bit_width, out);
}

void AppendHybrid(std::span<const uint8_t> numbers, int bit_width, std::string* out) {
  Append(numbers, bit_width, out);
}

}  // namespace helios::files
