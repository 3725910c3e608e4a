#include "query/exec/internal/number_bits.h"

#include <gtest/gtest.h>

#include <limits>
#include <optional>

namespace helios::exec {
namespace {

Vector Numbers(std::initializer_list<std::optional<int64_t>> numbers) {
  Vector vector({type_oid::kInt8});
  size_t row = 0;
  for (const auto& number : numbers) {
    if (number.has_value()) {
      vector.Set<int64_t>(row++, *number);
    } else {
      vector.SetNull(row++);
    }
  }
  return vector;
}

Selection Select(const NumberBits& bits, const Vector& values, size_t row_count) {
  Selection selected(row_count);
  selected.resize(bits.Select(values, row_count, selected.data()));
  return selected;
}

TEST(NumberBitsTest, KnowsWhatWasAdded) {
  const Vector known = Numbers({-3, 70, 5});
  NumberBits::Bounds bounds;
  EXPECT_TRUE(bounds.are_empty());
  bounds.Include(known, 3);
  EXPECT_EQ(bounds.span(), 73u);
  NumberBits bits(known.physical(), bounds);
  bits.Add(known, 3);
  constexpr int64_t kLeast = std::numeric_limits<int64_t>::min();
  constexpr int64_t kGreatest = std::numeric_limits<int64_t>::max();
  const Vector asked = Numbers({-4, -3, 0, 5, 70, 71, kLeast, kGreatest});
  EXPECT_EQ(Select(bits, asked, 8), Selection({1, 3, 4}));
  const auto backwards = std::make_shared<const Selection>(Selection{4, 2, 1});
  EXPECT_EQ(Select(bits, Vector::Dictionary(asked, backwards), 3), Selection({0, 2}));
}

TEST(NumberBitsTest, RanksCountTheKnownNumbersBelow) {
  // Near ones are looked up as bytes, far ones as bits.
  for (const int64_t far : {200, 5'000'000}) {
    const Vector known = Numbers({far, -3, 64, 64});
    NumberBits::Bounds bounds;
    bounds.Include(known, 4);
    NumberBits bits(known.physical(), bounds);
    bits.Add(known, 4);
    bits.Finish();
    EXPECT_EQ(bits.count(), 3u);
    const Vector asked = Numbers({64, far + 1, far, std::nullopt, -4, -3});
    const Selection rows = Select(bits, asked, 6);
    ASSERT_EQ(rows, Selection({0, 2, 5}));
    std::vector<uint32_t> ranks(3);
    bits.Rank(asked, rows.data(), 3, ranks.data());
    EXPECT_EQ(ranks, (std::vector<uint32_t>{1, 2, 0}));
    EXPECT_TRUE(bits.HasAny({-100, -3}));
    EXPECT_TRUE(bits.HasAny({far, std::numeric_limits<int64_t>::max()}));
    EXPECT_FALSE(bits.HasAny({-2, 63}));
    EXPECT_FALSE(bits.HasAny({far + 1, far + 9}));
    EXPECT_FALSE(bits.HasAny({-9, -4}));
  }
}

// Of keys that are compared by IS NOT DISTINCT FROM.
TEST(NumberBitsTest, NullIsKnownOrNot) {
  const Vector known = Numbers({1, std::nullopt});
  NumberBits::Bounds bounds;
  bounds.Include(known, 2);
  NumberBits bits(known.physical(), bounds);
  bits.Add(known, 1);
  EXPECT_EQ(Select(bits, known, 2), Selection({0}));
  bits.Add(known, 2);
  EXPECT_EQ(Select(bits, known, 2), Selection({0, 1}));
}

}  // namespace
}  // namespace helios::exec
