#include "query/exec/internal/short_keys.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cstring>
#include <span>
#include <utility>

#include "common/base/check.h"
#include "common/base/codec.h"

namespace helios::exec {
namespace {

constexpr size_t kWordBytes = sizeof(uint64_t);
constexpr size_t kFirstWords = 4096;
// So many parts that the places where each grows stay in the processor's caches.
constexpr uint32_t kPartBits = 11;
constexpr size_t kPartedMin = size_t{1} << 14;

// Moves keys with different highest bits apart, as far as these differ at all: sorting the parts
// one by one takes fewer comparisons, and those find their keys in the caches. Returns where they
// end.
template <typename Key>
std::vector<size_t> Part(std::span<Key> keys) {
  const auto [least, greatest] =
      std::ranges::minmax_element(keys, {}, [](const Key& key) { return key[0]; });
  const uint64_t base = (*least)[0];
  const uint64_t range = (*greatest)[0] - base;
  const uint32_t width = 64 - static_cast<uint32_t>(std::countl_zero(range));
  const uint32_t shift = width > kPartBits ? width - kPartBits : 0;
  const auto part_of = [&](const Key& key) { return (key[0] - base) >> shift; };
  std::vector<size_t> ends((range >> shift) + 1);
  for (const Key& key : keys) ++ends[part_of(key)];
  std::vector<size_t> next(ends.size());
  for (size_t part = 1; part < ends.size(); ++part) {
    next[part] = ends[part - 1];
    ends[part] += ends[part - 1];
  }
  for (size_t part = 0; part < ends.size(); ++part) {
    while (next[part] < ends[part]) {
      Key& key = keys[next[part]];
      const size_t home = part_of(key);
      if (home == part) {
        ++next[part];
      } else {
        std::swap(key, keys[next[home]++]);
      }
    }
  }
  return ends;
}

template <size_t kWords>
void SortWords(std::vector<uint64_t>* words) {
  using Key = std::array<uint64_t, kWords>;
  static_assert(sizeof(Key) == kWords * kWordBytes);
  const std::span<Key> keys(reinterpret_cast<Key*>(words->data()), words->size() / kWords);
  if (keys.size() < kPartedMin) {
    std::ranges::sort(keys);
    return;
  }
  size_t begin = 0;
  for (const size_t end : Part(keys)) {
    std::ranges::sort(keys.subspan(begin, end - begin));
    begin = end;
  }
}

}  // namespace

bool ShortKeys::Add(std::string_view key) {
  if (key.size() != key_bytes_) {
    if (!words_.empty() || key.empty() || key.size() > kBytesMax) return false;
    key_bytes_ = key.size();
    word_count_ = (key_bytes_ + kWordBytes - 1) / kWordBytes;
  }
  if (words_.size() + word_count_ > words_.capacity() && !Grow()) return false;
  char bytes[kBytesMax] = {};
  std::memcpy(bytes, key.data(), key.size());
  for (size_t word = 0; word < word_count_; ++word) {
    words_.push_back(LoadBigEndian<uint64_t>(bytes + word * kWordBytes));
  }
  return true;
}

// While they move, the keys take both places.
bool ShortKeys::Grow() {
  const size_t capacity =
      std::min(std::max(kFirstWords, 2 * words_.capacity()), bytes_max_ / kWordBytes);
  if (capacity < words_.size() + word_count_) return false;
  const size_t bytes = capacity * kWordBytes;
  if (!reservation_.Resize(reservation_.bytes() + bytes).ok()) return false;
  words_.reserve(capacity);
  static_cast<void>(reservation_.Resize(bytes).ok());  // Shrinking cannot fail.
  return true;
}

void ShortKeys::Sort() {
  switch (word_count_) {
    case 1:
      return SortWords<1>(&words_);
    case 2:
      return SortWords<2>(&words_);
    case 3:
      return SortWords<3>(&words_);
    case 4:
      return SortWords<4>(&words_);
    default:
      HELIOS_CHECK(words_.empty());
  }
}

void ShortKeys::Read(size_t index, char* key) const {
  for (size_t word = 0; word < word_count_; ++word) {
    StoreBigEndian(key + word * kWordBytes, words_[index * word_count_ + word]);
  }
}

void ShortKeys::Clear() {
  words_ = {};
  reservation_.ReleaseAll();
}

}  // namespace helios::exec
