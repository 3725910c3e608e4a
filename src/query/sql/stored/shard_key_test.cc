#include "query/sql/stored/shard_key.h"

#include <gtest/gtest.h>

#include "common/catalog/databases.h"
#include "common/catalog/type_lookup.h"

namespace helios::sql {
namespace {

// (customer text, id integer, data json), with the primary key (id).
catalog::Table MakeTable() {
  catalog::Table table;
  table.name = "t";
  table.columns = {{.number = 1, .name = "customer", .type = {type_oid::kText}},
                   {.number = 2, .dropped = true},
                   {.number = 3, .name = "id", .type = {type_oid::kInt4}},
                   {.number = 4, .name = "Data", .type = {type_oid::kJson}}};
  table.primary_key = {3};
  return table;
}

class ShardKeyTest : public testing::Test {
 protected:
  Status Check(const catalog::Table& table) { return CheckShardKey(table, *snapshot_, types_); }

  const std::shared_ptr<const catalog::Snapshot> snapshot_ = catalog::EmptySnapshot();
  const catalog::CatalogTypeLookup types_{snapshot_, {}};
};

TEST_F(ShardKeyTest, NamesBecomeNumbersAndComeBackAsTheyAreNow) {
  catalog::Table table = MakeTable();
  EXPECT_EQ(ReadShardKey(" ID,customer ", table).value(), "3 1");
  EXPECT_EQ(ReadShardKey("\"Data\"", table).value(), "4");
  table.options["shard_key"] = "3 1";
  table.columns[0].name = "The customer";
  EXPECT_EQ(ShowShardKey(table), "id, \"The customer\"");
  EXPECT_EQ(ShardKeyOf(table), (std::vector<int16_t>{3, 1}));
}

TEST_F(ShardKeyTest, WithoutItsColumnsTheOptionIsThePrimaryKey) {
  catalog::Table table = MakeTable();
  table.options["shard_key"] = "2";
  EXPECT_EQ(ShowShardKey(table), "");
  EXPECT_EQ(ShardKeyOf(table), (std::vector<int16_t>{3}));
}

TEST_F(ShardKeyTest, AListThatIsNoneIsRefused) {
  const catalog::Table table = MakeTable();
  for (const char* text : {"", ",", "id,", "id id", "id;", "\"id", "data", "id, id", "id DESC"}) {
    EXPECT_TRUE(ReadShardKey(text, table).status().Is(ErrorCode::kInvalidParameterValue)) << text;
  }
}

TEST_F(ShardKeyTest, AKeyOutsideOfThePrimaryKeyIsToldTheWayOut) {
  catalog::Table table = MakeTable();
  table.options["shard_key"] = "1";
  const Status refused = Check(table);
  EXPECT_TRUE(refused.Is(ErrorCode::kFeatureNotSupported));
  EXPECT_EQ(refused.info().hint,
            "Use PRIMARY KEY (customer, id) and UNIQUE (id). UNIQUE works on any column.");
  table.primary_key = {3, 1};
  EXPECT_TRUE(Check(table).ok());
  table.primary_key.clear();
  EXPECT_TRUE(Check(table).ok());
  table.options["shard_key"] = "4";
  EXPECT_TRUE(Check(table).Is(ErrorCode::kInvalidParameterValue));  // json has no keys.
}

TEST_F(ShardKeyTest, TheMapFindsTheShardKeyInTheKeysOfRows) {
  catalog::Table table = MakeTable();
  EXPECT_EQ(MakeShardMap(table, types_), nullptr);
  table.shard_groups = {2, 2};  // One group.
  EXPECT_EQ(MakeShardMap(table, types_), nullptr);
  table.shard_groups = {2, 1};
  table.primary_key = {3, 1};
  table.options["shard_key"] = "1";
  const std::shared_ptr<const hidb::ShardMap> by_customer = MakeShardMap(table, types_);
  EXPECT_EQ(by_customer->row_key.size(), 2u);
  EXPECT_EQ(by_customer->slot_columns, (std::vector<uint32_t>{1}));
  EXPECT_EQ(by_customer->groups, table.shard_groups);

  table.primary_key.clear();
  const std::shared_ptr<const hidb::ShardMap> by_row_id = MakeShardMap(table, types_);
  EXPECT_TRUE(by_row_id->row_key.empty());
  EXPECT_TRUE(by_row_id->slot_columns.empty());
}

TEST_F(ShardKeyTest, AUniqueIndexWithTheShardKeyTellsTheShard) {
  catalog::Table table = MakeTable();
  table.shard_groups = {2, 1};
  table.primary_key = {3, 1};
  table.options["shard_key"] = "1";
  catalog::Index index;
  index.unique = true;
  const auto map_of = [&](std::vector<catalog::IndexKey> keys) {
    index.keys = std::move(keys);
    return MakeValueMap(table, index, *snapshot_, types_);
  };
  const auto by_value = map_of({{.column = 3}, {.column = 1}});
  ASSERT_NE(by_value, nullptr);
  EXPECT_EQ(by_value->row_key.size(), 2u);
  EXPECT_EQ(by_value->slot_columns, (std::vector<uint32_t>{1}));
  EXPECT_EQ(by_value->groups, table.shard_groups);
  EXPECT_EQ(map_of({{.column = 3}}), nullptr);
  EXPECT_EQ(map_of({{.column = 1, .descending = true}}), nullptr);
  index.unique = false;
  EXPECT_EQ(map_of({{.column = 1}}), nullptr);
}

}  // namespace
}  // namespace helios::sql
