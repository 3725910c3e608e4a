#include "common/expr/internal/value_list.h"

#include <algorithm>

#include "common/types/compare.h"
#include "common/types/numeric/numeric.h"
#include "common/types/order_code.h"

namespace helios::expr {

namespace {

template <typename T, typename Less>
void PutInPlace(std::vector<T>& values, size_t first, size_t count, Less less) {
  const auto place = values.begin() + static_cast<ptrdiff_t>(first);
  std::nth_element(values.begin(), place, values.end(), less);
  if (count == 2) std::iter_swap(place + 1, std::min_element(place + 1, values.end(), less));
}

}  // namespace

ValueList::Piece* ValueList::Close() const {
  if (newest_ != nullptr) newest_->end = end_;
  return newest_;
}

void ValueList::AddPiece(Arena& arena, uint32_t width, int32_t scale) {
  constexpr uint32_t kPieceValuesMax = 2048;
  // Where forms take turns, pieces stay small.
  piece_values_ = end_ == limit_ ? std::min(piece_values_ * 2, kPieceValuesMax) : 8;
  const size_t byte_count = size_t{piece_values_} * width;
  newest_ = new (arena.Allocate(sizeof(Piece) + byte_count)) Piece{Close(), nullptr, width, scale};
  end_ = newest_->begin();
  limit_ = end_ + byte_count;
  scale_ = scale;
}

void ValueList::Take(const ValueList& other) {
  Piece* oldest = other.Close();
  if (oldest == nullptr) return;
  while (oldest->older != nullptr) oldest = oldest->older;
  oldest->older = Close();
  *this = other;
}

size_t ValueList::CountValues() const {
  size_t count = 0;
  for (Piece* piece = Close(); piece != nullptr; piece = piece->older)
    count += (piece->end - piece->begin()) / piece->width;
  return count;
}

// From the newest value to the oldest.
template <typename T, typename Visit>
void ValueList::ForEach(Visit visit) const {
  for (Piece* piece = Close(); piece != nullptr; piece = piece->older) {
    const auto* const begin = reinterpret_cast<const T*>(piece->begin());
    for (const auto* value = reinterpret_cast<const T*>(piece->end); value != begin;)
      visit(*--value);
  }
}

// Values among which the wanted ones are; moves `first` to count among these. As in Floyd and
// Rivest's SELECT, a sample gives two bounds that the wanted ones most likely lie between.
template <typename Coder>
std::vector<typename Coder::Type> ValueList::Narrow(size_t* first, size_t count) const {
  using T = typename Coder::Type;
  constexpr size_t kSampledValuesMin = 512;
  const size_t total = CountValues();
  std::vector<T> kept;
  if (total >= kSampledValuesMin) {
    const auto stride = static_cast<size_t>(std::cbrt(total)) | 1;
    std::vector<uint64_t> sample;
    size_t at = 0;
    for (Piece* piece = Close(); piece != nullptr; piece = piece->older) {
      for (; piece->begin() + at < piece->end; at += stride * sizeof(T))
        sample.push_back(Coder()(piece->begin() + at));
      at -= piece->end - piece->begin();
    }
    const size_t middle = *first / stride;
    const auto margin = static_cast<size_t>(1.3 * std::sqrt(sample.size()));
    const auto sampled = [&sample](size_t index) {
      PutInPlace(sample, index, 1, std::less<>());
      return sample[index];
    };
    const uint64_t low = middle < margin ? 0 : sampled(middle - margin);
    const uint64_t high = middle + margin >= sample.size() ? UINT64_MAX : sampled(middle + margin);
    size_t below_count = 0;
    ForEach<T>([&, low, high](T value) {
      const uint64_t code = Coder()(&value);
      below_count += code < low ? 1 : 0;
      if (code - low <= high - low) kept.push_back(value);
    });
    if (below_count <= *first && *first + count <= below_count + kept.size()) {
      *first -= below_count;
      return kept;
    }
    kept.clear();
  }
  kept.reserve(total);
  ForEach<T>([&kept](T value) { kept.push_back(value); });
  return kept;
}

// Each in 16 bytes, in the order of Add. Numerics are encoded.
std::vector<StringRef> ValueList::ListWideValues() const {
  std::vector<StringRef> values(CountValues());
  auto to = values.rbegin();
  for (Piece* piece = Close(); piece != nullptr; piece = piece->older) {
    for (const char* value = piece->end; value != piece->begin(); ++to) {
      value -= piece->width;
      std::memcpy(static_cast<void*>(&*to), value, piece->width);
      if (piece->scale >= 0)
        *to = EncodeSmallNumeric(*reinterpret_cast<const int64_t*>(value), piece->scale);
    }
  }
  return values;
}

void ValueList::Select(size_t first, size_t count, bool sorts, Vector* out) const {
  int32_t scale = scale_;
  for (const Piece* piece = newest_; piece != nullptr; piece = piece->older) {
    if (piece->scale != scale) scale = -1;
  }
  const auto select_numbers = [&]<typename Coder>(Coder coder) {
    auto values = Narrow<Coder>(&first, count);
    PutInPlace(values, first, count, [coder](auto a, auto b) { return coder(&a) < coder(&b); });
    for (size_t i = 0; i < count; ++i) {
      if (scale >= 0) {
        out->Set(i, EncodeSmallNumeric(static_cast<int64_t>(values[first + i]), scale));
      } else {
        out->Set(i, values[first + i]);
      }
    }
  };
  if (sorts && WithOrderCoder(out->type().oid, scale >= 0 ? PhysicalType::kInt64 : out->physical(),
                              select_numbers))
    return;
  std::vector<StringRef> values = ListWideValues();
  if (sorts) {
    PutInPlace(values, first, count,
               [compare = CompareFunctionOf(*out)](const StringRef& a, const StringRef& b) {
                 return compare(&a, &b) < 0;
               });
  }
  const size_t width = PhysicalWidth(out->physical());
  for (size_t i = 0; i < count; ++i)
    std::memcpy(out->RawData() + i * width, &values[first + i], width);
}

}  // namespace helios::expr
