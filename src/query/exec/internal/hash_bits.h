#pragma once

#include <algorithm>
#include <bit>
#include <cstdint>
#include <vector>

namespace helios::exec {

// Which hashes are known, with a few that only seem to be: a bit stands for several.
class HashBits {
 public:
  explicit HashBits(uint64_t count_max)
      : mask_(std::bit_ceil(std::max<uint64_t>(count_max, 8) * 16) - 1), words_((mask_ + 1) / 64) {}
  void Add(uint64_t hash) {
    uint64_t& word = words_[(hash & mask_) >> 6];
    const uint64_t bit = uint64_t{1} << (hash & 63);
    count_ += (word & bit) == 0 ? 1 : 0;
    word |= bit;
  }
  bool MayHave(uint64_t hash) const {
    return (words_[(hash & mask_) >> 6] >> (hash & 63) & 1) != 0;
  }
  // Never more than there are different ones.
  uint64_t count() const { return count_; }

 private:
  const uint64_t mask_;
  std::vector<uint64_t> words_;
  uint64_t count_ = 0;
};

}  // namespace helios::exec
