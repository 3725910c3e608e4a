// The way from a store's log through an archive into a new data directory, without threads and with
// a clock of the test's own.
#include "backup/archive/internal/shipper.h"

#include <gtest/gtest.h>

#include "backup/archive/internal/bases.h"
#include "backup/archive/reader.h"
#include "common/base/codec.h"
#include "common/sys/files.h"

namespace helios::archive {
namespace {

class ShipperTest : public testing::Test {
 protected:
  void TearDown() override {
    shipper_.reset();
    log_.reset();
    data_.reset();
    EXPECT_TRUE(sys::RemoveTree(home_).ok());
  }

  void Start(uint64_t queue_bytes_max = 1 << 20) {
    shipper_.reset();
    log_ = storage::OpenArchivedLog(data_->store(), clock_).value();
    shipper_ = std::make_unique<Shipper>(archive_store_, *log_->archive_queue(), queue_bytes_max);
  }
  Status Ship() { return shipper_->Ship(Shipper::Extent::kNow); }
  // Writes an object, and fails to tell the queue.
  void ShipUnheard() {
    storage::ArchiveQueue deaf(data_->store(), [](const storage::ArchiveOrder&) -> Status {
      return Error(ErrorCode::kIoError).Message("a crash");
    });
    ASSERT_TRUE(deaf.Load().ok());
    ASSERT_FALSE(Shipper(archive_store_, deaf, 1 << 20).Ship(Shipper::Extent::kQueued).ok());
  }
  void TakeBase() {
    ASSERT_TRUE(Ship().ok());
    const Manifest manifest =
        WriteParts(archive_store_, *log_->archive_queue(), shipper_->progress().era_us, [] {
          return false;
        }).value();
    ASSERT_TRUE(Ship().ok());
    ASSERT_TRUE(*archive_store_.Create(BaseName(manifest.time_us), EncodeManifest(manifest)));
  }

  // A second later; returns that moment. Without a value it deletes.
  int64_t Write(kv::Family family, std::string_view key, std::optional<std::string_view> value,
                Timestamp timestamp = 0) {
    clock_.Advance(sys::kMicrosPerSecond);
    const auto batch = log_->NewBatch();
    value.has_value() ? batch->Put(family, key, *value) : batch->Delete(family, key);
    EXPECT_TRUE(log_->Append(batch.get(), {.timestamp = timestamp}).ok());
    return clock_.UnixMicros();
  }
  int64_t Set(std::string_view value) { return Write(kv::Family::kLocal, "k", value); }

  // What the key has in the data of that moment, or the error.
  std::string Restored(std::optional<int64_t> until_us, std::string_view key = "k",
                       kv::Family family = kv::Family::kLocal) {
    const storage::DataStoreOptions target{.directory = fmt::format("{}/{}", home_, ++count_)};
    const auto restored = Reader::Open(location_, nullptr).value()->Restore({target, until_us});
    if (!restored.ok()) return restored.status().info().message;
    const auto data = storage::DataStore::Open(target).value();
    kv::PinnedValue value;
    return *data->store().Get(family, key, &value) ? std::string(value.view()) : "absent";
  }

  static std::string VersionKey(Timestamp timestamp) {
    std::string key("\0\0\x40\0\0\0key", 9);
    AppendBigEndian<uint64_t>(&key, ~timestamp);
    return key;
  }

  const std::string home_ = sys::CreateTemporaryDirectory("archive-test").value();
  const Location location_{.url = home_ + "/archive"};
  sys::ManualClock clock_;
  ArchiveStore archive_store_{location_, nullptr, nullptr};
  std::unique_ptr<storage::DataStore> data_ =
      storage::DataStore::Open({.directory = home_ + "/data"}).value();
  std::unique_ptr<storage::CommitLog> log_;
  std::unique_ptr<Shipper> shipper_;
  int count_ = 0;
};

TEST_F(ShipperTest, ARestoreEndsAtTheMicrosecond) {
  Start();
  Set("before");
  TakeBase();
  const int64_t first_us = Set("first");
  ASSERT_TRUE(Ship().ok());
  EXPECT_EQ(Restored(first_us - 1), "before");
  EXPECT_EQ(Restored(first_us), "first");
}

TEST_F(ShipperTest, AnAdoptedObjectIsTheEndWithoutAFurtherCommit) {
  Start();
  TakeBase();
  Set("shipped");
  ShipUnheard();
  ASSERT_TRUE(Ship().ok());
  EXPECT_EQ(Restored({}), "shipped");
}

TEST_F(ShipperTest, AnObjectThatTheQueueHasNotHeardOfIsAdopted) {
  Start();
  TakeBase();
  Set("shipped");
  ShipUnheard();
  Set("later");
  ASSERT_TRUE(Ship().ok());
  EXPECT_EQ(shipper_->gap_count(), 0u);
  EXPECT_EQ(Restored({}), "later");
}

TEST_F(ShipperTest, AFullQueueKeepsWhatItHasAndLeavesAGap) {
  Start(/*queue_bytes_max=*/200);
  TakeBase();
  const int64_t queued_us = Set("queued");
  const int64_t lost_us = Set(std::string(200, 'x'));
  Set("small again");
  EXPECT_LE(log_->archive_queue()->state().queued_bytes(), 200u);
  TakeBase();
  EXPECT_EQ(shipper_->gap_count(), 1u);
  EXPECT_EQ(Restored(queued_us), "queued");
  EXPECT_TRUE(Restored(lost_us).starts_with("the archive does not lead to"));
  EXPECT_EQ(Restored({}), "small again");
}

TEST_F(ShipperTest, WhatHasExpiredGoesAndTheRestStays) {
  Start();
  TakeBase();
  const int64_t old_us = Set("old");
  Set("kept");
  TakeBase();
  const int64_t kept_us = Set("still kept");
  Set("new");
  TakeBase();
  ASSERT_TRUE(RemoveExpired(archive_store_, kept_us, [] { return false; }).ok());
  EXPECT_EQ(archive_store_.ListNumbers(kBaseFolder)->size(), 2u);
  EXPECT_GT(archive_store_.ListNumbers(kLogFolder)->front(), 1u);
  EXPECT_EQ(Restored(kept_us), "still kept");
  EXPECT_TRUE(Restored(old_us).starts_with("the archive does not lead to"));
}

// A compaction has dropped the staged version, so the sweep deletes only its record.
TEST_F(ShipperTest, StagedVersionsThatWereRolledBackStayStaged) {
  Start();
  TakeBase();
  const std::string staged("p\0\0\0\0\0\0\0\7", 9);
  Write(kv::Family::kLocal, staged, "extents");
  Write(kv::Family::kRows, VersionKey(7), "\3row");
  Write(kv::Family::kLocal, staged, {});
  ASSERT_TRUE(Ship().ok());
  EXPECT_EQ(Restored({}, staged), "extents");
}

// A compaction has dropped the entry, so the build of an index deletes only its tombstone.
TEST_F(ShipperTest, AClearedVersionTakesOlderOnesAlong) {
  Start();
  TakeBase();
  Write(kv::Family::kRows, VersionKey(5), "\1entry", 5);
  Write(kv::Family::kRows, VersionKey(6), std::string_view("\0", 1), 6);
  Write(kv::Family::kRows, VersionKey(9), "\1newer", 9);
  Write(kv::Family::kRows, VersionKey(6), {});
  ASSERT_TRUE(Ship().ok());
  EXPECT_EQ(Restored({}, VersionKey(5), kv::Family::kRows), "absent");
  EXPECT_EQ(Restored({}, VersionKey(9), kv::Family::kRows), "\1newer");
}

}  // namespace
}  // namespace helios::archive
