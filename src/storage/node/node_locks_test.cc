// Calls that lock rows or keys, and look at them in the same breath.
#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <vector>

#include "storage/node/internal/test_support.h"
#include "storage/node/node.h"

namespace helios::storage {
namespace {

class NodeLocksTest : public testing::Test {
 protected:
  const std::unique_ptr<Node> node_ = OpenNode(TestOptions("")).value();
};

TEST_F(NodeLocksTest, RowsAreLockedAndReadInOneCallIfTheyAreThere) {
  TestSession session(*node_);
  ASSERT_TRUE(session.Put("a", 1, "one").ok());
  ASSERT_TRUE(session.Commit().ok());
  hidb::LockedRows locked;
  const auto lock = [&](TxnId txn, const std::string& key) {
    hidb::GetRequest read;
    read.table = TestTable();
    read.row_keys = {key};
    read.columns = {0};
    read.view.timestamp = kTimestampMax;
    hidb::RowLockRequest request;
    request.txn = txn;
    request.space = kTableSpace;
    request.keys = read.row_keys;
    request.options.wait = hidb::LockWait::kSkipLocked;
    request.snapshot = kTimestampMax;
    EXPECT_TRUE(node_->LockAndGet(request, read, &locked).ok());
    return !locked.outcomes[0].skipped;
  };
  const TxnId first = node_->BeginTransaction(0);
  EXPECT_TRUE(lock(first, "a"));
  EXPECT_EQ(locked.rows.column(0).At<int32_t>(0), 1);
  EXPECT_TRUE(lock(first, "b"));
  EXPECT_EQ(locked.found, std::vector<bool>{false});
  EXPECT_EQ(node_->LockMark(first), 1u);
  EXPECT_TRUE(lock(node_->BeginTransaction(0), "b"));
  EXPECT_FALSE(lock(node_->BeginTransaction(0), "a"));
  EXPECT_EQ(locked.found, std::vector<bool>{true});
}

TEST_F(NodeLocksTest, TheFirstClaimWithATakenKeyEndsTheRest) {
  TestSession session(*node_);
  ASSERT_TRUE(session.Put("b", 1, "one").ok());
  ASSERT_TRUE(session.Commit().ok());
  const std::vector<std::string> free = {"a"};
  const std::vector<std::string> both = {"a", "b"};
  hidb::RowLockRequest lock;
  lock.txn = node_->BeginTransaction(0);
  lock.snapshot = kTimestampMax;
  const auto claim = [&](std::vector<hidb::KeyClaim> claims) {
    return node_->ClaimKeys(lock, claims, {kTimestampMax}).value();
  };
  EXPECT_EQ(claim({{kTableSpace, TestTable(), free, false}}).claim, 1u);
  const hidb::TakenKeys taken = claim({{kIndexSpace, nullptr, both, false},
                                       {kTableSpace, TestTable(), both, true},
                                       {kTableSpace, TestTable(), both, false},
                                       {kIndexSpace + 1, nullptr, both, false}});
  EXPECT_EQ(taken.claim, 2u);
  EXPECT_EQ(taken.keys, (std::vector<bool>{false, true}));
  // Both in each of the first two spaces.
  EXPECT_EQ(node_->LockMark(lock.txn), 4u);
}

}  // namespace
}  // namespace helios::storage
