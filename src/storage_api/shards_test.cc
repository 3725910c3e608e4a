#include "storage_api/shards.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <optional>
#include <string>

#include "common/base/codec.h"
#include "common/types/io.h"

namespace helios::hidb {
namespace {

// Values of a key as texts; none: NULL.
struct Part {
  Oid type;
  std::optional<std::string> text;
};

std::string Encode(const std::vector<Part>& parts, std::vector<KeyColumn>* columns) {
  std::string key;
  columns->clear();
  for (const Part& part : parts) {
    const KeyColumn& column = columns->emplace_back(SqlType{part.type});
    Vector value{SqlType{part.type}};
    value.SetNull(0);
    if (part.text.has_value()) {
      value = Vector{SqlType{part.type}};
      EXPECT_TRUE(ParseText({part.type}, *part.text, TextFormat(), &value, 0).ok());
    }
    EXPECT_TRUE(AppendKey(column, value, 0, &key).ok());
  }
  return key;
}

Slot SlotOf(const std::vector<Part>& parts) {
  std::vector<KeyColumn> columns;
  const std::string key = Encode(parts, &columns);
  return SlotOfKey(columns, key);
}

// The published ones, in docs/formats/shards.md.
TEST(ShardsTest, SlotsAreThoseOfTheSpecification) {
  for (const Oid integer : {type_oid::kInt2, type_oid::kInt4, type_oid::kInt8}) {
    EXPECT_EQ(SlotOf({{integer, "0"}}), 10383);
    EXPECT_EQ(SlotOf({{integer, "1"}}), 43916);
    EXPECT_EQ(SlotOf({{integer, "-1"}}), 53698);
    EXPECT_EQ(SlotOf({{integer, std::nullopt}}), 9126);
    EXPECT_EQ(SlotOf({{integer, "1"}, {type_oid::kText, "abc"}}), 43407);
  }
  EXPECT_EQ(SlotOf({{type_oid::kInt4, "1000000"}}), 39285);
  EXPECT_EQ(SlotOf({{type_oid::kInt8, "1000000"}}), 39285);
  EXPECT_EQ(SlotOf({{type_oid::kText, ""}}), 45575);
  EXPECT_EQ(SlotOf({{type_oid::kText, "abc"}}), 63382);
  EXPECT_EQ(SlotOf({{type_oid::kVarchar, "abc"}}), 63382);
  EXPECT_EQ(SlotOf({{type_oid::kNumeric, "1.50"}}), 21775);
  EXPECT_EQ(SlotOf({{type_oid::kUuid, "123e4567-e89b-12d3-a456-426614174000"}}), 37149);
}

TEST(ShardsTest, ShardsAreThoseOfTheSpecification) {
  struct Example {
    Slot slot;
    std::vector<uint32_t> shards;
  };
  const std::vector<uint32_t> counts = {1, 2, 3, 4, 8, 16, 64, 1000};
  const std::vector<Example> examples = {
      {0, {0, 0, 0, 0, 0, 0, 0, 0}},        {1, {0, 0, 0, 0, 6, 6, 55, 549}},
      {2, {0, 0, 0, 3, 6, 15, 62, 338}},    {1000, {0, 0, 0, 0, 5, 13, 53, 93}},
      {32768, {0, 1, 1, 3, 7, 10, 23, 23}}, {65535, {0, 0, 0, 0, 0, 0, 52, 874}},
  };
  for (const Example& example : examples) {
    for (size_t i = 0; i < counts.size(); ++i) {
      EXPECT_EQ(ShardOfSlot(example.slot, counts[i]), example.shards[i])
          << "slot " << example.slot << " of " << counts[i];
    }
  }
}

TEST(ShardsTest, SlotsAreSpreadEvenlyAndMoveToNewShardsAlone) {
  constexpr uint32_t kSlotCount = 1 << 16;
  std::vector<uint32_t> before(kSlotCount, 0);
  for (uint32_t shard_count = 2; shard_count <= 64; ++shard_count) {
    std::vector<uint32_t> slots(shard_count, 0);
    for (uint32_t slot = 0; slot < kSlotCount; ++slot) {
      const uint32_t shard = ShardOfSlot(static_cast<Slot>(slot), shard_count);
      ASSERT_LT(shard, shard_count);
      if (shard != before[slot]) {
        ASSERT_EQ(shard, shard_count - 1);
      }
      before[slot] = shard;
      ++slots[shard];
    }
    const double part = static_cast<double>(kSlotCount) / shard_count;
    for (const uint32_t count : slots) EXPECT_LT(std::abs(count / part - 1), 0.06) << shard_count;
  }
}

// Keys as applications number their rows. A hash that favoured some of them would leave shards
// empty.
TEST(ShardsTest, NumbersThatFollowEachOtherAreSpreadEvenly) {
  constexpr int kRowCount = 20'000;
  constexpr uint32_t kShardCount = 16;
  const KeyColumn column({type_oid::kInt8});
  for (const int64_t step : {1, 2, 10, 256, 1000, 65536, 1 << 22}) {
    std::vector<int> rows(kShardCount, 0);
    std::string key;
    for (int64_t row = 0; row < kRowCount; ++row) {
      key.clear();
      ASSERT_TRUE(AppendKey(column, Value::Int8(row * step), &key).ok());
      ++rows[ShardOfSlot(SlotOfKey({&column, 1}, key), kShardCount)];
    }
    for (const int count : rows) {
      EXPECT_NEAR(count, kRowCount / kShardCount, kRowCount / kShardCount / 5) << step;
    }
  }
}

TEST(ShardsTest, TheSlotOfARowIsThatOfItsShardKey) {
  const std::vector<Part> row = {{type_oid::kBytea, "\\x610062"},
                                 {type_oid::kJsonb, "[1, \"x\"]"},
                                 {type_oid::kInt4, "7"},
                                 {type_oid::kNumeric, "-0.5"}};
  ShardMap map;
  const std::string key = Encode(row, &map.row_key);
  for (const std::vector<uint32_t>& columns :
       std::vector<std::vector<uint32_t>>{{0}, {1}, {2}, {3}, {0, 2}, {2, 0}, {3, 1, 2}}) {
    map.slot_columns = columns;
    std::vector<Part> shard_key;
    shard_key.reserve(columns.size());
    for (const uint32_t column : columns) shard_key.push_back(row[column]);
    EXPECT_EQ(map.SlotOfRow(key), SlotOf(shard_key));
  }
}

TEST(ShardsTest, RowIdsEndInTheSlot) {
  const ShardMap map;
  std::string key;
  AppendBigEndian<uint64_t>(&key, uint64_t{5} << 16 | 4711);
  EXPECT_EQ(map.SlotOfRow(key), 4711);
}

TEST(ShardsTest, GroupsMayHaveSeveralShards) {
  ShardMap map;
  map.groups = {2, 0, 2, 1};
  EXPECT_EQ(map.Groups(), (std::vector<uint32_t>{0, 1, 2}));
  EXPECT_EQ(map.GroupOfSlot(0), 2u);  // Shard 0.
  EXPECT_EQ(map.GroupOfSlot(2), 1u);  // Shard 3.
}

}  // namespace
}  // namespace helios::hidb
