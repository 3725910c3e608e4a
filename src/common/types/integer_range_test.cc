#include "common/types/integer_range.h"

#include <gtest/gtest.h>

#include "common/types/io.h"

namespace helios {
namespace {

TEST(IntegerRangeTest, TypesRefuseWhatLiesOutside) {
  for (const IntegerRange& range : IntegerRanges()) {
    EXPECT_EQ(FindIntegerRange(range.name), &range);
    EXPECT_EQ(RangeOf(range.type), &range);
    EXPECT_TRUE(CheckIntegerRange(range.type, range.first).ok()) << range.name;
    EXPECT_TRUE(CheckIntegerRange(range.type, range.last).ok()) << range.name;
    EXPECT_FALSE(CheckIntegerRange(range.type, range.first - 1).ok()) << range.name;
  }
}

TEST(IntegerRangeTest, PostgreSqlShowsTheTypeBelow) {
  EXPECT_EQ(FormatType(FindIntegerRange("int_unsigned")->type, nullptr), "bigint");
  EXPECT_EQ(RangeOf({type_oid::kInt4, -1}), nullptr);
}

}  // namespace
}  // namespace helios
