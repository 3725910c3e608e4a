#include "storage/column/bloom_filter.h"

#include <algorithm>

#include "common/base/check.h"
#include "common/types/compare.h"

namespace helios::column {
namespace {

constexpr size_t kWordsInBlock = 8;
constexpr size_t kBitsInBlock = 32 * kWordsInBlock;
constexpr size_t kBitsForHash = 10;

// Odd numbers, each of which picks another bit of a word from the same half of the hash. They are
// part of the format: docs/formats/segment.md.
constexpr uint32_t kFactors[kWordsInBlock] = {0x9e3779b1, 0x85ebca77, 0xc2b2ae3d, 0x27d4eb2f,
                                              0x165667b1, 0xd3a2646d, 0xfd7046c5, 0xb55a4f09};

uint32_t BitIn(size_t word, uint64_t hash) {
  return uint32_t{1} << (static_cast<uint32_t>(hash) * kFactors[word] >> 27);
}

}  // namespace

BloomFilter::BloomFilter(std::span<const uint64_t> hashes) {
  const size_t blocks =
      std::max<size_t>((hashes.size() * kBitsForHash + kBitsInBlock - 1) / kBitsInBlock, 1);
  words_.resize(blocks * kWordsInBlock);
  for (const uint64_t hash : hashes) {
    uint32_t* const block = words_.data() + BlockOf(hash);
    for (size_t word = 0; word < kWordsInBlock; ++word) block[word] |= BitIn(word, hash);
  }
}

// The first word of the block, by the upper half of the hash.
size_t BloomFilter::BlockOf(uint64_t hash) const {
  const uint64_t blocks = words_.size() / kWordsInBlock;
  return static_cast<size_t>((hash >> 32) * blocks >> 32) * kWordsInBlock;
}

bool BloomFilter::MayContain(uint64_t hash) const {
  const uint32_t* const block = words_.data() + BlockOf(hash);
  uint32_t missing = 0;
  for (size_t word = 0; word < kWordsInBlock; ++word) missing |= ~block[word] & BitIn(word, hash);
  return missing == 0;
}

bool BloomFilter::MayContain(const Value& value) const {
  HELIOS_CHECK(!value.is_null());
  uint64_t hash = 0;
  HashVector(value.ToConstant(), 1, &hash, false);
  return MayContain(hash);
}

void BloomFilter::AppendTo(std::string* out) const {
  AppendVarint(out, words_.size() / kWordsInBlock);
  for (const uint32_t word : words_) AppendLittleEndian(out, word);
}

Result<BloomFilter> BloomFilter::Read(ByteReader* from) {
  HELIOS_TRY(const uint64_t blocks, from->Varint());
  if (blocks == 0 || blocks > from->rest().size() / (kBitsInBlock / 8)) {
    return Error(ErrorCode::kDataCorrupted).Message("bloom filter is damaged");
  }
  BloomFilter filter;
  filter.words_.reserve(blocks * kWordsInBlock);
  for (size_t index = 0; index < blocks * kWordsInBlock; ++index) {
    HELIOS_TRY(const uint32_t word, from->LittleEndian<uint32_t>());
    filter.words_.push_back(word);
  }
  return filter;
}

}  // namespace helios::column
