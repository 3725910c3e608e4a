// Ranges with bounds of any type, as users' range types have them.

#include <gtest/gtest.h>

#include "common/types/codec/key_codec.h"
#include "common/types/compare.h"
#include "common/types/io.h"
#include "common/types/range.h"

namespace helios {
namespace {

constexpr Oid kRange = kUserRangeBase | 20000;
constexpr Oid kMultirange = MultirangeOfUserRange(kRange);

// Knows one range type.
class RangeLookup : public TypeLookup {
 public:
  explicit RangeLookup(Oid subtype) {
    type_.kind = UserKind::kRange;
    type_.sql_name = "range_of_user";
    type_.range = {.range = kRange,
                   .multirange = kMultirange,
                   .subtype = subtype,
                   .physical = PhysicalTypeOf(subtype),
                   .order_type = subtype};
  }
  const UserType* FindUserType(Oid oid) const override {
    return oid == kRange || oid == kMultirange ? &type_ : nullptr;
  }
  std::optional<int64_t> EnumKey(Oid, std::string_view) const override { return std::nullopt; }
  std::optional<std::string> EnumLabel(Oid, int64_t) const override { return std::nullopt; }
  Result<Oid> ResolveName(Oid, std::string_view) const override { return kInvalidOid; }
  std::optional<std::string> NameOf(Oid, Oid) const override { return std::nullopt; }

 private:
  UserType type_;
};

struct Sample {
  Oid subtype;
  // Ranges in their order, all of them different.
  std::vector<std::string> ranges;
};

const std::vector<Sample>& Samples() {
  static const std::vector<Sample> samples = {
      {type_oid::kFloat8,
       {"empty", "(,-1.5)", "(,)", "[-1.5,2]", "(-1.5,2)", "[0,NaN]", "[1e+300,)"}},
      {type_oid::kText, {"empty", "(,b)", "[\"\",a]", "[a,b)", "[a,b]", "(a,b]", "[\"a,b\",c)"}},
      {type_oid::kInt4, {"empty", "(,3]", "[-7,1)", "[1,3)", "[1,3]", "(1,3)"}},
      {type_oid::kOid, {"empty", "[1,2)", "[1,4000000000]", "[3000000000,)"}},
      {type_oid::kTime, {"empty", "[09:00:00,17:30:00)", "(09:00:00,)"}},
      {type_oid::kNumeric, {"empty", "(,1.50)", "[1.5,2)", "[1.50,2.0]", "[3,)"}},
      {type_oid::kInterval, {"empty", "[\"1 day\",\"2 days\")", "[\"1 mon\",)"}},
      {type_oid::kBool, {"empty", "[f,t)", "[f,t]", "[t,t]"}},
      {type_oid::kInet, {"empty", "(,10.0.0.1)", "[10.0.0.1,10.0.0.9)", "[::1,)"}},
      {type_oid::kInt4Range, {"empty", "[empty,\"[1,2)\")", "[\"[1,2)\",\"[1,3)\")"}}};
  return samples;
}

TEST(UserRangeTest, TextAndWireFormsComeBack) {
  for (const Sample& sample : Samples()) {
    const RangeLookup lookup(sample.subtype);
    TextFormat format;
    format.lookup = &lookup;
    for (const std::string& text : sample.ranges) {
      SCOPED_TRACE(text);
      const Value value = ParseTextValue({kRange}, text, format).value();
      EXPECT_EQ(FormatTextValue(value, format).value(), text);
      std::string wire;
      ASSERT_TRUE(FormatRangeBinary(kRange, value.bytes(), format, &wire).ok());
      EXPECT_EQ(ParseRangeBinary(kRange, wire, format).value(), value.bytes());
    }
  }
}

TEST(UserRangeTest, ValuesAndTheirKeysHaveOneOrder) {
  for (const Sample& sample : Samples()) {
    const RangeLookup lookup(sample.subtype);
    TextFormat format;
    format.lookup = &lookup;
    const KeyColumn column({kRange}, PhysicalType::kVarlen, SortOrder());
    std::string last;
    std::string last_key;
    for (const std::string& text : sample.ranges) {
      SCOPED_TRACE(text);
      const Value value = ParseTextValue({kRange}, text, format).value();
      std::string key;
      ASSERT_TRUE(AppendKey(column, value, &key).ok());
      if (!last.empty()) {
        EXPECT_LT(CompareRanges(last, value.bytes()), 0);
        EXPECT_LT(last_key, key);
      }
      Vector decoded({kRange}, PhysicalType::kVarlen);
      std::string_view rest = key;
      ASSERT_TRUE(DecodeKey(column, &rest, &decoded, 0).ok());
      EXPECT_TRUE(rest.empty());
      EXPECT_EQ(CompareRanges(decoded.View(0), value.bytes()), 0);
      EXPECT_EQ(HashRanges(decoded.View(0)), HashRanges(value.bytes()));
      last = value.bytes();
      last_key = key;
    }
  }
}

TEST(UserRangeTest, OperatorsNeedNoCatalog) {
  const RangeLookup lookup(type_oid::kFloat8);
  TextFormat format;
  format.lookup = &lookup;
  const auto parse = [&](Oid type, std::string_view text) {
    return ParseRangeText(type, text, format).value();
  };
  const auto show = [&](std::string_view ranges) {
    std::string text;
    EXPECT_TRUE(FormatRangeText(kMultirange, ranges, format, &text).ok());
    return text;
  };
  const std::string all = parse(kRange, "(,)");
  const std::string some = parse(kMultirange, "{[1.5,2),[2,3],(7,8)}");
  EXPECT_EQ(show(some), "{[1.5,3],(7,8)}");
  EXPECT_EQ(show(IntersectMultiranges(all, some)), "{[1.5,3],(7,8)}");
  EXPECT_EQ(show(SubtractMultirange(all, some)), "{(,1.5),(3,7],[8,)}");
  EXPECT_TRUE(RangesContain(all, some));
  EXPECT_FALSE(RangesOverlap(some, parse(kRange, "(3,7]")));
}

}  // namespace
}  // namespace helios
