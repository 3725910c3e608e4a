#include "query/sql/plan/partition_map.h"

#include <gtest/gtest.h>

#include "common/catalog/snapshot.h"
#include "common/catalog/type_lookup.h"
#include "common/types/io.h"
#include "common/types/text_format.h"

namespace helios::sql::plan {
namespace {

using catalog::PartitionBound;
using catalog::PartitionKey;
using ValueKind = PartitionBound::Value::Kind;

PartitionBound Range(std::vector<PartitionBound::Value> lower,
                     std::vector<PartitionBound::Value> upper) {
  PartitionBound bound;
  bound.lower = std::move(lower);
  bound.upper = std::move(upper);
  return bound;
}

PartitionBound List(std::vector<PartitionBound::Value> values) {
  PartitionBound bound;
  bound.list = std::move(values);
  return bound;
}

PartitionBound Hash(int32_t modulus, int32_t remainder) {
  PartitionBound bound;
  bound.modulus = modulus;
  bound.remainder = remainder;
  return bound;
}

PartitionBound Default() {
  PartitionBound bound;
  bound.is_default = true;
  return bound;
}

class PartitionMapTest : public testing::Test {
 protected:
  std::shared_ptr<const PartitionMap> Make(PartitionKey::Strategy strategy,
                                           const std::vector<Oid>& types,
                                           const std::vector<PartitionBound>& bounds) {
    PartitionKey key;
    key.strategy = strategy;
    for (Oid type : types) {
      PartitionKey::Part part;
      part.column = static_cast<int16_t>(key.parts.size() + 1);
      part.type = {type};
      key.parts.push_back(part);
    }
    std::vector<const PartitionBound*> pointers;
    for (const PartitionBound& bound : bounds) pointers.push_back(&bound);
    auto map = PartitionMap::Make(key, pointers, lookup_);
    EXPECT_TRUE(map.ok()) << map.status().ToString();
    return map.ok() ? *map : nullptr;
  }

  // Of a row with these values; "" is NULL.
  static uint32_t Find(const PartitionMap& map, const std::vector<std::string>& texts) {
    std::vector<Vector> columns;
    for (size_t i = 0; i < texts.size(); ++i) {
      columns.emplace_back(map.columns()[i].type);
      if (texts[i].empty()) {
        columns.back().SetNull(0);
      } else {
        EXPECT_TRUE(
            ParseText(map.columns()[i].type, texts[i], TextFormat(), &columns.back(), 0).ok());
      }
    }
    std::vector<const Vector*> keys;
    for (const Vector& column : columns) keys.push_back(&column);
    const Result<uint32_t> found = map.Find(keys, 0);
    EXPECT_TRUE(found.ok()) << found.status().ToString();
    return found.ok() ? *found : PartitionMap::kNone;
  }

  catalog::CatalogTypeLookup lookup_{catalog::EmptySnapshot(), {}};
};

TEST_F(PartitionMapTest, RangesHoldTheirLowerEndAndNotTheUpperOne) {
  const auto map = Make(PartitionKey::Strategy::kRange, {type_oid::kInt4},
                        {Range({{ValueKind::kValue, "10"}}, {{ValueKind::kValue, "20"}}),
                         Range({{ValueKind::kMinimum, ""}}, {{ValueKind::kValue, "0"}}),
                         Range({{ValueKind::kValue, "20"}}, {{ValueKind::kMaximum, ""}})});
  ASSERT_NE(map, nullptr);
  EXPECT_EQ(Find(*map, {"10"}), 0u);
  EXPECT_EQ(Find(*map, {"19"}), 0u);
  EXPECT_EQ(Find(*map, {"20"}), 2u);
  EXPECT_EQ(Find(*map, {"-2147483648"}), 1u);
  EXPECT_EQ(Find(*map, {"2147483647"}), 2u);
  EXPECT_EQ(Find(*map, {"0"}), PartitionMap::kNone);
  EXPECT_EQ(Find(*map, {""}), PartitionMap::kNone);
}

TEST_F(PartitionMapTest, ABoundOfSeveralValuesEndsAtItsFirstInfinity) {
  const auto map = Make(PartitionKey::Strategy::kRange, {type_oid::kInt4, type_oid::kText},
                        {Range({{ValueKind::kValue, "1"}, {ValueKind::kMinimum, ""}},
                               {{ValueKind::kValue, "1"}, {ValueKind::kValue, "m"}}),
                         Range({{ValueKind::kValue, "1"}, {ValueKind::kValue, "m"}},
                               {{ValueKind::kValue, "3"}, {ValueKind::kMaximum, ""}}),
                         Default()});
  ASSERT_NE(map, nullptr);
  EXPECT_EQ(Find(*map, {"1", "a"}), 0u);
  EXPECT_EQ(Find(*map, {"1", "m"}), 1u);
  EXPECT_EQ(Find(*map, {"3", "zzz"}), 1u);
  EXPECT_EQ(Find(*map, {"4", "a"}), 2u);
  EXPECT_EQ(Find(*map, {"1", ""}), 2u);
}

TEST_F(PartitionMapTest, AListMayNameNull) {
  const auto map = Make(
      PartitionKey::Strategy::kList, {type_oid::kText},
      {List({{ValueKind::kValue, "a"}, {ValueKind::kNull, ""}}), List({{ValueKind::kValue, "b"}})});
  ASSERT_NE(map, nullptr);
  EXPECT_EQ(Find(*map, {""}), 0u);
  EXPECT_EQ(Find(*map, {"b"}), 1u);
  EXPECT_EQ(Find(*map, {"c"}), PartitionMap::kNone);
}

TEST_F(PartitionMapTest, FindsWhatWouldShareRowsWithANewPartition) {
  const auto ranges = Make(PartitionKey::Strategy::kRange, {type_oid::kInt4},
                           {Range({{ValueKind::kValue, "0"}}, {{ValueKind::kValue, "10"}})});
  ASSERT_NE(ranges, nullptr);
  const auto overlap = [this](const PartitionMap& map, const PartitionBound& bound) {
    return map.FindOverlap(bound, lookup_).value();
  };
  EXPECT_EQ(overlap(*ranges, Range({{ValueKind::kValue, "9"}}, {{ValueKind::kMaximum, ""}})), 0u);
  EXPECT_EQ(overlap(*ranges, Range({{ValueKind::kValue, "10"}}, {{ValueKind::kMaximum, ""}})),
            PartitionMap::kNone);
  EXPECT_TRUE(
      ranges->IsEmptyRange(Range({{ValueKind::kValue, "5"}}, {{ValueKind::kValue, "5"}}), lookup_)
          .value());
  const auto hashes = Make(PartitionKey::Strategy::kHash, {type_oid::kInt4}, {Hash(4, 1)});
  ASSERT_NE(hashes, nullptr);
  EXPECT_EQ(overlap(*hashes, Hash(2, 1)), 0u);
  EXPECT_EQ(overlap(*hashes, Hash(8, 5)), 0u);
  EXPECT_EQ(overlap(*hashes, Hash(8, 6)), PartitionMap::kNone);
}

TEST_F(PartitionMapTest, RangesOfKeysLeaveOutPartitions) {
  const auto map = Make(PartitionKey::Strategy::kRange, {type_oid::kInt4},
                        {Range({{ValueKind::kValue, "0"}}, {{ValueKind::kValue, "10"}}),
                         Range({{ValueKind::kValue, "10"}}, {{ValueKind::kValue, "20"}}),
                         Range({{ValueKind::kValue, "20"}}, {{ValueKind::kValue, "30"}})});
  ASSERT_NE(map, nullptr);
  const auto key = [&map](int32_t value) {
    Vector vector{SqlType{type_oid::kInt4}};
    vector.Set<int32_t>(0, value);
    std::string bytes;
    EXPECT_TRUE(AppendKey(map->columns()[0], vector, 0, &bytes).ok());
    return bytes;
  };
  const std::vector<hidb::KeyRange> middle = {{key(10), key(15)}};
  EXPECT_EQ(map->FindAll(middle), (std::vector<bool>{false, true, false}));
  const std::vector<hidb::KeyRange> open = {{key(10), ""}};
  EXPECT_EQ(map->FindAll(open), (std::vector<bool>{false, true, true}));
  EXPECT_EQ(map->FindAll({}), (std::vector<bool>{false, false, false}));
}

}  // namespace
}  // namespace helios::sql::plan
