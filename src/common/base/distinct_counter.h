#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <span>

namespace helios {

// What the ranks of a DistinctCounter say.
double EstimateDistinct(std::span<const uint8_t> ranks);

// Estimates how many different values a stream has, from their hashes: HyperLogLog (Flajolet and
// others, 2007) with 2^kPlaceBits places of a byte. With 12 bits the estimate lies within some 2 %
// of the truth, with 10 within 3 %. Small numbers are nearly exact.
//
// Thread safety: as a value type.
template <size_t kPlaceBits>
class DistinctCounter {
 public:
  // Requires: equal values have equal hashes, and every bit of a hash looks random.
  void Add(uint64_t hash) {
    const size_t place = hash >> (64 - kPlaceBits);
    // The bit behind the last one keeps the count of leading zeros in bounds.
    const uint64_t rest = (hash << kPlaceBits) | (uint64_t{1} << (kPlaceBits - 1));
    const auto rank = static_cast<uint8_t>(__builtin_clzll(rest) + 1);
    if (rank > ranks_[place]) ranks_[place] = rank;
  }
  // Afterwards it counts the values of both.
  void Merge(const DistinctCounter& other) {
    for (size_t place = 0; place < kPlaceCount; ++place) {
      ranks_[place] = std::max(ranks_[place], other.ranks_[place]);
    }
  }
  double Estimate() const { return EstimateDistinct(ranks_); }

  bool operator==(const DistinctCounter&) const = default;

 protected:
  static constexpr size_t kPlaceCount = size_t{1} << kPlaceBits;
  static constexpr uint8_t kRankMax = 64 - kPlaceBits + 1;

  std::array<uint8_t, kPlaceCount> ranks_{};
};

}  // namespace helios
