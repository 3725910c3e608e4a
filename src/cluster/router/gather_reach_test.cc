#include "cluster/router/gather_reach.h"

#include <gtest/gtest.h>

#include <set>
#include <string>

#include "common/types/codec/key_codec.h"

namespace helios::router {
namespace {

const KeyColumn kNameColumn({type_oid::kText});
const KeyColumn kNumberColumn({type_oid::kInt4});

std::string Key(const std::string& text) {
  std::string key;
  EXPECT_TRUE(AppendKey(kNameColumn, Value::Text(text), &key).ok());
  return key;
}
std::string Key(const std::string& text, int32_t number) {
  std::string key = Key(text);
  EXPECT_TRUE(AppendKey(kNumberColumn, Value::Int4(number), &key).ok());
  return key;
}
hidb::KeyRange AllWith(const std::string& prefix) { return {prefix, KeyPrefixEnd(prefix)}; }

// (name text, number int4, note text) with the primary key (name, number), sharded by a column.
class ReachTest : public testing::Test {
 protected:
  ReachTest() {
    shards_.row_key = {kNameColumn, kNumberColumn};
    shards_.slot_columns = {0};
    for (uint32_t group = 0; group < 16; ++group) shards_.groups.push_back(group);
    table_->space = 1;
    for (const Oid type : {type_oid::kText, type_oid::kInt4, type_oid::kText}) {
      const auto id = static_cast<uint16_t>(table_->columns.size() + 1);
      table_->columns.push_back({id, {type}, PhysicalTypeOf(type), std::nullopt});
    }
    table_->key_columns = {0, 1};
    table_->shard_columns = {0};
  }

  // Of a range of row keys or, with an index, of its entries. Several groups: -1.
  int GroupOf(const hidb::KeyRange& range, std::shared_ptr<const hidb::IndexLayout> index = {}) {
    hidb::ScanRequest request;
    request.table = table_;
    request.index = std::move(index);
    request.ranges = {range};
    const std::vector<GroupRanges> reach = ReachOf(request, shards_);
    if (reach.size() == 1) return static_cast<int>(reach[0].group);
    EXPECT_EQ(reach.size(), 16u);
    return -1;
  }
  int GroupOfName(const std::string& name) const {
    return static_cast<int>(shards_.GroupOfSlot(shards_.SlotOfRow(Key(name, 0))));
  }
  static hidb::IndexPart Part(int32_t column, Oid type, bool descending = false) {
    hidb::IndexPart part;
    part.type = {type};
    part.physical = PhysicalTypeOf(type);
    part.descending = descending;
    part.column = column;
    return part;
  }

  hidb::ShardMap shards_;
  const std::shared_ptr<hidb::TableLayout> table_ = std::make_shared<hidb::TableLayout>();
};

TEST_F(ReachTest, KeysWithOneShardKeyLieInOneGroup) {
  for (const std::string name : {"", "a", "a longer name"}) {
    const int group = GroupOfName(name);
    EXPECT_EQ(GroupOf(AllWith(Key(name))), group);
    EXPECT_EQ(GroupOf(AllWith(Key(name, 5))), group);
    EXPECT_EQ(GroupOf({Key(name, 5), Key(name, 9)}), group);
    EXPECT_EQ(GroupOf({Key(name, 5), KeyPrefixEnd(Key(name))}), group);
  }
}

TEST_F(ReachTest, OtherKeysMayLieAnywhere) {
  EXPECT_EQ(GroupOf({}), -1);
  EXPECT_EQ(GroupOf({Key("a"), ""}), -1);
  EXPECT_EQ(GroupOf({Key("a", 5), Key("b", 5)}), -1);
  // All names that begin with "a".
  const std::string beginning = Key("a").substr(0, 2);
  EXPECT_EQ(GroupOf(AllWith(beginning)), -1);
}

TEST_F(ReachTest, AllColumnsOfTheShardKeyAreNeeded) {
  shards_.slot_columns = {1};
  EXPECT_EQ(GroupOf(AllWith(Key("a"))), -1);
  const hidb::Slot slot = shards_.SlotOfRow(Key("a", 5));
  EXPECT_EQ(GroupOf(AllWith(Key("a", 5))), static_cast<int>(shards_.GroupOfSlot(slot)));
  EXPECT_EQ(GroupOf(AllWith(Key("b", 5))), static_cast<int>(shards_.GroupOfSlot(slot)));
}

TEST_F(ReachTest, EachRangeGoesToItsGroup) {
  hidb::ScanRequest request;
  request.table = table_;
  std::set<int> groups;
  for (char name = 'a'; name <= 'e'; ++name) {
    request.ranges.push_back(AllWith(Key(std::string(1, name))));
    groups.insert(GroupOfName(std::string(1, name)));
  }
  size_t range_count = 0;
  const std::vector<GroupRanges> reach = ReachOf(request, shards_);
  EXPECT_EQ(reach.size(), groups.size());
  for (const GroupRanges& one : reach) {
    range_count += one.ranges.size();
    for (const hidb::KeyRange& range : one.ranges) {
      EXPECT_EQ(GroupOf(range), static_cast<int>(one.group));
    }
  }
  EXPECT_EQ(range_count, request.ranges.size());
  request.ranges.push_back({Key("f"), ""});
  EXPECT_EQ(ReachOf(request, shards_).size(), 16u);
}

TEST_F(ReachTest, ARowIdTellsItsGroup) {
  shards_.row_key.clear();
  shards_.slot_columns.clear();
  const std::string row_id("\0\0\0\0\0\1\2\3", 8);
  EXPECT_EQ(GroupOf(AllWith(row_id)), static_cast<int>(shards_.GroupOfSlot(0x203)));
  EXPECT_EQ(GroupOf(AllWith(row_id.substr(0, 7))), -1);
  EXPECT_EQ(GroupOf({row_id, ""}), -1);
}

// In another order than row keys have.
TEST_F(ReachTest, AnIndexOnTheShardKeyTellsTheGroupToo) {
  auto index = std::make_shared<hidb::IndexLayout>();
  index->parts = {Part(1, type_oid::kInt4), Part(0, type_oid::kText, /*descending=*/true)};
  std::string entry;
  ASSERT_TRUE(AppendKey(kNumberColumn, Value::Int4(5), &entry).ok());
  EXPECT_EQ(GroupOf(AllWith(entry), index), -1);
  const KeyColumn descending({type_oid::kText}, SortOrder{.descending = true});
  ASSERT_TRUE(AppendKey(descending, Value::Text("a"), &entry).ok());
  EXPECT_EQ(GroupOf(AllWith(entry), index), GroupOfName("a"));
  auto other = std::make_shared<hidb::IndexLayout>();
  other->parts = {Part(2, type_oid::kText)};
  EXPECT_EQ(GroupOf(AllWith(Key("a")), other), -1);
}

}  // namespace
}  // namespace helios::router
