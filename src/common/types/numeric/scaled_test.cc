#include "common/types/numeric/scaled.h"

#include <gtest/gtest.h>

#include "common/types/numeric/numeric.h"

namespace helios {
namespace {

Vector Numerics(const std::vector<std::string>& texts) {
  Vector vector({type_oid::kNumeric});
  for (size_t row = 0; row < texts.size(); ++row) {
    if (texts[row].empty()) {
      vector.SetNull(row);
    } else {
      vector.SetString(row, Numeric::Parse(texts[row]).value().Encode());
    }
  }
  return vector;
}
std::vector<std::string> Texts(const Vector& vector, size_t row_count) {
  std::vector<std::string> texts;
  for (size_t row = 0; row < row_count; ++row) {
    texts.push_back(vector.IsNull(row) ? "" : Numeric::Decode(vector.View(row)).ToString());
  }
  return texts;
}

TEST(ScaledNumbers, GoThereAndBack) {
  const std::vector<std::string> texts = {
      "", "0.00", "-0.01", "12.50", "", "-92233720368547758.08", "92233720368547758.07"};
  Vector vector = Numerics(texts);
  ASSERT_TRUE(ScaleNumbers(texts.size(), &vector));
  ASSERT_TRUE(IsScaled(vector));
  EXPECT_EQ(ScaleOf(vector), 2);
  EXPECT_EQ(vector.At<int64_t>(3), 1250);
  EncodeNumbers(texts.size(), &vector);
  EXPECT_EQ(Texts(vector, texts.size()), texts);
}

TEST(ScaledNumbers, EveryKindOfVectorHasThem) {
  const Vector all = Numerics({"1.5", "", "2.5", "3.25"});
  Vector chosen = Vector::Dictionary(all, std::make_shared<const Selection>(Selection{2, 1, 0}));
  ASSERT_TRUE(ScaleNumbers(3, &chosen));  // The row that is left out has another scale.
  EXPECT_EQ(chosen.At<int64_t>(0), 25);
  EXPECT_TRUE(chosen.IsNull(1));
  Vector constant = Numerics({"7.0"});
  constant.MakeConstant();
  ASSERT_TRUE(ScaleNumbers(1000, &constant));
  EXPECT_EQ(constant.At<int64_t>(999), 70);
  EncodeNumbers(1000, &constant);
  EXPECT_EQ(Texts(constant, 2), (std::vector<std::string>{"7.0", "7.0"}));
  Vector nulls = Vector::ConstantNull({type_oid::kNumeric});
  ASSERT_TRUE(ScaleNumbers(10, &nulls));
  EXPECT_TRUE(nulls.IsNull(9));
}

TEST(ScaledNumbers, WhatDoesNotFitStaysEncoded) {
  for (const std::vector<std::string>& texts : std::vector<std::vector<std::string>>{
           {"1.0", "1.00"}, {"1", "NaN"}, {"Infinity"}, {"1", "9223372036854775808"}}) {
    Vector vector = Numerics(texts);
    EXPECT_FALSE(ScaleNumbers(texts.size(), &vector)) << texts[0];
    EXPECT_EQ(Texts(vector, texts.size()), texts);
  }
}

TEST(ScaledNumbers, ScalesRiseWhileTheyFit) {
  Vector vector = Numerics({"1.5", "", "-2.5"});
  ASSERT_TRUE(ScaleNumbers(3, &vector));
  ASSERT_TRUE(RaiseScale(4, 3, &vector));
  EXPECT_EQ(vector.At<int64_t>(2), -25000);
  EXPECT_FALSE(RaiseScale(30, 3, &vector));
  EncodeNumbers(3, &vector);
  EXPECT_EQ(Texts(vector, 3), (std::vector<std::string>{"1.5000", "", "-2.5000"}));
}

}  // namespace
}  // namespace helios
