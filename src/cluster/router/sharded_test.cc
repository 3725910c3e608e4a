// Writes and locks of tables whose rows lie in several groups.
#include <algorithm>
#include <atomic>
#include <set>
#include <thread>
#include <vector>

#include "cluster/router/testing/sharded_table.h"
#include "storage_api/index_fill.h"

namespace helios::router {
namespace {

constexpr hidb::GroupId kGroupCount = 3;

class ShardedTest : public testing::Test {
 protected:
  explicit ShardedTest(bool is_on_disk = false)
      : cluster_(kGroupCount, is_on_disk), shards_(PlaceShardedTable(cluster_, kGroupCount)) {}

  int64_t IdIn(hidb::GroupId group, int64_t first = 1) const {
    return router::IdIn(*shards_, group, first);
  }
  // Of all groups. Ends the test if a group has a row that belongs elsewhere.
  ShardedRows All(Timestamp timestamp = kTimestampMax) {
    ShardedRows all;
    for (hidb::GroupId group = 0; group < kGroupCount; ++group) {
      for (const auto& [id, number] : RowsIn(cluster_.node(group), timestamp)) {
        EXPECT_EQ(shards_->GroupOfSlot(shards_->SlotOfRow(IntegerKey(id))), group) << id;
        all.emplace(id, number);
      }
    }
    return all;
  }
  // Returns when the second phase of all commits is over.
  void Settle() {
    cluster_.CloseRouter();
    cluster_.OpenRouter();
  }
  bool IsLocked(hidb::SpaceId space, int64_t value) {
    ShardedTransaction other(cluster_, shards_);
    return other.Lock(space, {value}, hidb::LockWait::kNoWait)
        .status()
        .Is(ErrorCode::kLockNotAvailable);
  }

  TestCluster cluster_;
  const std::shared_ptr<const hidb::ShardMap> shards_;
};

TEST_F(ShardedTest, RowsAreCommittedInTheirGroups) {
  constexpr int64_t kRowCount = 100;
  ShardedTransaction txn(cluster_, shards_);
  for (int64_t id = 1; id <= kRowCount; ++id) ASSERT_TRUE(txn.Insert(id, -id).ok());
  EXPECT_TRUE(All().empty());
  const auto before = cluster_.router().AcquireSnapshot().value();
  const Result<Timestamp> timestamp = txn.Commit();
  ASSERT_TRUE(timestamp.ok()) << timestamp.status().ToString();
  EXPECT_TRUE(All(before->timestamp()).empty());
  const ShardedRows rows = All();
  ASSERT_EQ(rows.size(), static_cast<size_t>(kRowCount));
  for (const auto& [id, number] : rows) EXPECT_EQ(number, -id);
  // Each group counts its own.
  Settle();
  uint64_t row_count = 0;
  for (hidb::GroupId group = 0; group < kGroupCount; ++group) {
    const uint64_t count = cluster_.node(group).EstimateRows(kShardedTable);
    EXPECT_NEAR(static_cast<double>(count),
                static_cast<double>(RowsIn(cluster_.node(group)).size()), 1);
    row_count += count;
  }
  EXPECT_EQ(row_count, static_cast<uint64_t>(kRowCount));
}

TEST_F(ShardedTest, ARowInOneGroupConcernsNoOther) {
  const int64_t id = IdIn(1);
  std::atomic<int> call_count = 0;
  cluster_.OnFind([&](hidb::GroupId group) { call_count += group == 2 ? 1 : 0; });
  {
    ShardedTransaction txn(cluster_, shards_);
    ASSERT_TRUE(txn.Lock(kShardedTable, {id}).ok());
    ASSERT_TRUE(txn.Put(id, 1).ok());
    ASSERT_TRUE(txn.Commit().ok());
  }
  cluster_.OnFind(nullptr);
  EXPECT_EQ(call_count, 0);
  EXPECT_EQ(All(), (ShardedRows{{id, 1}}));
}

TEST_F(ShardedTest, AGroupSeesOwnWritesThatBelongThere) {
  ShardedTransaction txn(cluster_, shards_);
  ASSERT_TRUE(txn.Insert(IdIn(1), 7).ok());
  for (hidb::GroupId group = 0; group < kGroupCount; ++group) {
    EXPECT_EQ(txn.HasIn(group, 7).value(), group == 1);
  }
}

TEST_F(ShardedTest, DroppedTablesGoInAllGroups) {
  ShardedTransaction txn(cluster_, shards_);
  for (int64_t id = 1; id <= 20; ++id) ASSERT_TRUE(txn.Insert(id, id).ok());
  ASSERT_TRUE(txn.Commit().ok());
  Settle();
  hidb::CommitRequest request;
  request.txn = cluster_.router().BeginTransaction(0);
  request.dropped_spaces = {kShardedTable, kShardedIndex};
  ASSERT_TRUE(cluster_.router().Commit(request).ok());
  Settle();
  for (hidb::GroupId group = 0; group < kGroupCount; ++group) {
    EXPECT_EQ(cluster_.node(group).EstimateRows(kShardedTable), 0u);
  }
}

TEST_F(ShardedTest, AnIndexIsFilledWhereTheRowsAre) {
  constexpr hidb::SpaceId kNewIndex = kShardedIndex + 1;
  cluster_.spaces().PlaceShards(kShardedTable, std::vector{kShardedIndex, kNewIndex}, shards_);
  ShardedTransaction txn(cluster_, shards_);
  for (int64_t id = 1; id <= 20; ++id) ASSERT_TRUE(txn.Insert(id, id).ok());
  const Timestamp version = txn.Commit().value();
  const auto snapshot = cluster_.router().AcquireSnapshot().value();
  const hidb::IndexEntry begin = hidb::BeginFill(snapshot->timestamp());
  ASSERT_TRUE(cluster_.router().FillIndex(kNewIndex, {&begin, 1}).ok());
  std::vector<hidb::IndexEntry> entries;
  for (int64_t id = 1; id <= 20; ++id) {
    const std::string key = IntegerKey(id);
    entries.push_back({key + key, "\x09", version, shards_->SlotOfRow(key)});
  }
  ASSERT_TRUE(cluster_.router().FillIndex(kNewIndex, entries).ok());
  for (int64_t id = 1; id <= 20; ++id) {
    const std::string key = IntegerKey(id);
    for (hidb::GroupId group = 0; group < kGroupCount; ++group) {
      const Result<bool> is_there = cluster_.node(group).Exists(kNewIndex, {key, KeyPrefixEnd(key)},
                                                                {kTimestampMax}, nullptr);
      EXPECT_EQ(is_there.value(), shards_->GroupOfSlot(shards_->SlotOfRow(key)) == group);
    }
  }
}

TEST_F(ShardedTest, SerializableReadsAreValidatedWhereTheyLie) {
  const auto snapshot = cluster_.router().AcquireSnapshot().value();
  const auto commit = [&](int64_t written, const std::function<void(hidb::ReadSet&)>& read) {
    ShardedTransaction txn(cluster_, shards_);
    EXPECT_TRUE(txn.Lock(kShardedTable, {written}).ok());
    EXPECT_TRUE(txn.Put(written, 1).ok());
    hidb::ReadSet reads;
    read(reads);
    hidb::CommitRequest request;
    request.txn = txn.id();
    request.writes = &txn.txn().writes();
    request.reads = &reads;
    request.snapshot = snapshot->timestamp();
    return cluster_.router().Commit(request).status();
  };
  const int64_t here = IdIn(1);
  const auto reads_key = [](int64_t id) {
    return [id](hidb::ReadSet& reads) { reads.AddKey(kShardedTable, IntegerKey(id)); };
  };
  EXPECT_TRUE(commit(IdIn(2), reads_key(here)).ok());
  EXPECT_TRUE(commit(here, reads_key(IdIn(2))).Is(ErrorCode::kSerializationFailure));
  const auto reads_all = [](hidb::ReadSet& reads) { reads.AddRange(kShardedTable, {}); };
  EXPECT_TRUE(commit(here, reads_all).Is(ErrorCode::kSerializationFailure));
  EXPECT_TRUE(commit(here, reads_key(here)).ok());
}

// --- locks

TEST_F(ShardedTest, WhoWantsAValueWaitsForItsHolderInAnyGroup) {
  for (const bool commits : {true, false}) {
    const int64_t number = commits ? 7 : 8;
    ShardedTransaction first(cluster_, shards_);
    ASSERT_TRUE(first.Insert(IdIn(1, number * 1000), number).ok());
    EXPECT_TRUE(IsLocked(kShardedIndex, number));
    std::atomic<bool> has_ended = false;
    Status status;
    std::thread second([&] {
      ShardedTransaction txn(cluster_, shards_);
      status = txn.Insert(IdIn(2, number * 1000), number);
      EXPECT_TRUE(has_ended);
    });
    // It cannot end before: whether it waits already is of no matter.
    has_ended = true;
    if (commits) {
      ASSERT_TRUE(first.Commit().ok());
    } else {
      cluster_.router().ReleaseLocks(first.id(), 0);
    }
    second.join();
    EXPECT_EQ(status.Is(ErrorCode::kUniqueViolation), commits) << status.ToString();
    EXPECT_EQ(status.ok(), !commits) << status.ToString();
  }
}

// Goal: whoever gets the lock on a value sees what its former holder has written, wherever that is,
// also while the second phase of the commit is under way.
TEST_F(ShardedTest, ValuesStayUniqueWhileManyWriteThem) {
  constexpr int kWriterCount = 4;
  constexpr int kTryCount = 150;
  constexpr uint64_t kNumberCount = 40;
  std::atomic<int> row_count = 0;  // Each row comes with another one.
  std::vector<std::thread> threads;
  threads.reserve(kWriterCount);
  for (int writer = 0; writer < kWriterCount; ++writer) {
    threads.emplace_back([&, writer] {
      uint64_t state = 0x9e3779b97f4a7c15 * (writer + 1);
      const auto draw = [&state] {
        state = state * 6364136223846793005 + 1442695040888963407;
        return state >> 33;
      };
      for (int i = 0; i < kTryCount; ++i) {
        ShardedTransaction txn(cluster_, shards_);
        const int64_t id = (writer * kTryCount + i) * 2 + 1;
        const auto number = static_cast<int64_t>(draw() % kNumberCount);
        Status status = txn.Insert(id, number);
        // A second row makes that two groups write, as a rule.
        if (status.ok()) status = txn.Insert(id + 1, 1000 + id);
        if (status.ok()) status = txn.Commit().status();
        EXPECT_TRUE(status.ok() || status.Is(ErrorCode::kUniqueViolation)) << status.ToString();
        if (!status.ok()) continue;
        ++row_count;
        if (draw() % 4 == 0) continue;
        // Somebody else may want the number.
        ShardedTransaction deletion(cluster_, shards_);
        status = deletion.Delete(id + 1, 1000 + id);
        if (status.ok()) status = deletion.Delete(id, number);
        if (status.ok()) status = deletion.Commit().status();
        EXPECT_TRUE(status.ok()) << status.ToString();
        --row_count;
      }
    });
  }
  for (std::thread& thread : threads) thread.join();
  std::set<int64_t> numbers;
  const ShardedRows rows = All();
  for (const auto& [id, number] : rows) EXPECT_TRUE(numbers.insert(number).second) << number;
  EXPECT_EQ(rows.size(), static_cast<size_t>(2 * row_count));
}

// Goal: statements that lock the same rows in the same order do not block each other for ever, as
// in one group.
TEST_F(ShardedTest, OneOrderOfKeysIsFreeOfDeadlocks) {
  constexpr int kWriterCount = 4;
  constexpr int kRoundCount = 100;
  const std::vector<int64_t> ids = {IdIn(2),      IdIn(0),      IdIn(1),
                                    IdIn(1, 100), IdIn(0, 100), IdIn(2, 100)};
  // Each guarded by the lock on its row.
  std::vector<int64_t> counters(ids.size(), 0);
  std::vector<std::thread> threads;
  threads.reserve(kWriterCount);
  for (int writer = 0; writer < kWriterCount; ++writer) {
    threads.emplace_back([&, writer] {
      // A long statement locks its rows part by part.
      const auto cut = ids.begin() + writer + 1;
      for (int round = 0; round < kRoundCount; ++round) {
        ShardedTransaction txn(cluster_, shards_);
        Status status = txn.Lock(kShardedTable, {ids.begin(), cut}).status();
        if (status.ok()) status = txn.Lock(kShardedTable, {cut, ids.end()}).status();
        ASSERT_TRUE(status.ok()) << status.ToString();
        for (int64_t& counter : counters) ++counter;
      }
    });
  }
  for (std::thread& thread : threads) thread.join();
  for (const int64_t counter : counters) EXPECT_EQ(counter, kWriterCount * kRoundCount);
}

TEST_F(ShardedTest, RequestsTellWhichRowsOthersHold) {
  const std::vector<int64_t> ids = {IdIn(2), IdIn(1), IdIn(0), IdIn(1, 100)};
  ShardedTransaction holder(cluster_, shards_);
  ASSERT_TRUE(holder.Lock(kShardedTable, {ids[1], ids[2]}).ok());
  ShardedTransaction txn(cluster_, shards_);
  const auto outcomes = txn.Lock(kShardedTable, ids, hidb::LockWait::kSkipLocked);
  ASSERT_TRUE(outcomes.ok()) << outcomes.status().ToString();
  std::vector<bool> skipped;
  for (const hidb::RowLockOutcome& outcome : *outcomes) skipped.push_back(outcome.skipped);
  EXPECT_EQ(skipped, (std::vector<bool>{false, true, true, false}));
  EXPECT_TRUE(IsLocked(kShardedTable, ids[0]));
  EXPECT_TRUE(IsLocked(kShardedTable, ids[3]));
  EXPECT_TRUE(txn.Lock(kShardedTable, ids, hidb::LockWait::kNoWait)
                  .status()
                  .Is(ErrorCode::kLockNotAvailable));
}

TEST_F(ShardedTest, NewRowsClaimTheirKeysAndValuesInAllGroups) {
  std::vector<int64_t> ids;
  for (int64_t id = 1; id <= 9; ++id) ids.push_back(id);
  {
    ShardedTransaction txn(cluster_, shards_);
    ASSERT_TRUE(txn.Insert(ids[4], 104).ok());
    ASSERT_TRUE(txn.Commit().ok());
  }
  const auto keys_of = [](const std::vector<int64_t>& values) {
    std::vector<std::string> keys;
    keys.reserve(values.size());
    for (const int64_t value : values) keys.push_back(IntegerKey(value));
    return keys;
  };
  const std::vector<std::string> taken_ids = keys_of(ids);
  const std::vector<std::string> new_ids = keys_of({11, 12, 13, 14, 15});
  const std::vector<std::string> numbers = keys_of({101, 102, 103, 104, 105});
  ShardedTransaction txn(cluster_, shards_);
  const auto claim = [&](std::vector<hidb::KeyClaim> claims) {
    hidb::RowLockRequest lock;
    lock.txn = txn.id();
    lock.snapshot = kTimestampMax;
    return cluster_.router().ClaimKeys(lock, claims, {kTimestampMax}).value();
  };
  const std::shared_ptr<const hidb::TableLayout> table = ShardedLayout(shards_);
  hidb::TakenKeys taken =
      claim({{kShardedTable, table, taken_ids, false}, {kShardedIndex, nullptr, numbers, false}});
  EXPECT_EQ(taken.claim, 0u);
  EXPECT_EQ(std::ranges::count(taken.keys, true), 1);
  EXPECT_TRUE(taken.keys.at(4));
  taken = claim({{kShardedTable, table, new_ids, false}, {kShardedIndex, nullptr, numbers, false}});
  EXPECT_EQ(taken.claim, 1u);
  EXPECT_EQ(taken.keys, (std::vector<bool>{false, false, false, true, false}));
  EXPECT_TRUE(IsLocked(kShardedTable, 15));
  EXPECT_TRUE(IsLocked(kShardedIndex, 105));
  // Nobody asks whether they are free.
  taken = claim({{kShardedTable, table, new_ids, false}, {kShardedIndex, nullptr, numbers, true}});
  EXPECT_EQ(taken.claim, 2u);
}

// The shard key is a part of the unique index: here the number is the id.
TEST_F(ShardedTest, ValuesThatTellTheirShardConcernOneGroup) {
  const std::vector<hidb::ShardedSpaces> tables = {
      {kShardedTable, {kShardedIndex}, shards_, {{kShardedIndex, shards_}}}};
  cluster_.spaces().PlaceShards(tables);
  const int64_t id = IdIn(1);
  {
    ShardedTransaction txn(cluster_, shards_);
    ASSERT_TRUE(txn.Insert(id, id).ok());
    ASSERT_TRUE(txn.Commit().ok());
  }
  std::atomic<int> call_count = 0;
  cluster_.OnFind([&](hidb::GroupId group) { call_count += group == 2 ? 1 : 0; });
  const int64_t next_id = IdIn(1, id + 1);
  const auto claim = [&](int64_t row, int64_t value) {
    ShardedTransaction txn(cluster_, shards_);
    const std::vector<std::string> rows = {IntegerKey(row)};
    const std::vector<std::string> values = {IntegerKey(value)};
    const std::vector<hidb::KeyClaim> claims = {
        {kShardedTable, ShardedLayout(shards_), rows, false},
        {kShardedIndex, nullptr, values, false}};
    hidb::RowLockRequest lock;
    lock.txn = txn.id();
    lock.snapshot = kTimestampMax;
    return cluster_.router().ClaimKeys(lock, claims, {kTimestampMax}).value().claim;
  };
  EXPECT_EQ(claim(next_id, next_id), 2u);
  EXPECT_EQ(claim(next_id, id), 1u);
  EXPECT_EQ(claim(id, next_id), 0u);
  const hidb::KeySearch searches[] = {
      {kShardedIndex, {IntegerKey(id), KeyPrefixEnd(IntegerKey(id))}}};
  const auto found = cluster_.router().FindFirst(searches, {kTimestampMax}).value();
  EXPECT_EQ(found[0], IntegerKey(id) + IntegerKey(id));
  cluster_.OnFind(nullptr);
  EXPECT_EQ(call_count, 0);
}

TEST_F(ShardedTest, ClaimsWaitForWhoeverHasOneOfTheKeys) {
  ShardedTransaction holder(cluster_, shards_);
  ASSERT_TRUE(holder.Insert(50, 500).ok());
  hidb::TakenKeys taken;
  std::atomic<bool> has_ended = false;
  std::thread waiter([&] {
    const std::vector<std::string> ids = {IntegerKey(51), IntegerKey(52)};
    const std::vector<std::string> numbers = {IntegerKey(499), IntegerKey(500)};
    const std::vector<hidb::KeyClaim> claims = {{kShardedTable, ShardedLayout(shards_), ids, false},
                                                {kShardedIndex, nullptr, numbers, false}};
    ShardedTransaction txn(cluster_, shards_);
    hidb::RowLockRequest lock;
    lock.txn = txn.id();
    lock.snapshot = kTimestampMax;
    const auto claimed = cluster_.router().ClaimKeys(lock, claims, {kTimestampMax});
    EXPECT_TRUE(has_ended);
    ASSERT_TRUE(claimed.ok()) << claimed.status().ToString();
    taken = *claimed;
  });
  has_ended = true;
  ASSERT_TRUE(holder.Commit().ok());
  waiter.join();
  EXPECT_EQ(taken.claim, 1u);
  EXPECT_EQ(taken.keys, (std::vector<bool>{false, true}));
}

TEST_F(ShardedTest, ASavepointTakesBackWhatItLockedInAllGroups) {
  const std::vector<int64_t> before = {IdIn(0), IdIn(1)};
  const std::vector<int64_t> after = {IdIn(0, 100), IdIn(1, 100), IdIn(2, 100)};
  ShardedTransaction txn(cluster_, shards_);
  ASSERT_TRUE(txn.Lock(kShardedTable, before).ok());
  const uint64_t mark = cluster_.router().LockMark(txn.id());
  ASSERT_TRUE(txn.Lock(kShardedTable, after).ok());
  for (const int64_t id : after) EXPECT_TRUE(IsLocked(kShardedTable, id));
  cluster_.router().ReleaseLocks(txn.id(), mark);
  for (const int64_t id : after) EXPECT_FALSE(IsLocked(kShardedTable, id));
  for (const int64_t id : before) EXPECT_TRUE(IsLocked(kShardedTable, id));
}

TEST_F(ShardedTest, ADeadlockOverShardsEnds) {
  const int64_t first = IdIn(1);
  const int64_t second = IdIn(2);
  ShardedTransaction older(cluster_, shards_);
  ShardedTransaction younger(cluster_, shards_);
  ASSERT_TRUE(older.Lock(kShardedTable, {first}).ok());
  ASSERT_TRUE(younger.Lock(kShardedTable, {second}).ok());
  Status status;
  std::thread waiter([&] { status = older.Lock(kShardedTable, {second}).status(); });
  EXPECT_TRUE(younger.Lock(kShardedTable, {first}).status().Is(ErrorCode::kDeadlockDetected));
  cluster_.router().ReleaseLocks(younger.id(), 0);
  waiter.join();
  EXPECT_TRUE(status.ok()) << status.ToString();
}

// --- large transactions

class ShardedOnDiskTest : public ShardedTest {
 protected:
  ShardedOnDiskTest() : ShardedTest(/*is_on_disk=*/true) {}
};

TEST_F(ShardedOnDiskTest, StagedWritesLieInTheirGroupsAndAppearTogether) {
  constexpr int64_t kPartRows = 30;
  ShardedTransaction txn(cluster_, shards_);
  for (int64_t part = 0; part < 3; ++part) {
    for (int64_t id = part * kPartRows; id < (part + 1) * kPartRows; ++id) {
      ASSERT_TRUE(txn.Insert(id, id).ok());
    }
    if (part < 2) {
      ASSERT_TRUE(cluster_.router().StageWrites(txn.id(), &txn.txn().writes()).ok());
    }
    txn.txn().NextCommand();
  }
  EXPECT_TRUE(All().empty());
  // What is staged is seen by its transaction alone, in whatever group it lies.
  EXPECT_TRUE(txn.Has(0).value());
  EXPECT_TRUE(txn.Has(kPartRows).value());
  txn.txn().writes().RollbackTo(2);
  EXPECT_FALSE(txn.Has(kPartRows).value());
  ASSERT_TRUE(txn.Insert(1000, 1000).ok());
  const Result<Timestamp> timestamp = txn.Commit();
  ASSERT_TRUE(timestamp.ok()) << timestamp.status().ToString();
  const ShardedRows rows = All();
  EXPECT_EQ(rows.size(), static_cast<size_t>(kPartRows + 1));
  EXPECT_TRUE(rows.contains(0));
  EXPECT_TRUE(rows.contains(1000));
  Settle();
  uint64_t row_count = 0;
  for (hidb::GroupId group = 0; group < kGroupCount; ++group) {
    row_count += cluster_.node(group).EstimateRows(kShardedTable);
  }
  EXPECT_EQ(row_count, static_cast<uint64_t>(kPartRows + 1));
}

TEST_F(ShardedOnDiskTest, RowIdsNeverComeTwice) {
  constexpr hidb::SpaceId kWithoutKey = 22'000;
  auto by_row_id = std::make_shared<hidb::ShardMap>();
  by_row_id->groups = shards_->groups;
  cluster_.spaces().PlaceShards(kWithoutKey, {}, by_row_id);
  uint64_t next = 1;
  for (int round = 0; round < 3; ++round) {
    for (const uint64_t count : {uint64_t{1}, uint64_t{2000}, uint64_t{3}}) {
      const Result<uint64_t> first = cluster_.router().AllocateRowIds(kWithoutKey, count);
      ASSERT_TRUE(first.ok()) << first.status().ToString();
      EXPECT_GE(*first, next);
      next = *first + count;
    }
    // A commit in a data group makes the ids durable.
    ShardedTransaction txn(cluster_, shards_);
    ASSERT_TRUE(txn.Insert(IdIn(1, 1000 * (round + 1)), round).ok());
    ASSERT_TRUE(txn.Commit().ok());
    cluster_.Restart();
  }
}

TEST_F(ShardedOnDiskTest, AnAbortLeavesNothingInAnyGroup) {
  {
    ShardedTransaction txn(cluster_, shards_);
    for (int64_t id = 0; id < 30; ++id) ASSERT_TRUE(txn.Insert(id, id).ok());
    ASSERT_TRUE(cluster_.router().StageWrites(txn.id(), &txn.txn().writes()).ok());
    ASSERT_TRUE(txn.Insert(30, 30).ok());
  }
  EXPECT_TRUE(All().empty());
  EXPECT_FALSE(IsLocked(kShardedTable, 5));
  EXPECT_FALSE(IsLocked(kShardedIndex, 30));
  ShardedTransaction txn(cluster_, shards_);
  EXPECT_TRUE(txn.Insert(31, 30).ok());
}

}  // namespace
}  // namespace helios::router
