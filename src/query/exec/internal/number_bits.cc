#include "query/exec/internal/number_bits.h"

#include "common/base/check.h"
#include "common/types/selection.h"

namespace helios::exec {
namespace {

constexpr uint64_t kMarkBytesMax = 256 << 10;

// Calls `use` with a function from a row to its number. That of a NULL is any number.
template <typename Use>
void WithNumbers(const Vector& values, const Use& use) {
  const auto of_type = [&](const auto* data) {
    if (values.kind() == VectorKind::kFlat) return use([data](size_t row) { return data[row]; });
    if (values.is_constant()) return use([data](size_t) { return data[0]; });
    const SelectionIndex* const positions = values.selection()->data();
    return use([data, positions](size_t row) { return data[positions[row]]; });
  };
  if (values.physical() == PhysicalType::kInt16) return of_type(values.Data<int16_t>());
  if (values.physical() == PhysicalType::kInt32) return of_type(values.Data<int32_t>());
  return of_type(values.Data<int64_t>());
}

// Calls `visit` with each value that is not NULL. Returns whether there is a NULL.
template <typename Visit>
bool ForEachNumber(const Vector& values, size_t row_count, const Visit& visit) {
  const bool all_valid = values.validity().AllValid();
  bool has_null = false;
  WithNumbers(values, [&](const auto& number_of) {
    for (size_t row = 0; row < row_count; ++row) {
      if (all_valid || !values.IsNull(row)) {
        visit(int64_t{number_of(row)});
      } else {
        has_null = true;
      }
    }
  });
  return has_null;
}

}  // namespace

bool NumberBits::CanHold(Oid type) {
  return type == type_oid::kInt2 || type == type_oid::kInt4 || type == type_oid::kInt8 ||
         type == type_oid::kDate;
}

void NumberBits::Bounds::Include(const Vector& values, size_t row_count) {
  Bounds wider = *this;
  ForEachNumber(values, row_count, [&wider](int64_t number) {
    wider.least = std::min(wider.least, number);
    wider.greatest = std::max(wider.greatest, number);
  });
  *this = wider;
}

void NumberBits::Add(const Vector& values, size_t row_count) {
  has_null_ |= ForEachNumber(values, row_count, [this](int64_t number) {
    const uint64_t place = PlaceOf(number);
    HELIOS_CHECK(place < beyond_);
    words_[place / kWordBits] |= uint64_t{1} << place % kWordBits;
  });
}

void NumberBits::Finish() {
  ranks_.resize(words_.size());
  count_ = 0;
  for (size_t word = 0; word < words_.size(); ++word) {
    ranks_[word] = static_cast<uint32_t>(count_);
    count_ += static_cast<size_t>(std::popcount(words_[word]));
  }
  if (beyond_ >= kMarkBytesMax) return;
  marks_.assign(beyond_ + 1, 0);
  for (size_t word = 0; word < words_.size(); ++word) {
    for (uint64_t bits = words_[word]; bits != 0; bits &= bits - 1) {
      marks_[word * kWordBits + static_cast<size_t>(std::countr_zero(bits))] = 1;
    }
  }
}

size_t NumberBits::Select(const Vector& values, size_t row_count, SelectionIndex* out) const {
  HELIOS_CHECK(values.physical() == physical_);
  uint8_t is_known[kVectorRowsMax];
  WithNumbers(values, [&](const auto number_of) {
    // Copies: a store of a byte may change any member, for all that the compiler knows.
    const auto place_of = [number_of, least = least_, beyond = beyond_](size_t row) {
      return std::min(static_cast<uint64_t>(number_of(row)) - least, beyond);
    };
    const size_t count = row_count;
    if (const uint8_t* const marks = marks_.data(); !marks_.empty()) {
#pragma GCC unroll 4
      for (size_t row = 0; row < count; ++row) is_known[row] = marks[place_of(row)];
      return;
    }
    const uint64_t* const words = words_.data();
#pragma GCC unroll 4
    for (size_t row = 0; row < count; ++row) {
      const uint64_t place = place_of(row);
      is_known[row] = words[place / kWordBits] >> place % kWordBits & 1;
    }
  });
  if (!has_null_) return DropNulls(values, out, SelectMarked(is_known, row_count, out));
  for (size_t row = 0; row < row_count; ++row) is_known[row] |= values.IsNull(row) ? 1 : 0;
  return SelectMarked(is_known, row_count, out);
}

void NumberBits::Rank(const Vector& values, const SelectionIndex* rows, size_t row_count,
                      uint32_t* ranks) const {
  WithNumbers(values, [&](const auto number_of) {
    if (count_ == beyond_) {  // No number is missing.
      std::transform(rows, rows + row_count, ranks,
                     [number_of, least = least_](SelectionIndex row) {
                       return static_cast<uint32_t>(number_of(row) - least);
                     });
      return;
    }
    for (size_t i = 0; i < row_count; ++i) ranks[i] = CountBelow(PlaceOf(number_of(rows[i])));
  });
}

bool NumberBits::HasAny(const Bounds& bounds) const {
  const auto least = static_cast<int64_t>(least_);
  if (bounds.are_empty() || bounds.greatest < least) return false;
  const uint64_t end = std::min(PlaceOf(bounds.greatest) + 1, beyond_);
  return CountBelow(PlaceOf(std::max(bounds.least, least))) < CountBelow(end);
}

}  // namespace helios::exec
