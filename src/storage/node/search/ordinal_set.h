#pragma once

#include <bit>
#include <cstdint>
#include <vector>

namespace helios::storage::search {

// Some ordinals of one search segment, as a bitmap. Thread safety: as a value type.
class OrdinalSet {
 public:
  static constexpr uint32_t kWordBits = 64;

  OrdinalSet() = default;
  explicit OrdinalSet(std::vector<uint64_t> words);

  bool Contains(uint32_t ordinal) const {
    return ordinal / kWordBits < words_.size() &&
           (words_[ordinal / kWordBits] >> (ordinal % kWordBits) & 1) != 0;
  }
  void Add(uint32_t ordinal);
  // This set, and all ordinals below `end` that the bitmap lacks.
  OrdinalSet WithAllBut(std::vector<uint64_t> bitmap, uint32_t end) const;

  template <typename Visit>
  void ForEach(Visit visit) const {
    for (uint32_t word = 0; word < words_.size(); ++word) {
      for (uint64_t bits = words_[word]; bits != 0; bits &= bits - 1) {
        visit(word * kWordBits + static_cast<uint32_t>(std::countr_zero(bits)));
      }
    }
  }

  uint32_t size() const { return size_; }
  const std::vector<uint64_t>& words() const { return words_; }

 private:
  std::vector<uint64_t> words_;
  uint32_t size_ = 0;
};

}  // namespace helios::storage::search
