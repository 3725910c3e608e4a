// A stable sort that looks at one key at a time (Bentley and Sedgewick, SODA 1997). Values that
// agree in their first keys are not compared in them again.
#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <span>
#include <vector>

namespace helios::exec {

// `compare(key, a, b)` is below, at or above 0. Takes memory for a second copy of the values.
template <typename T, typename Compare>
class MultikeySort {
 public:
  MultikeySort(size_t key_count, Compare compare) : key_count_(key_count), compare_(compare) {}

  void Sort(std::span<T> values) { Sort(values, 0, SplitsMax(values.size())); }

 private:
  static constexpr size_t kInsertedMax = 6;

  // More splits mean that the pivots are bad.
  static size_t SplitsMax(size_t count) { return 2 * static_cast<size_t>(std::bit_width(count)); }

  void Sort(std::span<T> values, size_t key, size_t splits_left) {
    for (; values.size() > 1 && key < key_count_; ++key) {
      if (values.size() <= kInsertedMax || splits_left == 0) return SortByAll(values, key);
      const auto [less_count, greater_count] = Split(values, key);
      Sort(values.first(less_count), key, splits_left - 1);
      Sort(values.last(greater_count), key, splits_left - 1);
      values = values.subspan(less_count, values.size() - less_count - greater_count);
    }
  }

  void SortByAll(std::span<T> values, size_t first_key) const {
    const auto less = [&](const T& a, const T& b) {
      int order = 0;
      for (size_t key = first_key; key < key_count_ && order == 0; ++key)
        order = compare_(key, a, b);
      return order < 0;
    };
    if (values.size() > kInsertedMax) return std::stable_sort(values.begin(), values.end(), less);
    for (auto next = values.begin() + 1; next != values.end(); ++next)
      std::rotate(std::upper_bound(values.begin(), next, *next, less), next, next + 1);
  }

  T FindPivot(std::span<const T> values, size_t key) const {
    std::array<T, 3> some{values.front(), values[values.size() / 2], values.back()};
    if (compare_(key, some[1], some[0]) < 0) std::swap(some[0], some[1]);
    if (compare_(key, some[2], some[1]) >= 0) return some[1];
    return compare_(key, some[2], some[0]) < 0 ? some[0] : some[2];
  }

  // Puts the values below a pivot first and those above it last, and gives their counts.
  std::pair<size_t, size_t> Split(std::span<T> values, size_t key) {
    const T pivot = FindPivot(values, key);
    if (aside_.size() < values.size()) aside_.resize(values.size());
    size_t less_count = 0;
    size_t equal_count = 0;
    auto greater = aside_.rbegin();
    for (const T& value : values) {
      const int order = compare_(key, value, pivot);
      if (order < 0) {
        values[less_count++] = value;
      } else if (order == 0) {
        aside_[equal_count++] = value;
      } else {
        *greater++ = value;
      }
    }
    const auto rest = values.subspan(less_count).begin();
    std::copy(aside_.rbegin(), greater, std::copy_n(aside_.begin(), equal_count, rest));
    return {less_count, values.size() - less_count - equal_count};
  }

  const size_t key_count_;
  const Compare compare_;
  std::vector<T> aside_;  // Equal values from the front, greater ones from the back.
};

}  // namespace helios::exec
