#pragma once

#include <algorithm>
#include <bit>
#include <cstdint>
#include <limits>
#include <vector>

#include "common/types/vector.h"

namespace helios::exec {

// Which whole numbers of one type are known, as a bit for each from the least to the greatest: a
// look-up costs less than a hash. The known numbers have ranks from 0 on, so an array can hold
// something for each (Barber et al., "Memory-Efficient Hash Joins", VLDB 2014). Numbers that come
// in order are looked up in the order of memory.
//
// Thread safety: readers from any thread while nobody writes.
class NumberBits {
 public:
  // Whether values of the type can be in here.
  static bool CanHold(Oid type);

  struct Bounds {
    int64_t least = std::numeric_limits<int64_t>::max();
    int64_t greatest = std::numeric_limits<int64_t>::min();

    bool are_empty() const { return least > greatest; }
    uint64_t span() const { return static_cast<uint64_t>(greatest) - static_cast<uint64_t>(least); }
    // Requires: CanHold.
    void Include(const Vector& values, size_t row_count);
  };

  // Requires: the bounds are not empty, and span less than 2^32.
  NumberBits(PhysicalType physical, const Bounds& bounds)
      : physical_(physical),
        least_(static_cast<uint64_t>(bounds.least)),
        beyond_(bounds.span() + 1),
        words_(beyond_ / kWordBits + 1) {}

  PhysicalType physical() const { return physical_; }
  size_t bytes() const { return words_.size() * (sizeof(uint64_t) + sizeof(uint32_t)); }
  // Requires: the values lie within the bounds, and are of the type. NULL counts as a number.
  void Add(const Vector& values, size_t row_count);
  // Puts the rows whose value is known into out[0..result).
  size_t Select(const Vector& values, size_t row_count, SelectionIndex* out) const;

  // After the last Add: counts the ranks, which the calls below need.
  void Finish();
  // Of the known numbers, without NULL.
  size_t count() const { return count_; }
  // Writes the rank of the value in each of rows[0..row_count). Requires: it is known, not NULL.
  void Rank(const Vector& values, const SelectionIndex* rows, size_t row_count,
            uint32_t* ranks) const;
  // Whether a known number lies within the bounds.
  bool HasAny(const Bounds& bounds) const;

 private:
  static constexpr uint64_t kWordBits = 64;

  // Numbers outside of the bounds share one bit, which is never set.
  uint64_t PlaceOf(int64_t number) const {
    return std::min(static_cast<uint64_t>(number) - least_, beyond_);
  }
  uint32_t CountBelow(uint64_t place) const {
    const uint64_t below = words_[place / kWordBits] & ((uint64_t{1} << place % kWordBits) - 1);
    return ranks_[place / kWordBits] + static_cast<uint32_t>(std::popcount(below));
  }

  const PhysicalType physical_;
  const uint64_t least_, beyond_;
  std::vector<uint64_t> words_;
  std::vector<uint32_t> ranks_;  // By word: how many bits the words before have.
  std::vector<uint8_t> marks_;   // The bits as bytes, where these fit the cache; else empty.
  size_t count_ = 0;
  bool has_null_ = false;
};

}  // namespace helios::exec
