#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "common/base/memory.h"

namespace helios::exec {

// Sorts short keys of one length in memory, as memcmp orders them. They lie side by side as
// numbers: that takes a fraction of the time and memory of a Sorter, which takes whatever does not
// fit here.
//
// Thread safety: none.
class ShortKeys {
 public:
  static constexpr size_t kBytesMax = 32;

  // `bytes_max`: of memory, counted by the tracker.
  ShortKeys(MemoryTracker* tracker, size_t bytes_max)
      : bytes_max_(bytes_max), reservation_(tracker) {}

  // False: the key has another length than those before, or there is no room. It is not added then.
  bool Add(std::string_view key);
  size_t size() const { return word_count_ == 0 ? 0 : words_.size() / word_count_; }
  size_t key_bytes() const { return key_bytes_; }
  void Sort();
  // Writes key_bytes() bytes, and up to 7 zeros behind them.
  void Read(size_t index, char* key) const;
  void Clear();

 private:
  bool Grow();

  const size_t bytes_max_;
  MemoryReservation reservation_;
  size_t key_bytes_ = 0;
  size_t word_count_ = 0;        // Of one key.
  std::vector<uint64_t> words_;  // The first byte of a key is the highest of its first word.
};

}  // namespace helios::exec
