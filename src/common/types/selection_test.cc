#include "common/types/selection.h"

#include <gtest/gtest.h>

#include <random>

namespace helios {
namespace {

TEST(SelectionTest, MarkedRowsAreFoundAtEveryLength) {
  std::mt19937 random(7);
  for (size_t row_count = 0; row_count <= 70; ++row_count) {
    for (const uint32_t one_in : {1, 2, 9}) {
      std::vector<uint8_t> marks(row_count);
      Selection wanted;
      for (size_t row = 0; row < row_count; ++row) {
        if (random() % one_in != 0) continue;
        marks[row] = static_cast<uint8_t>(1 + random() % 255);
        wanted.push_back(static_cast<SelectionIndex>(row));
      }
      Selection found(row_count);
      found.resize(SelectMarked(marks.data(), row_count, found.data()));
      EXPECT_EQ(found, wanted) << row_count;
    }
  }
}

TEST(SelectionTest, NullsAreDroppedThroughADictionary) {
  Vector numbers({type_oid::kInt4});
  numbers.Set<int32_t>(0, 1);
  numbers.SetNull(1);
  const auto shown = std::make_shared<const Selection>(Selection{1, 0, 0, 1});
  Selection rows{0, 2, 3};
  rows.resize(DropNulls(Vector::Dictionary(numbers, shown), rows.data(), rows.size()));
  EXPECT_EQ(rows, Selection{2});
}

TEST(SelectionTest, TakenPlacesAreLeftOut) {
  EXPECT_EQ(Without({3, 5, 8, 9}, {0, 2}), (Selection{5, 9}));
}

}  // namespace
}  // namespace helios
