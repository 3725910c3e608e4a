#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "common/base/codec.h"
#include "common/base/status.h"
#include "common/types/value.h"

namespace helios::column {

// A set of hashes that may claim to hold others too, about 1 in 100 of them. Each hash sets one bit
// in each of the eight words of one block (Putze, Sanders, Singler 2007), so a test reads one cache
// line.
//
// Thread safety: as a value type.
class BloomFilter {
 public:
  // 10 bits for each of the hashes, those of common/types/compare.h.
  explicit BloomFilter(std::span<const uint64_t> hashes);

  bool MayContain(uint64_t hash) const;
  // Requires: a value of the column's type, not NULL.
  bool MayContain(const Value& value) const;

  size_t byte_count() const { return words_.size() * sizeof(uint32_t); }
  void AppendTo(std::string* out) const;
  static Result<BloomFilter> Read(ByteReader* from);

 private:
  BloomFilter() = default;
  size_t BlockOf(uint64_t hash) const;

  std::vector<uint32_t> words_;
};

}  // namespace helios::column
