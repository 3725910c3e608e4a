// A table that is spread over groups reads as one that lies in one group.
#include "cluster/router/gather.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <numeric>
#include <set>
#include <string>
#include <vector>

#include "cluster/router/testing/cluster.h"
#include "common/types/codec/key_codec.h"
#include "storage_api/row_filters.h"
#include "storage_api/scan_steps.h"

namespace helios::router {
namespace {

using Ids = std::vector<int64_t>;

constexpr hidb::SpaceId kTable = 30'000;
constexpr hidb::SpaceId kIndex = 30'001;
constexpr size_t kGroupCount = 4;  // Group 0 has no rows.

std::string KeyOf(int64_t id) {
  std::string key;
  EXPECT_TRUE(AppendKey(KeyColumn({type_oid::kInt8}), Value::Int8(id), &key).ok());
  return key;
}
hidb::KeyRange RangeOf(int64_t id) { return {KeyOf(id), KeyPrefixEnd(KeyOf(id))}; }

// (id int8 primary key, name text). The index orders rows by their last digit.
std::shared_ptr<const hidb::TableLayout> Table() {
  auto table = std::make_shared<hidb::TableLayout>();
  table->space = kTable;
  table->columns.push_back({1, {type_oid::kInt8}, PhysicalType::kInt64, std::nullopt});
  table->columns.push_back({2, {type_oid::kText}, PhysicalType::kVarlen, std::nullopt});
  table->key_columns = {0};
  table->shard_columns = {0};
  return table;
}
std::shared_ptr<const hidb::IndexLayout> Index() {
  auto index = std::make_shared<hidb::IndexLayout>();
  index->space = kIndex;
  return index;
}
std::string NameOf(int64_t id) { return "the name of row " + std::to_string(id); }

class GatherTest : public testing::Test {
 protected:
  GatherTest() : cluster_(kGroupCount) {
    auto shards = std::make_shared<hidb::ShardMap>();
    shards->row_key = {KeyColumn({type_oid::kInt8})};
    shards->slot_columns = {0};
    shards->groups = {1, 2, 3, 2};
    shards_ = std::move(shards);
  }

  hidb::Slot SlotOf(int64_t id) const { return shards_->SlotOfRow(KeyOf(id)); }
  hidb::GroupId GroupOf(int64_t id) const { return shards_->GroupOfSlot(SlotOf(id)); }

  void Put(int64_t id, TestTransaction* txn) const {
    RowEncoder encoder({1, 2});
    const std::vector<Value> values = {Value::Int8(id), Value::Text(NameOf(id))};
    std::string row;
    encoder.Encode(values, &row);
    const std::string digit = std::to_string(id % 10);
    std::string entry;
    AppendVarint(&entry, digit.size());
    hidb::WriteSet& writes = txn->writes();
    ASSERT_TRUE(writes.Put(kTable, KeyOf(id), row, txn->command(), SlotOf(id)).ok());
    ASSERT_TRUE(writes.Put(kIndex, digit + KeyOf(id), entry, txn->command(), SlotOf(id)).ok());
  }
  // Puts each row into its group, as if that had all of the table.
  void Fill(const Ids& ids) {
    const std::vector<hidb::SpaceId> spaces = {kTable, kIndex};
    for (hidb::GroupId group = 1; group < kGroupCount; ++group) {
      cluster_.spaces().Place(spaces, group);
      TestTransaction txn(cluster_.router());
      for (const int64_t id : ids) {
        if (GroupOf(id) == group) Put(id, &txn);
      }
      ASSERT_TRUE(txn.Commit().ok());
    }
    cluster_.spaces().PlaceShards(kTable, {&kIndex, 1}, shards_);
  }
  static Ids Numbers(int64_t count) {
    Ids ids(static_cast<size_t>(count));
    std::iota(ids.begin(), ids.end(), 0);
    return ids;
  }

  static hidb::ScanRequest Request() {
    hidb::ScanRequest request;
    request.table = Table();
    request.ranges = {{}};
    request.columns = {0, 1};
    request.view.timestamp = kTimestampMax;
    return request;
  }
  // The ids of the rows, as they come.
  Ids Read(hidb::ScanRequest request) {
    Ids ids;
    const auto stream = cluster_.router().Scan(std::move(request)).value();
    Chunk rows;
    while (true) {
      const Status status = stream->Next(&rows);
      EXPECT_TRUE(status.ok()) << status.ToString();
      if (rows.row_count() == 0) break;
      for (size_t row = 0; row < rows.row_count(); ++row) {
        ids.push_back(rows.column(0).At<int64_t>(row));
        EXPECT_EQ(rows.column(1).View(row), NameOf(ids.back()));
      }
    }
    reports_ = stream->group_reports();
    return ids;
  }
  // The groups that `call` has asked, but for group 0, which gives the others their time.
  template <typename Call>
  std::set<hidb::GroupId> GroupsOf(Call call) {
    std::set<hidb::GroupId> groups;
    cluster_.OnFind([&groups](hidb::GroupId group) {
      if (group != 0) groups.insert(group);
    });
    call();
    cluster_.OnFind(nullptr);
    return groups;
  }

  TestCluster cluster_;
  std::shared_ptr<const hidb::ShardMap> shards_;
  std::vector<hidb::GroupReport> reports_;  // Of the last Read.
};

TEST_F(GatherTest, RowsComeInTheOrderOfTheirKeys) {
  Ids ids = Numbers(5000);
  Fill(ids);
  EXPECT_EQ(Read(Request()), ids);
  ASSERT_EQ(reports_.size(), 3u);
  EXPECT_EQ(reports_[0].row_count + reports_[1].row_count + reports_[2].row_count, ids.size());
  for (const hidb::GroupReport& report : reports_) EXPECT_GT(report.row_count, 1000u);
  hidb::ScanRequest request = Request();
  request.with_row_key = true;
  EXPECT_EQ(Read(request), ids);
  request.reverse = true;
  std::ranges::reverse(ids);
  EXPECT_EQ(Read(request), ids);
  request.limit = 3000;
  ids.resize(3000);
  EXPECT_EQ(Read(request), ids);
}

TEST_F(GatherTest, RowsComeInTheOrderOfAnIndex) {
  Ids ids = Numbers(3000);
  Fill(ids);
  std::ranges::stable_sort(ids, {}, [](int64_t id) { return id % 10; });
  hidb::ScanRequest request = Request();
  request.index = Index();
  EXPECT_EQ(Read(request), ids);
  request.reverse = true;
  std::ranges::reverse(ids);
  EXPECT_EQ(Read(request), ids);
}

TEST_F(GatherTest, RowsMayComeInAnyOrder) {
  const Ids ids = Numbers(3000);
  Fill(ids);
  hidb::ScanRequest request = Request();
  request.any_order = true;
  Ids found = Read(request);
  std::ranges::sort(found);
  EXPECT_EQ(found, ids);
  request.limit = 100;
  EXPECT_EQ(Read(request).size(), 100u);
}

TEST_F(GatherTest, GroupsWithoutRowsHaveNothingToSay) {
  Ids ids;
  for (int64_t id = 0; id < 100; ++id) {
    if (GroupOf(id) == 2) ids.push_back(id);
  }
  Fill(ids);
  EXPECT_EQ(Read(Request()), ids);
  hidb::ScanRequest request = Request();
  request.any_order = true;
  EXPECT_EQ(Read(std::move(request)), ids);
}

TEST_F(GatherTest, ATransactionSeesItsOwnWritesOnce) {
  Fill(Numbers(50));
  TestTransaction txn(cluster_.router());
  for (int64_t id = 50; id < 100; ++id) Put(id, &txn);
  for (int64_t id = 0; id < 10; ++id) {
    ASSERT_TRUE(txn.writes().Delete(kTable, KeyOf(id), txn.command(), SlotOf(id)).ok());
  }
  Ids expected = Numbers(100);
  expected.erase(expected.begin(), expected.begin() + 10);
  hidb::ScanRequest request = Request();
  request.view = {kTimestampMax, &txn.writes(), txn.command() + 1};
  EXPECT_EQ(Read(request), expected);
  request.slot = SlotOf(70);
  const Ids of_slot = Read(request);
  EXPECT_EQ(std::ranges::count(of_slot, 70), 1);
  for (const int64_t id : of_slot) EXPECT_EQ(GroupOf(id), GroupOf(70));
}

TEST_F(GatherTest, OnlyGroupsThatCanHaveTheRowsAreAsked) {
  Fill(Numbers(100));
  hidb::ScanRequest request = Request();
  EXPECT_EQ(GroupsOf([&] { Read(request); }), (std::set<hidb::GroupId>{1, 2, 3}));
  request.slot = SlotOf(7);
  EXPECT_EQ(GroupsOf([&] { Read(request); }), std::set<hidb::GroupId>{GroupOf(7)});
  request.slot.reset();
  request.ranges = {RangeOf(7)};
  EXPECT_EQ(GroupsOf([&] { EXPECT_EQ(Read(request), Ids{7}); }),
            std::set<hidb::GroupId>{GroupOf(7)});
  request.ranges.clear();
  Ids wanted;
  std::set<hidb::GroupId> groups;
  for (int64_t id = 20; id < 23; ++id) {
    request.ranges.push_back(RangeOf(id));
    wanted.push_back(id);
    groups.insert(GroupOf(id));
  }
  EXPECT_EQ(GroupsOf([&] { EXPECT_EQ(Read(request), wanted); }), groups);
}

TEST_F(GatherTest, FiltersOfOperatorsLearnWhatGroupsHaveDropped) {
  Fill(Numbers(1000));
  hidb::FirstRowsFilter first(/*column=*/0, SortOrder{});
  first.Start(/*row_count=*/1);
  auto work = std::make_shared<hidb::PartialWork>();
  work->row_filters = {&first};
  hidb::ScanRequest request = Request();
  request.work = std::move(work);
  const Ids found = Read(std::move(request));
  EXPECT_EQ(std::ranges::count(found, 0), 1);
  EXPECT_GT(first.dropped_count(), 0u);
  EXPECT_EQ(found.size() + first.dropped_count(), 1000u);
}

// The caller then carries them out.
TEST_F(GatherTest, StepsThatGroupsCannotCarryOutAreRefused) {
  Fill(Numbers(10));
  auto steps = std::make_shared<hidb::ScanSteps>();
  steps->list.emplace_back(hidb::LimitStep());
  expr::EvalContext context;
  hidb::ScanRequest request = Request();
  request.steps = std::move(steps);
  request.context = &context;
  EXPECT_EQ(cluster_.router().Scan(std::move(request)).value(), nullptr);
}

TEST_F(GatherTest, AGroupThatIsGoneIsAnError) {
  Fill(Numbers(100));
  cluster_.Cut(2);
  const auto stream = cluster_.router().Scan(Request()).value();
  Chunk rows;
  Status status;
  do {
    status = stream->Next(&rows);
  } while (status.ok() && rows.row_count() > 0);
  EXPECT_TRUE(status.Is(ErrorCode::kConnectionFailure)) << status.ToString();
  cluster_.Heal();
}

// --- other reads

TEST_F(GatherTest, KeysAreFoundInTheOrderAsked) {
  Fill(Numbers(50));
  hidb::GetRequest request;
  request.table = Table();
  request.columns = {1};
  request.view.timestamp = kTimestampMax;
  Ids expected;
  for (int64_t id = 70; id > 0; id -= 3) {
    request.row_keys.push_back(KeyOf(id));
    if (id < 50) expected.push_back(id);
  }
  Chunk rows;
  std::vector<bool> found;
  ASSERT_TRUE(cluster_.router().Get(request, &rows, &found).ok());
  ASSERT_EQ(found.size(), request.row_keys.size());
  EXPECT_EQ(static_cast<size_t>(std::ranges::count(found, true)), expected.size());
  EXPECT_FALSE(found.front());
  EXPECT_TRUE(found.back());
  ASSERT_EQ(rows.row_count(), expected.size());
  for (size_t row = 0; row < expected.size(); ++row) {
    EXPECT_EQ(rows.column(0).View(row), NameOf(expected[row]));
  }
  request.row_keys = {KeyOf(100), KeyOf(101), KeyOf(102), KeyOf(103)};
  ASSERT_TRUE(cluster_.router().Get(request, &rows, &found).ok());
  EXPECT_EQ(rows.row_count(), 0u);
  EXPECT_EQ(rows.column_count(), 1u);
}

TEST_F(GatherTest, TheSmallestKeyOfAllGroupsExists) {
  Fill(Numbers(50));
  const hidb::ReadView view{.timestamp = kTimestampMax};
  Router& router = cluster_.router();
  for (int64_t id = 0; id < 50; ++id) {
    std::string key;
    EXPECT_TRUE(router.Exists(kTable, {KeyOf(id), ""}, view, &key).value());
    EXPECT_EQ(key, KeyOf(id));
  }
  EXPECT_TRUE(router.Exists(kIndex, {"3", "4"}, view, nullptr).value());
  EXPECT_FALSE(router.Exists(kTable, {KeyOf(50), ""}, view, nullptr).value());
  const auto look = [&] { EXPECT_TRUE(router.Exists(kTable, RangeOf(7), view, nullptr).value()); };
  EXPECT_EQ(GroupsOf(look), std::set<hidb::GroupId>{GroupOf(7)});
}

TEST_F(GatherTest, ThePartsOfARangeCoverIt) {
  Fill(Numbers(2000));
  std::vector<hidb::KeyRange> parts =
      cluster_.router().SplitRange(kTable, {}, /*part_count=*/4).value();
  if (parts.empty()) parts.emplace_back();  // It is too small.
  Ids all;
  for (const hidb::KeyRange& part : parts) {
    hidb::ScanRequest request = Request();
    request.ranges = {part};
    for (const int64_t id : Read(std::move(request))) all.push_back(id);
  }
  EXPECT_EQ(all, Numbers(2000));
}

}  // namespace
}  // namespace helios::router
