// Operators of multiranges against sets of numbers.

#include "common/types/range.h"

#include <gtest/gtest.h>

#include <bit>
#include <random>

#include "common/types/text_format.h"

namespace helios {
namespace {

// Bit i stands for the number i.
using Numbers = uint16_t;

// `text` of the numbers' ranges, as a multirange in braces.
std::string TextOf(Numbers numbers) {
  std::string text;
  for (int i = 0; i < 16;) {
    const int from = i;
    while (i < 16 && (numbers >> i & 1) != 0) ++i;
    if (i > from) text += fmt::format("{}[{},{})", text.empty() ? "" : ",", from, i);
    if (i == from) ++i;
  }
  return "{" + text + "}";
}

std::string Parse(Oid type, std::string_view text) {
  return ParseRangeText(type, text, TextFormat()).value();
}
std::string MultirangeOf(Numbers numbers) {
  return Parse(type_oid::kInt4Multirange, TextOf(numbers));
}
std::string Show(std::string_view multirange) {
  std::string text;
  EXPECT_TRUE(FormatRangeText(type_oid::kInt4Multirange, multirange, TextFormat(), &text).ok());
  return text;
}

int First(Numbers numbers) { return std::countr_zero(numbers); }
int Last(Numbers numbers) { return 15 - std::countl_zero(numbers); }

TEST(RangeTest, MultirangesBehaveAsSets) {
  constexpr unsigned kSeed = 1;
  std::mt19937 random(kSeed);
  for (int i = 0; i < 20000; ++i) {
    // Few and many numbers alike.
    const auto a = static_cast<Numbers>(random() & (i % 3 == 0 ? random() : ~0u));
    const auto b = static_cast<Numbers>(random() & (i % 5 == 0 ? random() & random() : ~0u));
    const std::string x = MultirangeOf(a);
    const std::string y = MultirangeOf(b);
    SCOPED_TRACE(TextOf(a) + " " + TextOf(b));
    EXPECT_EQ(Show(MakeMultirange(x + y)), TextOf(a | b));
    EXPECT_EQ(Show(IntersectMultiranges(x, y)), TextOf(a & b));
    EXPECT_EQ(Show(SubtractMultirange(x, y)), TextOf(a & ~b));
    EXPECT_EQ(RangesOverlap(x, y), (a & b) != 0);
    EXPECT_EQ(RangesContain(x, y), (a & b) == b);
    const int number = i % 16;
    RangeBound value;
    value.number = number;
    value.is_inclusive = true;
    EXPECT_EQ(RangesContainValue(x, value), (a >> number & 1) != 0);
    const bool both = a != 0 && b != 0;
    EXPECT_EQ(RangesBefore(x, y), both && Last(a) < First(b));
    EXPECT_EQ(RangesNotRightOf(x, y), both && Last(a) <= Last(b));
    EXPECT_EQ(RangesNotLeftOf(x, y), both && First(a) >= First(b));
    EXPECT_EQ(RangesTouch(x, y), both && (Last(a) + 1 == First(b) || Last(b) + 1 == First(a)));
    EXPECT_EQ(CompareRanges(x, y) == 0, a == b);
  }
}

TEST(RangeTest, DamagedBytesEndTheList) {
  const std::string range = Parse(type_oid::kInt8Range, "[1,5)");
  for (size_t length = 1; length < range.size(); ++length) {
    std::string_view cut = std::string_view(range).substr(0, length);
    Range read;
    EXPECT_FALSE(TakeRange(&cut, &read));
    EXPECT_TRUE(cut.empty());
  }
}

TEST(RangeTest, WhatLiesBehindARangeBeginsAtItsEnd) {
  const auto behind = [](std::string_view text) {
    const std::string result = RangeBehind(Parse(type_oid::kNumRange, text));
    std::string shown;
    EXPECT_TRUE(FormatRangeText(type_oid::kNumRange, result, TextFormat(), &shown).ok());
    return shown;
  };
  EXPECT_EQ(behind("[1,5)"), "[5,)");
  EXPECT_EQ(behind("[1,5]"), "(5,)");
  EXPECT_EQ(behind("[1,)"), "");
  EXPECT_EQ(behind("empty"), "");
}

}  // namespace
}  // namespace helios
