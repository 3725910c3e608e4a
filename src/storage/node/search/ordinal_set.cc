#include "storage/node/search/ordinal_set.h"

#include <algorithm>

#include "common/distance/kernels.h"

namespace helios::storage::search {

OrdinalSet::OrdinalSet(std::vector<uint64_t> words)
    : words_(std::move(words)),
      size_(ann::BestKernels().bit_counts(words_.data(), words_.data(), words_.size()).both) {}

void OrdinalSet::Add(uint32_t ordinal) {
  if (Contains(ordinal)) return;
  if (ordinal / kWordBits >= words_.size()) words_.resize(ordinal / kWordBits + 1);
  words_[ordinal / kWordBits] |= uint64_t{1} << (ordinal % kWordBits);
  ++size_;
}

OrdinalSet OrdinalSet::WithAllBut(std::vector<uint64_t> bitmap, uint32_t end) const {
  bitmap.resize(end / kWordBits + 1);
  for (uint64_t& word : bitmap) word = ~word;
  for (size_t word = 0; word < std::min(words_.size(), bitmap.size()); ++word)
    bitmap[word] |= words_[word];
  bitmap.back() &= (uint64_t{1} << (end % kWordBits)) - 1;
  return OrdinalSet(std::move(bitmap));
}

}  // namespace helios::storage::search
