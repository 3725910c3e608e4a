#include "storage/node/internal/garbage_collector.h"

#include <gtest/gtest.h>

#include "storage/kv/open.h"
#include "storage/node/columnar/columnar_versions.h"
#include "storage/node/internal/key_format.h"
#include "storage/node/internal/local_keys.h"
#include "storage/node/internal/test_support.h"

namespace helios::storage {
namespace {

constexpr hidb::SpaceId kSpace = 7;
constexpr Timestamp kWatermark = 1000;

// A store whose filter is the collector's, without a node around them.
class GarbageCollectorTest : public testing::Test {
 protected:
  GarbageCollectorTest()
      : collector_(std::make_shared<GarbageCollector>(
            [this] { return std::min(kWatermark, staged_.Lowest() - 1); }, staged_,
            [this](hidb::SpaceId) { return row_count_; })) {
    kv::RocksDbOptions options;
    options.directory = directory_.path();
    options.memory_bytes = 32 << 20;
    options.reserved_disk_bytes = 0;
    options.compaction_filter = collector_->FilterFactory();
    auto store = kv::OpenRocksDb(options);
    HELIOS_CHECK(store.ok());
    store_ = std::move(*store);
    columnar_ = ColumnarVersions::Open(*store_).value();
    log_ = MakeStoreLog(*store_);
    collector_->SetStore(store_.get(), columnar_.get(), log_.get());
  }

  static std::string KeyOf(std::string_view key, Timestamp version) {
    std::string stored = SpacePrefix(kSpace);
    stored.append(key);
    AppendVersion(&stored, version);
    return stored;
  }
  void Put(std::string_view key, Timestamp version, Origin origin,
           std::optional<std::string_view> row = "row") {
    std::string value;
    EncodeVersionValue(row, origin, &value);
    const auto batch = store_->NewBatch();
    batch->Put(kv::Family::kRows, KeyOf(key, version), value);
    ASSERT_TRUE(store_->Write(batch.get(), false).ok());
  }
  // What a transaction stages: versions of these keys, with the record of their extent.
  void Stage(Timestamp version, const std::vector<std::string>& keys) {
    staged_.Add({&version, 1}, TxnId());
    const std::vector<StagedExtent> extents = {{kSpace, keys.front(), keys.back()}};
    const auto batch = store_->NewBatch();
    batch->Put(kv::Family::kLocal, StagedKey(version), EncodeExtents(extents));
    ASSERT_TRUE(store_->Write(batch.get(), false).ok());
    for (const std::string& key : keys) Put(key, version, Origin::kStage);
  }
  uint64_t row_count_ = 0;
  // All in files of the last level, as after a long time.
  void SettleFiles() { ASSERT_TRUE(store_->CompactRange(kv::Family::kRows, {}, {}).ok()); }
  bool Has(std::string_view key, Timestamp version) {
    kv::PinnedValue value;
    return store_->Get(kv::Family::kRows, KeyOf(key, version), &value).value();
  }

  const sys::TemporaryDirectory directory_;
  StagedRegistry staged_;
  const std::shared_ptr<GarbageCollector> collector_;
  std::unique_ptr<ColumnarVersions> columnar_;
  std::unique_ptr<CommitLog> log_;
  std::unique_ptr<kv::KvStore> store_;
};

// A compaction need not read the deletion of what it meets: what an undone update has left in an
// old file must not pass for the newest version of its row.
TEST_F(GarbageCollectorTest, AnUndoneUpdateHidesNothing) {
  Put("a", 10, Origin::kCommit);
  Stage(20, {"a"});
  SettleFiles();
  collector_->Sweep({20});
  ASSERT_TRUE(collector_->Run([] { return false; }).ok());
  EXPECT_FALSE(Has("a", 20));
  std::unordered_set<std::string> done;
  const std::string end = SpaceEnd(kSpace);
  store_->FilterFiles(
      kv::Family::kRows, {SpacePrefix(kSpace), end}, [] { return false; }, &done);
  EXPECT_FALSE(done.empty());
  EXPECT_TRUE(Has("a", 10));
  EXPECT_FALSE(Has("a", 20));
}

// It counts for the collector, which reads what is deleted too.
TEST_F(GarbageCollectorTest, WhatACommittedUpdateHidesIsCollected) {
  Put("a", 10, Origin::kCommit);
  Stage(20, {"a"});
  staged_.Remove(std::vector<Timestamp>{20});
  SettleFiles();
  EXPECT_TRUE(Has("a", 10));
  ASSERT_TRUE(collector_->CollectSpace(kSpace, [] { return false; }).ok());
  EXPECT_FALSE(Has("a", 10));
  EXPECT_TRUE(Has("a", 20));
}

// A queue: its first rows go, and readers begin where its first key could be.
TEST_F(GarbageCollectorTest, ReadersJumpOverWhatItHasEmptied) {
  Gaps gaps;
  collector_->SetGaps(&gaps);
  Put("a", 10, Origin::kCommit);
  for (int i = 100; i < 200; ++i) {
    Put("b" + std::to_string(i), 20, Origin::kCommit, std::nullopt);
  }
  Put("c", 10, Origin::kCommit);
  ASSERT_TRUE(collector_->CollectSpace(kSpace, [] { return false; }).ok());
  std::string begin = SpacePrefix(kSpace).append("b");
  EXPECT_TRUE(gaps.MoveBegin(kWatermark, &begin).has_value());
  EXPECT_EQ(begin, SpacePrefix(kSpace).append("c"));
}

// Whoever has read a small part of a large table knows little of what a collection costs.
TEST_F(GarbageCollectorTest, DeadVersionsAreWeighedAgainstTheWholeTable) {
  row_count_ = 1'000'000;
  collector_->NoteDead(kSpace, 10'000, 200);
  collector_->NoteDead(kSpace, 10'000, 0);
  EXPECT_FALSE(collector_->HasWork());
  collector_->NoteDead(kSpace, 200'000, 0);
  EXPECT_TRUE(collector_->HasWork());
}

// A compaction may end after the node has gone that the counts are of.
TEST_F(GarbageCollectorTest, AsksNobodyWhoHasGone) {
  row_count_ = 1'000'000;
  collector_->ForgetRowCounts();
  collector_->NoteDead(kSpace, 10'000, 0);
  EXPECT_TRUE(collector_->HasWork());
}

// On a full disk nothing can be deleted by writing: what an undone load has left goes as its files
// are rewritten, and nothing else does.
TEST_F(GarbageCollectorTest, AnUndoneLoadGivesItsSpaceBack) {
  std::vector<std::string> keys;
  for (int number = 0; number < 20'000; ++number) keys.push_back(fmt::format("{:06}", number));
  Put("000500", 10, Origin::kCommit);
  Stage(20, keys);
  Stage(30, {"000400", "000500"});
  SettleFiles();
  collector_->FreeSpace([] { return false; });
  EXPECT_TRUE(Has("000700", 20)) << "nobody has undone it";
  const uint64_t before = store_->GetMetrics().table_file_bytes;
  collector_->Sweep({20});
  collector_->FreeSpace([] { return true; });
  EXPECT_TRUE(Has("000700", 20));
  collector_->FreeSpace([] { return false; });
  EXPECT_FALSE(Has("000700", 20));
  EXPECT_TRUE(Has("000500", 10));
  EXPECT_TRUE(Has("000500", 30));
  EXPECT_LT(store_->GetMetrics().table_file_bytes, before / 10);
}

// What the sweep does not find, it does not name to the other members, where it would come back.
TEST_F(GarbageCollectorTest, InAGroupTheSweepFindsAllThatWasUndone) {
  SharedLog log(*log_);
  collector_->SetStore(store_.get(), columnar_.get(), &log);
  Stage(20, {"a", "b", "c"});
  collector_->Sweep({20});
  SettleFiles();
  collector_->FreeSpace([] { return false; });
  EXPECT_TRUE(Has("b", 20));
  EXPECT_TRUE(collector_->Run([] { return false; }).ok());
  EXPECT_FALSE(Has("b", 20));
  EXPECT_EQ(log.operation_count(), 4u) << "three versions and their record";
  collector_->SetStore(store_.get(), columnar_.get(), log_.get());
}

}  // namespace
}  // namespace helios::storage
