#include "query/exec/internal/multikey_sort.h"

#include <gtest/gtest.h>

#include <random>

namespace helios::exec {
namespace {

constexpr size_t kKeyCount = 3;
using SortedRow = std::array<int, kKeyCount + 1>;  // The keys, and the place in the input.

// Returns the count of comparisons.
size_t ExpectStableOrder(std::vector<SortedRow> rows) {
  for (size_t i = 0; i < rows.size(); ++i) rows[i].back() = static_cast<int>(i);
  std::vector<SortedRow> expected = rows;
  std::ranges::sort(expected);
  size_t count = 0;
  const auto compare = [&count](size_t key, const SortedRow& a, const SortedRow& b) {
    ++count;
    return a[key] - b[key];
  };
  MultikeySort<SortedRow, decltype(compare)>(kKeyCount, compare).Sort(rows);
  EXPECT_EQ(rows, expected);
  return count;
}

TEST(MultikeySortTest, KeepsTheOrderOfEqualRows) {
  std::mt19937 random(1);  // NOLINT(cert-msc51-cpp): the same rows each time.
  for (const size_t count : {0u, 1u, 2u, 6u, 7u, 50u, 3000u}) {
    for (const int greatest : {0, 1, 4, 10'000}) {
      std::uniform_int_distribution<int> value(0, greatest);
      std::vector<SortedRow> rows(count);
      for (SortedRow& row : rows) row = {value(random), value(random), value(random)};
      ExpectStableOrder(rows);
    }
  }
}

TEST(MultikeySortTest, BadPivotsDoNotMakeItQuadratic) {
  constexpr int kCount = 20'000;
  std::vector<SortedRow> rows;
  rows.reserve(kCount);
  for (int i = 0; i < kCount; ++i) rows.push_back({std::min(i, kCount - i)});
  EXPECT_LT(ExpectStableOrder(rows), size_t{kCount} * 60);
}

}  // namespace
}  // namespace helios::exec
