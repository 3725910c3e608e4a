#pragma once

#include <array>
#include <memory>
#include <vector>

#include "common/types/vector.h"

namespace helios::exec {

// Numbers the values of a column that has few, from 1 on; NULL is 0. Values differ if their bytes
// do.
//
// Thread safety: none.
class ValueCodes {
 public:
  // False: the values are too many or too long. Requires: one physical type in all calls.
  bool Find(const Vector& values, size_t row_count, uint32_t* codes);
  // Above all codes.
  uint32_t code_count() const { return static_cast<uint32_t>(values_.size()); }
  // The value of each code. Requires: they are strings.
  Vector ListStrings(SqlType type) const;

 private:
  using Bits = std::array<uint64_t, 2>;
  static constexpr int kSlotBits = 14;

  bool FindEach(const Vector& values, size_t row_count, uint32_t* codes);
  template <size_t kWidth>
  bool FindOfWidth(const Vector& values, size_t row_count, uint32_t* codes);
  // Both give 0 if there is no room.
  uint32_t FindLong(const StringRef& value);
  uint32_t Add(size_t slot, const Bits& value);

  std::vector<uint16_t> slots_ = std::vector<uint16_t>(1 << kSlotBits);
  std::vector<Bits> values_ = {Bits()};
  Arena strings_;
  std::shared_ptr<const void> dictionary_;  // Held, so that no other one gets its address.
  std::vector<uint32_t> codes_of_entries_;
};

}  // namespace helios::exec
