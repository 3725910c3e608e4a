// Reads of several groups, while a row goes from one of them to another that has answered already.
#include <functional>
#include <memory>
#include <utility>

#include "cluster/router/testing/sharded_table.h"

namespace helios::router {
namespace {

constexpr hidb::GroupId kGroupCount = 3;
constexpr int64_t kNumber = 7;

class MomentTest : public testing::Test {
 protected:
  MomentTest()
      : cluster_(kGroupCount),
        shards_(PlaceShardedTable(cluster_, kGroupCount)),
        old_id_(IdIn(*shards_, 2)),
        new_id_(IdIn(*shards_, 1)) {
    ShardedTransaction txn(cluster_, shards_);
    EXPECT_TRUE(txn.Insert(old_id_, kNumber).ok());
    EXPECT_TRUE(txn.Commit().ok());
    RouterOptions options;
    options.groups = &cluster_;
    options.spaces = &cluster_.spaces();
    // Each call at once. So the groups are asked in turn, and the last one after the move.
    options.run_beside = [this](const std::function<void()>& task) {
      task();
      if (++call_count_ == 2) Move();
      return true;
    };
    reader_ = Router::Open(options).value();
  }

  void Move() {
    ShardedTransaction txn(cluster_, shards_);
    EXPECT_TRUE(txn.Delete(old_id_, kNumber).ok());
    EXPECT_TRUE(txn.Put(new_id_, kNumber).ok());
    EXPECT_TRUE(txn.Commit().ok());
  }

  TestCluster cluster_;
  const std::shared_ptr<const hidb::ShardMap> shards_;
  const int64_t old_id_;
  const int64_t new_id_;
  int call_count_ = 0;
  std::unique_ptr<Router> reader_;
};

TEST_F(MomentTest, ItsUniqueValueIsThere) {
  const std::string parts = IntegerKey(kNumber);
  std::string entry;
  EXPECT_TRUE(reader_
                  ->Exists(kShardedIndex, {parts, KeyPrefixEnd(parts)},
                           {.timestamp = kTimestampMax}, &entry)
                  .value());
  EXPECT_GE(call_count_, 2);
  EXPECT_EQ(entry, parts + IntegerKey(old_id_));
}

TEST_F(MomentTest, AScanShowsItOnce) {
  EXPECT_EQ(RowsIn(*reader_), (ShardedRows{{old_id_, kNumber}}));
  EXPECT_GE(call_count_, 2);
  EXPECT_EQ(RowsIn(*reader_), (ShardedRows{{new_id_, kNumber}}));
}

}  // namespace
}  // namespace helios::router
