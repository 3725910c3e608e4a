// Vector and inverted indexes in a data group, where branches of transactions come later than their
// timestamps say: after readers that have passed them, and after later commits.
#include <algorithm>
#include <vector>

#include "cluster/router/testing/cluster.h"
#include "common/base/codec.h"
#include "common/types/embedding.h"
#include "storage_api/index_fill.h"
#include "storage_api/inverted_index.h"
#include "storage_api/outside_values.h"
#include "storage_api/posting_list.h"

namespace helios::router {
namespace {

using Keys = std::vector<std::string>;

// Both belong to the table of group 1.
constexpr hidb::SpaceId kVectors = 30'001;
constexpr hidb::SpaceId kWords = 30'002;
constexpr hidb::CommandId kCommand = 1;
constexpr std::string_view kWord = "w.";

std::string EntryOf(const std::string& row) { return std::string(kWord) + row; }

class IndexesTest : public testing::Test {
 protected:
  IndexesTest() : cluster_(3, /*is_on_disk=*/true) {
    const hidb::SpaceId indexes[] = {kVectors, kWords};
    cluster_.spaces().Place(indexes, 1);
    Commit([](hidb::WriteSet& writes) { PutRow("a", 1, &writes); });
    // From now on both are in memory.
    EXPECT_EQ(Nearest(kTimestampMax), Keys{"a"});
    EXPECT_EQ(Having(kTimestampMax), Keys{"a"});
  }

  // A row with a vector, and the word.
  static void PutRow(const std::string& key, float x, hidb::WriteSet* writes) {
    RowEncoder encoder({1});
    const std::vector<Value> values = {Value::Int8(1)};
    std::string row;
    encoder.Encode(values, &row);
    EXPECT_TRUE(writes->Put(TestCluster::TableOf(1), key, row, kCommand).ok());
    PutVector(key, x, writes);
    std::string entry;
    AppendVarint(&entry, kWord.size());
    EXPECT_TRUE(writes->Put(kWords, EntryOf(key), entry, kCommand).ok());
  }
  static void PutVector(const std::string& key, float x, hidb::WriteSet* writes,
                        hidb::SpaceId index = kVectors) {
    const std::vector<float> elements = {x, 0};
    const std::string vector = *MakeEmbedding(type_oid::kVector, elements);
    EXPECT_TRUE(writes->Put(index, key, vector, kCommand).ok());
  }
  static void DeleteRow(const std::string& key, hidb::WriteSet* writes) {
    EXPECT_TRUE(writes->Delete(TestCluster::TableOf(1), key, kCommand).ok());
    EXPECT_TRUE(writes->Delete(kVectors, key, kCommand).ok());
    EXPECT_TRUE(writes->Delete(kWords, EntryOf(key), kCommand).ok());
  }
  // The posting list of the word.
  static hidb::IndexEntry ListOf(const Keys& rows) {
    hidb::PostingWriter writer;
    for (const std::string& row : rows) writer.Add(row);
    hidb::IndexEntry list;
    writer.MakeEntry(kWord, &list.key, &list.value);
    return list;
  }

  template <typename Write>
  void Commit(const Write& write) {
    TestTransaction txn(cluster_.router());
    ASSERT_TRUE(txn.Lock(1, "any").ok());
    write(txn.writes());
    const Status status = txn.Commit().status();
    ASSERT_TRUE(status.ok()) << status.ToString();
  }
  // Commits in the groups 1 and 2. The second phase does not reach group 1.
  template <typename Write>
  void CommitLate(const Write& write) {
    const TxnId txn = cluster_.node(0).BeginTransaction(0);
    for (const hidb::GroupId group : {1u, 2u}) {
      ASSERT_TRUE(cluster_.node(group).across_groups().Join(txn, 0).ok());
    }
    hidb::WriteSet writes(&tracker_);
    write(writes);
    hidb::BranchRequest branch;
    branch.txn = txn;
    branch.decider = 2;
    branch.branches = {1};
    branch.writes = &writes;
    ASSERT_TRUE(cluster_.node(1).across_groups().Prepare(branch).ok());
    hidb::CommitRequest request;
    request.txn = txn;
    ASSERT_TRUE(cluster_.node(2).across_groups().Decide(request, branch.branches).ok());
    cluster_.node(0).Abort(txn);
  }

  static hidb::IndexLayout VectorLayout(hidb::SpaceId space = kVectors) {
    hidb::IndexLayout index;
    index.space = space;
    index.vector.emplace();
    index.vector->type = type_oid::kVector;
    index.vector->dimension_count = 2;
    return index;
  }
  // The rows from near to far of 0.
  Keys Nearest(Timestamp timestamp) {
    hidb::ScanRequest request;
    request.index = std::make_shared<const hidb::IndexLayout>(VectorLayout());
    const std::vector<float> zeros = {0, 0};
    request.nearest.emplace().vector = *MakeEmbedding(type_oid::kVector, zeros);
    return Search(std::move(request), timestamp);
  }
  // The rows that have the word.
  Keys Having(Timestamp timestamp) {
    auto index = std::make_shared<hidb::IndexLayout>();
    index->space = kWords;
    index->inverted = true;
    auto query = std::make_shared<hidb::EntryQuery>();
    query->kind = hidb::EntryQuery::Kind::kWord;
    query->word = kWord;
    query->is_exact = true;
    hidb::ScanRequest request;
    request.index = std::move(index);
    request.entries = std::move(query);
    return Search(std::move(request), timestamp);
  }
  Keys Search(hidb::ScanRequest request, Timestamp timestamp) {
    request.table = LayoutOf(1);
    request.with_row_key = true;
    request.view.timestamp = timestamp;
    const auto stream = cluster_.router().Scan(std::move(request));
    if (!stream.ok()) return {stream.status().ToString()};
    Keys keys;
    while (true) {
      Chunk rows;
      if (Status status = (*stream)->Next(&rows); !status.ok()) return {status.ToString()};
      if (rows.row_count() == 0) return keys;
      for (size_t row = 0; row < rows.row_count(); ++row) {
        keys.emplace_back(rows.column(0).View(row));
      }
    }
  }
  // Lets the groups know that nobody reads an old snapshot.
  void RaiseWatermark() {
    EXPECT_TRUE(SumOf(cluster_.router(), 1).ok());
    cluster_.node(1).RunMaintenance();
  }

  TestCluster cluster_;
  MemoryTracker tracker_{"test", 0};
};

TEST_F(IndexesTest, SnapshotsFindWhatABranchHasWrittenLate) {
  const auto before = cluster_.router().AcquireSnapshot().value();
  CommitLate([](hidb::WriteSet& writes) {
    PutRow("b", 3, &writes);
    PutVector("a", 4, &writes);
  });
  const auto between = cluster_.router().AcquireSnapshot().value();
  Commit([](hidb::WriteSet& writes) { PutRow("c", 2, &writes); });
  const auto after = cluster_.router().AcquireSnapshot().value();
  // The first search ends the branch, behind the later commit.
  EXPECT_EQ(Nearest(before->timestamp()), Keys{"a"});
  EXPECT_EQ(Having(before->timestamp()), Keys{"a"});
  EXPECT_EQ(Nearest(after->timestamp()), (Keys{"c", "b", "a"}));
  EXPECT_EQ(Having(after->timestamp()), (Keys{"a", "b", "c"}));
  EXPECT_EQ(Nearest(between->timestamp()), (Keys{"b", "a"}));
  EXPECT_EQ(Having(between->timestamp()), (Keys{"a", "b"}));
  EXPECT_EQ(Nearest(before->timestamp()), Keys{"a"});
  EXPECT_EQ(Having(before->timestamp()), Keys{"a"});
}

TEST_F(IndexesTest, ANewLeaderFindsWhatABranchHasWrittenLate) {
  const auto before = cluster_.router().AcquireSnapshot().value();
  CommitLate([](hidb::WriteSet& writes) {
    PutRow("b", 2, &writes);
    DeleteRow("a", &writes);
  });
  Commit([](hidb::WriteSet& writes) { PutRow("c", 3, &writes); });
  const auto after = cluster_.router().AcquireSnapshot().value();
  cluster_.Replace(1);
  EXPECT_EQ(Nearest(before->timestamp()), Keys{"a"});
  EXPECT_EQ(Having(before->timestamp()), Keys{"a"});
  EXPECT_EQ(Nearest(after->timestamp()), (Keys{"b", "c"}));
  EXPECT_EQ(Having(after->timestamp()), (Keys{"b", "c"}));
}

// Goal: lists are only made below all branches. Whoever creates an index locks no rows, so that
// writers may change them before the lists come.
TEST_F(IndexesTest, DeletionsStayUntilTheListsOfANewIndexHaveCome) {
  Commit([](hidb::WriteSet& writes) {
    for (const char* key : {"b", "c", "d"}) PutRow(key, 1, &writes);
    for (const char* key : {"a", "b", "c", "d"}) {
      EXPECT_TRUE(writes.Delete(kWords, EntryOf(key), kCommand).ok());
    }
  });
  RaiseWatermark();
  ASSERT_TRUE(cluster_.node(1).CollectGarbage(kWords).ok());
  CommitLate([](hidb::WriteSet& writes) {
    const hidb::IndexEntry list = ListOf({"a", "b", "c", "d"});
    EXPECT_TRUE(writes.Put(hidb::OutsideSpace(kWords), list.key, list.value, kCommand).ok());
  });
  Commit([](hidb::WriteSet& writes) {
    DeleteRow("b", &writes);
    PutRow("e", 1, &writes);
  });
  RaiseWatermark();
  ASSERT_TRUE(cluster_.node(1).CollectGarbage(kWords).ok());
  EXPECT_EQ(Having(kTimestampMax), (Keys{"a", "c", "d", "e"}));
}

TEST_F(IndexesTest, AnIndexIsFilledAfterWhatItsSnapshotShows) {
  CommitLate([](hidb::WriteSet& writes) { PutRow("b", 2, &writes); });
  const auto snapshot = cluster_.router().AcquireSnapshot().value();
  Commit([](hidb::WriteSet& writes) { PutRow("c", 3, &writes); });
  const hidb::IndexEntry begin = hidb::BeginFill(snapshot->timestamp());
  ASSERT_TRUE(cluster_.router().FillIndex(kWords, {&begin, 1}).ok());
  EXPECT_EQ(Having(kTimestampMax), Keys{"c"});
  hidb::IndexEntry list = ListOf({"a", "b"});
  list.version = snapshot->timestamp();
  ASSERT_TRUE(cluster_.router().FillIndex(hidb::OutsideSpace(kWords), {&list, 1}).ok());
  EXPECT_EQ(Having(kTimestampMax), (Keys{"a", "b", "c"}));
  EXPECT_EQ(Having(snapshot->timestamp()), (Keys{"a", "b"}));
}

TEST_F(IndexesTest, VectorIndexesTakeTheMemoryOfTheirGroup) {
  constexpr hidb::SpaceId kNewIndex = 30'003;
  constexpr uint64_t kTooMany = 1'000'000'000;
  cluster_.spaces().Place({&kNewIndex, 1}, 1);
  const hidb::IndexLayout index = VectorLayout(kNewIndex);
  Commit([](hidb::WriteSet& writes) { PutVector("a", 1, &writes, kNewIndex); });
  uint64_t total_count = 0;
  const auto note = [&](uint64_t, uint64_t total) { total_count = total; };
  ASSERT_TRUE(cluster_.router().OpenVectorIndex(index, {.progress = note}).ok());
  EXPECT_EQ(total_count, 1u);
  const auto check = [&](uint64_t count) {
    return cluster_.router().CheckVectorMemory(index, count);
  };
  EXPECT_TRUE(check(10).ok());
  EXPECT_TRUE(check(kTooMany).Is(ErrorCode::kOutOfMemory));
  cluster_.Cut(1);
  EXPECT_TRUE(check(10).Is(ErrorCode::kConnectionFailure));
}

// Goal: each group has the entries of its own rows, and all build the index.
TEST_F(IndexesTest, AShardedTableHasAnIndexInEachGroup) {
  constexpr hidb::SpaceId kRows = 40'000;
  constexpr hidb::SpaceId kEntries = 40'001;
  constexpr uint64_t kRowCount = 60;
  auto shards = std::make_shared<hidb::ShardMap>();
  shards->groups = {0, 1, 2, 1, 2, 0};
  cluster_.spaces().PlaceShards(kRows, {&kEntries, 1}, shards);
  const auto snapshot = cluster_.router().AcquireSnapshot().value();
  std::vector<hidb::IndexEntry> entries;
  for (uint64_t id = 1; id <= kRowCount; ++id) {
    const std::vector<float> elements = {static_cast<float>(id), 0};
    hidb::IndexEntry& entry = entries.emplace_back();
    AppendBigEndian<uint64_t>(&entry.key, id);
    entry.value = *MakeEmbedding(type_oid::kVector, elements);
    entry.version = snapshot->timestamp();
    entry.slot = shards->SlotOfRow(entry.key);
  }
  ASSERT_TRUE(cluster_.router().FillIndex(kEntries, entries).ok());
  const auto is_in = [&](hidb::GroupId group, const std::string& key) {
    const hidb::ReadView view{.timestamp = snapshot->timestamp()};
    return cluster_.node(group).Exists(kEntries, {key, key + '\0'}, view, nullptr).value();
  };
  for (const hidb::IndexEntry& entry : entries) {
    for (hidb::GroupId group = 0; group < 3; ++group) {
      EXPECT_EQ(is_in(group, entry.key), group == shards->GroupOfSlot(entry.slot));
    }
  }
  uint64_t done_count = 0;
  const auto note = [&](uint64_t done, uint64_t) { done_count = std::max(done_count, done); };
  const hidb::IndexLayout index = VectorLayout(kEntries);
  ASSERT_TRUE(cluster_.router().OpenVectorIndex(index, {.progress = note}).ok());
  EXPECT_EQ(done_count, kRowCount);
  EXPECT_TRUE(cluster_.router().CheckVectorMemory(index, kRowCount).ok());

  const hidb::IndexEntry begin = hidb::BeginFill(snapshot->timestamp());
  ASSERT_TRUE(cluster_.router().FillIndex(kEntries, {&begin, 1}).ok());
  for (const hidb::IndexEntry& entry : entries) {
    EXPECT_FALSE(is_in(shards->GroupOfSlot(entry.slot), entry.key));
  }
}

}  // namespace
}  // namespace helios::router
