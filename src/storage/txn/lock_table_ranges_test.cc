#include <gtest/gtest.h>

#include <random>
#include <thread>

#include "storage/txn/lock_table.h"
#include "storage_api/range_locks.h"

namespace helios::txn {

namespace {

class RangeLockTest : public ::testing::Test {
 protected:
  Result<bool> Take(TxnId txn, hidb::KeyRange range, bool is_exclusive = true,
                    hidb::LockWait wait = hidb::LockWait::kSkipLocked) {
    return table_.LockRow(txn, hidb::kRangeLockSpace, hidb::EncodeRangeLock({7, std::move(range)}),
                          is_exclusive ? hidb::RowLockMode::kUpdate : hidb::RowLockMode::kShare,
                          {.wait = wait});
  }
  LockTable table_{sys::SystemClock(), {}};
};

TEST_F(RangeLockTest, ConflictsAreThoseOfAListOfAllGrants) {
  struct Grant {
    TxnId txn;
    char first, last;
    bool is_exclusive;
    size_t mark;
  };
  const std::array txns = {table_.Begin(), table_.Begin(), table_.Begin()};
  std::vector<Grant> grants;
  std::mt19937 random(1);
  for (int round = 0; round < 20'000; ++round) {
    const TxnId txn = txns[random() % txns.size()];
    if (random() % 5 == 0) {
      const size_t mark = random() % (table_.Mark(txn) + 1);
      table_.ReleaseTo(txn, mark);
      std::erase_if(grants, [&](const Grant& one) { return one.txn == txn && one.mark > mark; });
      continue;
    }
    const auto first = static_cast<char>('A' + random() % 30);
    const auto last = static_cast<char>(first + random() % 6);
    const bool is_exclusive = random() % 2 == 0;
    const bool is_free = std::ranges::none_of(grants, [&](const Grant& one) {
      return one.txn != txn && (one.is_exclusive || is_exclusive) && one.first <= last &&
             first <= one.last;
    });
    ASSERT_EQ(*Take(txn, {{first}, {static_cast<char>(last + 1)}}, is_exclusive), is_free) << round;
    if (is_free) grants.push_back({txn, first, last, is_exclusive, table_.Mark(txn)});
  }
  for (const TxnId txn : txns) table_.End(txn);
  EXPECT_EQ(table_.lock_count(), 0U);
}

TEST_F(RangeLockTest, AWaiterStopsNewcomersButNotWhomItWaitsFor) {
  const TxnId holder = table_.Begin();
  const TxnId waiter = table_.Begin();
  ASSERT_TRUE(*Take(holder, {"a", "b"}));
  ASSERT_TRUE(*Take(waiter, {"x", ""}));
  const std::jthread waiting(
      [&] { EXPECT_TRUE(Take(waiter, {}, true, hidb::LockWait::kWait).ok()); });
  while (table_.wait_count() == 0) std::this_thread::yield();
  EXPECT_FALSE(*Take(table_.Begin(), {"c", "d"}));
  EXPECT_TRUE(*Take(holder, {"c", "d"}));
  EXPECT_TRUE(Take(holder, {"y", "z"}, true, hidb::LockWait::kWait)
                  .status()
                  .Is(ErrorCode::kDeadlockDetected));
  table_.End(holder);
}

TEST_F(RangeLockTest, RestoredRangesHoldAgain) {
  const TxnId holder = table_.Begin();
  ASSERT_TRUE(*Take(holder, {"a", "k"}));
  const auto held = table_.HeldBy(holder);
  table_.End(holder);
  table_.Restore(holder, 0, held);
  EXPECT_FALSE(*Take(table_.Begin(), {"c", "d"}));
  table_.End(holder);
  EXPECT_TRUE(*Take(table_.Begin(), {"c", "d"}));
}

}  // namespace

}  // namespace helios::txn
