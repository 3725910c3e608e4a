// Groups that vanish between the steps of a commit, and answers that do not arrive.
#include <atomic>
#include <functional>
#include <optional>
#include <vector>

#include "cluster/router/testing/cluster.h"
#include "common/sys/metrics.h"

namespace helios::router {
namespace {

constexpr size_t kGroupCount = 3;
constexpr int64_t kTotal = 300;

class FaultsTest : public testing::Test {
 protected:
  FaultsTest() : cluster_(kGroupCount, /*is_on_disk=*/true) {
    TestTransaction txn(cluster_.router());
    for (hidb::GroupId group = 0; group < kGroupCount; ++group) {
      EXPECT_TRUE(txn.Add(group, "a", kTotal / kGroupCount).ok());
    }
    EXPECT_TRUE(txn.Commit().ok());
    // Until the second phase is over.
    cluster_.CloseRouter();
    cluster_.OpenRouter();
  }
  std::optional<int64_t> Read(hidb::GroupId group) {
    TestTransaction txn(cluster_.router());
    return txn.Read(group, "a").value();
  }
  // Each group has ended what was left: nobody holds a lock.
  void ExpectUnlocked() {
    TestTransaction txn(cluster_.router());
    for (hidb::GroupId group = 0; group < kGroupCount; ++group) {
      const Status status = txn.Lock(group, "a", hidb::LockWait::kNoWait);
      EXPECT_TRUE(status.ok()) << "group " << group << ": " << status.ToString();
    }
  }
  // Moves one from the first of the groups to each other one, and arms a fault before the commit.
  // Then everything restarts, and all or nothing must be there.
  void Move(const std::vector<hidb::GroupId>& groups, const std::function<void()>& arm,
            const std::function<void()>& disarm) {
    const std::optional<int64_t> before = Read(groups.back());
    Status status;
    {
      TestTransaction txn(cluster_.router());
      const auto count = static_cast<int64_t>(groups.size()) - 1;
      EXPECT_TRUE(txn.Add(groups[0], "a", -count).ok());
      for (size_t i = 1; i < groups.size(); ++i) EXPECT_TRUE(txn.Add(groups[i], "a", 1).ok());
      arm();
      status = txn.Commit().status();
    }
    cluster_.CloseRouter();
    disarm();
    cluster_.Restart();
    cluster_.RunMaintenance();
    EXPECT_EQ(SumOf(cluster_.router(), kGroupCount).value(), kTotal);
    const bool has_moved = Read(groups.back()) == *before + 1;
    if (!status.Is(ErrorCode::kStatementCompletionUnknown)) {
      EXPECT_EQ(has_moved, status.ok()) << status.ToString();
    }
    ExpectUnlocked();
  }
  // Whether the commit had so many calls of the victim.
  bool MoveAndCut(const std::vector<hidb::GroupId>& groups, hidb::GroupId victim, int call_max) {
    std::atomic<int> call_count = 0;
    Move(
        groups,
        [&] {
          cluster_.OnFind([&](hidb::GroupId group) {
            if (group == victim && ++call_count == call_max) cluster_.Cut(victim);
          });
        },
        [&] { cluster_.OnFind(nullptr); });
    return call_count >= call_max;
  }
  bool MoveAndLose(const std::vector<hidb::GroupId>& groups, hidb::GroupId victim, int call) {
    bool was_lost = false;
    Move(
        groups, [&] { cluster_.service(victim).LoseAnswer(call); },
        [&] { was_lost = cluster_.service(victim).StopLosing(); });
    return was_lost;
  }

  TestCluster cluster_;
};

constexpr int kCallsMax = 20;
const std::vector<std::vector<hidb::GroupId>> kTransfers = {{0, 1, 2}, {1, 2}};

TEST_F(FaultsTest, AGroupThatVanishesLeavesAllOrNothing) {
  for (const std::vector<hidb::GroupId>& groups : kTransfers) {
    for (const hidb::GroupId victim : {1u, 2u}) {
      int call = 1;
      while (call <= kCallsMax && MoveAndCut(groups, victim, call)) ++call;
      EXPECT_GT(call, 2);
      EXPECT_LE(call, kCallsMax);
    }
  }
}

TEST_F(FaultsTest, ALostAnswerLeavesAllOrNothing) {
  for (const std::vector<hidb::GroupId>& groups : kTransfers) {
    for (const hidb::GroupId victim : {1u, 2u}) {
      int call = 1;
      while (call <= kCallsMax && MoveAndLose(groups, victim, call)) ++call;
      EXPECT_GE(call, 2);
      EXPECT_LE(call, kCallsMax);
    }
  }
}

TEST_F(FaultsTest, ANewLeaderRefusesTransactionsWhoseLocksItLacks) {
  TestTransaction txn(cluster_.router());
  ASSERT_TRUE(txn.Add(1, "a", 1).ok());
  cluster_.Replace(1);
  EXPECT_TRUE(txn.Commit().status().Is(ErrorCode::kSerializationFailure));
}

TEST_F(FaultsTest, AnAbortThatDoesNotArriveIsMadeUpFor) {
  {
    TestTransaction txn(cluster_.router());
    ASSERT_TRUE(txn.Add(1, "a", 1).ok());
    cluster_.Cut(1);
  }
  cluster_.Heal();
  TestTransaction other(cluster_.router());
  EXPECT_TRUE(other.Lock(1, "a", hidb::LockWait::kNoWait).Is(ErrorCode::kLockNotAvailable));
  cluster_.RunMaintenance();
  EXPECT_TRUE(other.Lock(1, "a", hidb::LockWait::kNoWait).ok());
}

// A branch in group 1 whose server has vanished before or after the decision in group 2.
class BranchTest : public FaultsTest {
 protected:
  TxnId Prepare() {
    hidb::StorageService& first = cluster_.node(0);
    const TxnId txn = first.BeginTransaction(0);
    for (const hidb::GroupId group : {1u, 2u}) {
      EXPECT_TRUE(cluster_.node(group).across_groups().Join(txn, 0).ok());
    }
    hidb::WriteSet writes(&tracker_);
    Encode(1, 7, &writes);
    hidb::BranchRequest branch;
    branch.txn = txn;
    branch.decider = 2;
    branch.branches = {1};
    branch.writes = &writes;
    const Status status = cluster_.node(1).across_groups().Prepare(branch);
    EXPECT_TRUE(status.ok()) << status.ToString();
    return txn;
  }
  void Encode(hidb::GroupId group, int64_t number, hidb::WriteSet* writes) {
    RowEncoder encoder({1});
    const std::vector<Value> values = {Value::Int8(number)};
    std::string row;
    encoder.Encode(values, &row);
    EXPECT_TRUE(writes->Put(TestCluster::TableOf(group), "b", row, 1).ok());
  }
  std::map<std::string, int64_t> RowsAt(Timestamp timestamp) {
    return ReadAll(cluster_.router(), 1, timestamp).value();
  }

  MemoryTracker tracker_{"test", 0};
};

TEST_F(BranchTest, IsListedWhileItsDecidingGroupIsAway) {
  const TxnId txn = Prepare();
  cluster_.Cut(2);
  const std::vector<hidb::InDoubtBranch> listed = cluster_.router().prepared().ListInDoubt();
  ASSERT_EQ(listed.size(), 1u);
  EXPECT_EQ(listed[0].txn, txn);
  EXPECT_EQ(listed[0].group, 1u);
  EXPECT_EQ(listed[0].decider, 2u);
  cluster_.Heal();
  cluster_.node(0).Abort(txn);
  cluster_.RunMaintenance();
  cluster_.RunMaintenance();
  EXPECT_TRUE(cluster_.router().prepared().ListInDoubt().empty());
}

TEST_F(FaultsTest, MetricsCountOutcomesAndMissedDecisions) {
  const auto& committed =
      sys::Metrics().AddCounter("heliosdb_two_phase_commits_total", "", {{"outcome", "committed"}});
  const auto& missed =
      sys::Metrics().AddCounter("heliosdb_two_phase_second_phase_failures_total", "");
  const uint64_t committed_before = committed.value(), missed_before = missed.value();
  MoveAndLose({0, 1}, 1, kCallsMax);
  EXPECT_EQ(committed.value(), committed_before + 1);
  EXPECT_EQ(missed.value(), missed_before);
  MoveAndLose({0, 1}, 1, 2);
  EXPECT_EQ(missed.value(), missed_before + 1);
}

TEST_F(BranchTest, ReadersFinishWhatIsCommitted) {
  const TxnId txn = Prepare();
  const auto before = cluster_.router().AcquireSnapshot().value();
  EXPECT_EQ(RowsAt(before->timestamp()).size(), 1u);
  EXPECT_EQ(RowsAt(kTimestampMax).size(), 1u);
  cluster_.Replace(1);
  EXPECT_EQ(RowsAt(kTimestampMax).size(), 1u);
  hidb::WriteSet writes(&tracker_);
  Encode(2, 8, &writes);
  hidb::CommitRequest request;
  request.txn = txn;
  request.writes = &writes;
  const Result<Timestamp> timestamp =
      cluster_.node(2).across_groups().Decide(request, std::vector<hidb::GroupId>{1});
  ASSERT_TRUE(timestamp.ok()) << timestamp.status().ToString();
  EXPECT_GT(*timestamp, before->timestamp());
  cluster_.Replace(2);
  EXPECT_EQ(RowsAt(before->timestamp()).size(), 1u);
  const auto after = cluster_.router().AcquireSnapshot().value();
  EXPECT_EQ(RowsAt(after->timestamp()).size(), 2u);
  EXPECT_EQ(RowsAt(kTimestampMax).size(), 2u);
  EXPECT_EQ(RowsAt(before->timestamp()).size(), 1u);
  cluster_.node(0).Abort(txn);
}

TEST_F(BranchTest, WhatHasEndedWithoutADecisionIsRolledBack) {
  const TxnId txn = Prepare();
  cluster_.node(0).Abort(txn);
  // Its locks are still there, until the deciding group has ended it.
  cluster_.RunMaintenance();
  cluster_.RunMaintenance();
  EXPECT_EQ(RowsAt(kTimestampMax).size(), 1u);
  EXPECT_EQ(cluster_.node(1).across_groups().OldestBranch().value().value(), ~uint64_t{0});
}

TEST_F(BranchTest, DecisionsStayUntilAllBranchesHaveEnded) {
  constexpr int64_t kLongUs = 1'000 * sys::kMicrosPerSecond;
  const TxnId txn = Prepare();
  hidb::CommitRequest request;
  request.txn = txn;
  ASSERT_TRUE(cluster_.node(2).across_groups().Decide(request, std::vector<hidb::GroupId>{1}).ok());
  const auto is_known = [&] {
    const hidb::Decision decision = cluster_.node(2).across_groups().AskOutcome(txn, 0).value();
    return decision.outcome == hidb::Decision::Outcome::kCommitted;
  };
  cluster_.node(2).RunMaintenance();  // Its age counts from here.
  cluster_.clock().Advance(kLongUs);
  cluster_.node(2).RunMaintenance();
  EXPECT_TRUE(is_known());
  cluster_.node(1).RunMaintenance();
  EXPECT_EQ(RowsAt(kTimestampMax).size(), 2u);
  cluster_.node(2).RunMaintenance();
  EXPECT_FALSE(is_known());
  cluster_.node(0).Abort(txn);
}

}  // namespace
}  // namespace helios::router
