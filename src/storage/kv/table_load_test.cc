// Table files that are added to a store.
#include "storage/kv/table_load.h"

#include <gtest/gtest.h>

#include <atomic>

#include "common/sys/files.h"
#include "common/sys/thread.h"
#include "storage/kv/internal/test_support.h"

namespace helios::kv {
namespace {

class TableLoadTest : public RocksDbTest {
 protected:
  void SetUp() override { ASSERT_TRUE(Open(Options(directory_.path())).ok()); }
  std::unique_ptr<TableLoad> Begin() { return dynamic_cast<TableLoader&>(*store_).BeginLoad(); }
  // A file with the keys 000 to 099 behind the prefix.
  static void AddFile(TableLoad& load, Family family, const std::string& prefix) {
    ASSERT_TRUE(load.BeginFile(family).ok());
    for (int i = 0; i < 100; ++i) {
      ASSERT_TRUE(load.Put(fmt::format("{}{:03}", prefix, i), "loaded").ok());
    }
  }
  int Count(Family family) {
    const auto iterator = store_->NewIterator(family, {});
    int count = 0;
    for (iterator->SeekToFirst(); iterator->Valid(); iterator->Next()) ++count;
    return count;
  }
  // Names of files that are not RocksDB's.
  std::vector<std::string> Unfinished() {
    std::vector<std::string> names = *sys::ListDirectory(directory_.path());
    std::erase_if(names, [](const std::string& name) { return !name.starts_with("load-"); });
    return names;
  }
};

TEST_F(TableLoadTest, AllFilesAreThereAtOnceAndAfterARestart) {
  const std::unique_ptr<TableLoad> load = Begin();
  AddFile(*load, Family::kRows, "version_a");
  AddFile(*load, Family::kRows, "version_b");
  AddFile(*load, Family::kToast, "version_c");
  EXPECT_EQ(Count(Family::kRows), 0);
  const Result<bool> is_added = load->Finish();
  ASSERT_TRUE(is_added.ok()) << is_added.status().ToString();
  EXPECT_TRUE(*is_added);
  EXPECT_TRUE(Unfinished().empty());
  for (int start = 0; start < 2; ++start) {
    EXPECT_EQ(Count(Family::kRows), 200);
    EXPECT_EQ(Count(Family::kToast), 100);
    ASSERT_TRUE(Open(Options(directory_.path())).ok());
  }
}

// Short files are written by other threads, and a long one changes its way in the middle.
TEST_F(TableLoadTest, ShortAndLongFilesKeepAllTheirEntries) {
  constexpr int kFileCount = 12;
  const auto count_in = [](int file) { return file % 5 == 3 ? 10'000 : 1 + file * 40; };
  const auto value_of = [](int entry) { return std::string(entry % 2000, 'a' + entry % 26); };
  const std::unique_ptr<TableLoad> load = Begin();
  for (int file = 0; file < kFileCount; ++file) {
    ASSERT_TRUE(load->BeginFile(Family::kRows).ok());
    for (int entry = 0; entry < count_in(file); ++entry) {
      ASSERT_TRUE(load->Put(fmt::format("{:04}{:08}", file, entry), value_of(entry)).ok());
    }
  }
  ASSERT_TRUE(load->Finish().value());
  const auto iterator = store_->NewIterator(Family::kRows, {});
  iterator->SeekToFirst();
  for (int file = 0; file < kFileCount; ++file) {
    for (int entry = 0; entry < count_in(file); ++entry, iterator->Next()) {
      ASSERT_TRUE(iterator->Valid());
      ASSERT_EQ(iterator->key(), fmt::format("{:04}{:08}", file, entry));
      ASSERT_EQ(iterator->value(), value_of(entry));
    }
  }
  EXPECT_FALSE(iterator->Valid());
}

TEST_F(TableLoadTest, AnErrorOfAnotherThreadAddsNothing) {
  std::unique_ptr<TableLoad> load = Begin();
  AddFile(*load, Family::kRows, "version_b");
  ASSERT_TRUE(load->Put("version_a", "out of order").ok());
  AddFile(*load, Family::kRows, "version_c");
  EXPECT_FALSE(load->Finish().ok());
  load.reset();
  EXPECT_EQ(Count(Family::kRows), 0);
  EXPECT_TRUE(Unfinished().empty());
}

// Whether the other keys are in a memtable or in a file, the newer entry wins.
TEST_F(TableLoadTest, GoesBetweenKeysThatAreThere) {
  ASSERT_TRUE(PutOne(*store_, "key050", "before").ok());
  const std::unique_ptr<TableLoad> load = Begin();
  AddFile(*load, Family::kLocal, "key");
  ASSERT_TRUE(load->Finish().value());
  EXPECT_EQ(GetOne(*store_, "key050"), "loaded");
  ASSERT_TRUE(PutOne(*store_, "key060", "after").ok());
  EXPECT_EQ(GetOne(*store_, "key060"), "after");
  EXPECT_EQ(Count(Family::kLocal), 100);
}

// As garbage collection does.
TEST_F(TableLoadTest, GoesBetweenKeysThatOthersWriteAllTheTime) {
  std::atomic<bool> is_done{false};
  sys::Thread others("others", [&] {
    while (!is_done.load()) EXPECT_TRUE(PutOne(*store_, "key050and", "other", false).ok());
  });
  for (int round = 0; round < 20; ++round) {
    const std::unique_ptr<TableLoad> load = Begin();
    AddFile(*load, Family::kLocal, "key");
    const Result<bool> is_added = load->Finish();
    EXPECT_TRUE(is_added.ok() && *is_added);
  }
  is_done.store(true);
}

TEST_F(TableLoadTest, WithoutItsEndNothingStays) {
  {
    const std::unique_ptr<TableLoad> load = Begin();
    AddFile(*load, Family::kRows, "version_a");
    AddFile(*load, Family::kRows, "version_b");
    EXPECT_EQ(Unfinished().size(), 2u);
  }
  EXPECT_TRUE(Unfinished().empty());
  // What a crash leaves, the next start removes.
  ASSERT_TRUE(sys::File::Create(directory_.path() + "/load-1.sst").ok());
  ASSERT_TRUE(Open(Options(directory_.path())).ok());
  EXPECT_TRUE(Unfinished().empty());
  EXPECT_EQ(Count(Family::kRows), 0);
}

TEST_F(TableLoadTest, AFullDiskIsAnErrorAndLeavesTheStoreAsItWas) {
  OpenWithFaults(sys::FileOperation::kWrite);
  const std::unique_ptr<TableLoad> load = Begin();
  AddFile(*load, Family::kRows, "version_a");
  faults_->Arm();
  const Result<bool> is_added = load->Finish();
  EXPECT_TRUE(is_added.status().Is(ErrorCode::kDiskFull)) << is_added.status().ToString();
  faults_->Disarm();
  EXPECT_EQ(Count(Family::kRows), 0);
  EXPECT_TRUE(PutOne(*store_, "a", "still writable").ok());
}

}  // namespace
}  // namespace helios::kv
