#include "storage/kv/kv_store.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cerrno>
#include <mutex>
#include <random>
#include <set>
#include <utility>

#include "common/sys/files.h"
#include "storage/kv/internal/test_support.h"
#include "storage/kv/tsan_suppressions.h"

namespace helios::kv {
namespace {

// Both engines, one behaviour.
class KvStoreTest : public testing::TestWithParam<bool> {
 protected:
  void SetUp() override {
    if (!GetParam()) {
      store_ = OpenInMemory();
      return;
    }
    auto store = OpenRocksDb(Options(directory_.path()));
    ASSERT_TRUE(store.ok()) << store.status().ToString();
    store_ = std::move(*store);
  }
  std::string Walk(ReadOptions options, bool reverse) {
    auto iterator = store_->NewIterator(Family::kLocal, std::move(options));
    std::string keys;
    if (reverse) {
      for (iterator->SeekToLast(); iterator->Valid(); iterator->Prev()) keys += iterator->key();
    } else {
      for (iterator->SeekToFirst(); iterator->Valid(); iterator->Next()) keys += iterator->key();
    }
    EXPECT_TRUE(iterator->status().ok());
    return keys;
  }
  const sys::TemporaryDirectory directory_;
  std::unique_ptr<KvStore> store_;
};

TEST_P(KvStoreTest, PutGetDelete) {
  ASSERT_TRUE(PutOne(*store_, "a", "1").ok());
  EXPECT_EQ(GetOne(*store_, "a"), "1");
  EXPECT_EQ(GetOne(*store_, "b"), "(none)");
  auto batch = store_->NewBatch();
  batch->Delete(Family::kLocal, "a");
  batch->Put(Family::kLocal, "b", "2");
  batch->Put(Family::kRows, "12345678_version_", "other family");
  EXPECT_EQ(batch->operation_count(), 3u);
  ASSERT_TRUE(store_->Write(batch.get(), false).ok());
  EXPECT_EQ(GetOne(*store_, "a"), "(none)");
  EXPECT_EQ(GetOne(*store_, "b"), "2");
  EXPECT_GE(store_->GetMetrics().write_batches, 2u);
}

TEST_P(KvStoreTest, IteratorsKeepBoundsAndTheStateTheyBeganWith) {
  for (const char* key : {"a", "b", "c", "d", "e"}) ASSERT_TRUE(PutOne(*store_, key, "v").ok());
  EXPECT_EQ(Walk({}, false), "abcde");
  EXPECT_EQ(Walk({.lower = "b", .upper = "e"}, false), "bcd");
  EXPECT_EQ(Walk({.lower = "b", .upper = "e"}, true), "dcb");
  auto before = store_->NewIterator(Family::kLocal, {});
  auto batch = store_->NewBatch();
  batch->DeleteRange(Family::kLocal, "b", "d");
  batch->Put(Family::kLocal, "f", "v");
  ASSERT_TRUE(store_->Write(batch.get(), true).ok());
  EXPECT_EQ(Walk({}, false), "adef");
  std::string seen;
  for (before->SeekToFirst(); before->Valid(); before->Next()) seen += before->key();
  EXPECT_EQ(seen, "abcde");
  auto iterator = store_->NewIterator(Family::kLocal, {});
  iterator->Seek("b");
  ASSERT_TRUE(iterator->Valid());
  EXPECT_EQ(iterator->key(), "d");
  iterator->SeekForPrev("c");
  ASSERT_TRUE(iterator->Valid());
  EXPECT_EQ(iterator->key(), "a");
  iterator->Prev();
  EXPECT_FALSE(iterator->Valid());
}

TEST_P(KvStoreTest, OneKeySeeksFindEveryVersion) {
  const auto versioned = [](std::string key, char version) {
    return key + std::string(8, version);
  };
  auto batch = store_->NewBatch();
  for (char version : {'1', '2', '3'}) {
    batch->Put(Family::kRows, versioned("space_key", version), std::string(1, version));
  }
  ASSERT_TRUE(store_->Write(batch.get(), true).ok());
  ASSERT_TRUE(store_->Flush().ok());
  auto iterator = store_->NewIterator(Family::kRows, {.one_key = true});
  iterator->Seek(versioned("space_key", '2'));
  ASSERT_TRUE(iterator->Valid());
  EXPECT_EQ(iterator->value(), "2");
  iterator->Next();
  ASSERT_TRUE(iterator->Valid());
  EXPECT_EQ(iterator->value(), "3");
  const std::string begin = "space";
  const std::string end = "spacf";
  const KeyRangeView range{begin, end};
  EXPECT_EQ(store_->ApproximateSizes(Family::kRows, {&range, 1}).size(), 1u);
  EXPECT_TRUE(store_->CompactRange(Family::kRows, begin, end).ok());
}

// Entries of several spaces take turns, and ranges of them are deleted in between.
TEST_P(KvStoreTest, EntriesKeepTheirOrderWhereverTheOneBeforeWent) {
  std::mt19937 random(11);
  std::set<std::string> expected;
  const auto key = [&](int space) { return fmt::format("space{}/{:04}", space, random() % 5000); };
  for (int round = 0; round < 3000; ++round) {
    auto batch = store_->NewBatch();
    if (round % 100 == 99) {
      const int space = static_cast<int>(random() % 7);
      std::string begin = key(space);
      std::string end = key(space);
      if (end < begin) std::swap(begin, end);
      batch->DeleteRange(Family::kLocal, begin, end);
      expected.erase(expected.lower_bound(begin), expected.lower_bound(end));
    } else {
      for (int space = 0; space < 7; ++space) {
        const std::string put = key(space);
        batch->Put(Family::kLocal, put, "v");
        expected.insert(put);
      }
    }
    ASSERT_TRUE(store_->Write(batch.get(), false).ok());
  }
  std::string all;
  for (const std::string& one : expected) all += one;
  EXPECT_EQ(Walk({}, false), all);
}

INSTANTIATE_TEST_SUITE_P(Engines, KvStoreTest, testing::Values(false, true));

TEST_F(RocksDbTest, SyncedWritesSurvivePowerFailure) {
  DurabilityTracker tracker;
  RocksDbOptions options = Options(directory_.path());
  options.durability = &tracker;
  ASSERT_TRUE(Open(options).ok());
  ASSERT_TRUE(PutOne(*store_, "synced", "1", true).ok());
  ASSERT_TRUE(PutOne(*store_, "lost", "2", false).ok());
  store_.reset();
  ASSERT_TRUE(tracker.DropUnsynced().ok());
  ASSERT_TRUE(Open(Options(directory_.path())).ok());
  EXPECT_EQ(GetOne(*store_, "synced"), "1");
  EXPECT_EQ(GetOne(*store_, "lost"), "(none)");
}

// Goal: the memory of the cache follows what there is to read, not what there was. Method: write
// the same keys again and again, and read them each time.
TEST_F(RocksDbTest, BlocksOfRemovedFilesDoNotFillTheCache) {
  constexpr int kRounds = 8;
  constexpr int kKeys = 1000;
  constexpr size_t kValueBytes = 8 << 10;
  RocksDbOptions options = Options(directory_.path());
  options.memory_bytes = size_t{1} << 30;
  ASSERT_TRUE(Open(options).ok());
  for (int round = 0; round < kRounds; ++round) {
    auto batch = store_->NewBatch();
    for (int key = 0; key < kKeys; ++key) {
      batch->Put(Family::kLocal, std::to_string(key), std::string(kValueBytes, 'a' + round));
    }
    ASSERT_TRUE(store_->Write(batch.get(), false).ok());
    ASSERT_TRUE(store_->Flush().ok());
    ASSERT_TRUE(store_->CompactRange(Family::kLocal, {}, {}).ok());
    auto iterator = store_->NewIterator(Family::kLocal, {});
    int found = 0;
    for (iterator->SeekToFirst(); iterator->Valid(); iterator->Next()) ++found;
    ASSERT_EQ(found, kKeys);
  }
  store_->CheckDisk();
  const uint64_t cached_bytes = store_->GetMetrics().block_cache_bytes;
  EXPECT_GE(cached_bytes, kKeys * kValueBytes);
  EXPECT_LT(cached_bytes, kRounds * kKeys * kValueBytes * 7 / 8);
}

// The largest log's path.
std::string LargestLog(const std::string& directory) {
  std::string largest;
  size_t size_max = 0;
  for (const std::string& name : sys::ListDirectory(directory).value()) {
    if (!name.ends_with(".log")) continue;
    const std::string path = directory + "/" + name;
    const size_t size = sys::ReadFile(path).value().size();
    if (size > size_max) largest = path;
    size_max = std::max(size_max, size);
  }
  return largest;
}

// Goal: after a power failure that keeps any pages of what was not synced, the store opens with all
// that was, and with a prefix of the rest. Method: values that end in zeros, small and large, each
// third synced at first, then none.
TEST_F(RocksDbTest, PowerFailureThatKeepsSomePages) {
  constexpr int kWrites = 40;
  constexpr int kSynced = 13;
  const auto value = [](int write) {
    return std::string(write % 5 == 0 ? 20'000 : 700 * write, 'v') + std::string(100, '\0');
  };
  const std::vector<DurabilityTracker::LosesPage> patterns = {
      {},
      [](uint64_t) { return false; },
      [](uint64_t page) { return page % 2 == 0; },
      [](uint64_t page) { return page % 2 == 1; },
      [](uint64_t page) { return page % 7 != 3; },
      [](uint64_t page) { return page % 16 == 9; },
  };
  for (size_t pattern = 0; pattern < patterns.size(); ++pattern) {
    const std::string directory = directory_.path() + "/" + std::to_string(pattern);
    ASSERT_TRUE(sys::CreateDirectory(directory).ok());
    DurabilityTracker tracker;
    RocksDbOptions options = Options(directory);
    options.durability = &tracker;
    ASSERT_TRUE(Open(options).ok());
    for (int write = 0; write < kWrites; ++write) {
      const bool sync = write < kSynced && write % 3 == 0;
      ASSERT_TRUE(PutOne(*store_, fmt::format("{:03}", write), value(write), sync).ok());
    }
    store_.reset();
    ASSERT_TRUE(tracker.DropUnsynced(patterns[pattern]).ok());
    // Twice: the second start finds what the first has left.
    for (int start = 0; start < 2; ++start) {
      const Status opened = Open(Options(directory));
      ASSERT_TRUE(opened.ok()) << pattern << ": " << opened.ToString();
      int kept = 0;
      while (kept < kWrites && GetOne(*store_, fmt::format("{:03}", kept)) == value(kept)) ++kept;
      EXPECT_GE(kept, kSynced) << pattern;
      if (pattern == 0) {
        EXPECT_EQ(kept, kSynced);
      } else if (pattern == 1) {
        EXPECT_EQ(kept, kWrites);
      }
      for (int write = kept; write < kWrites; ++write) {
        EXPECT_EQ(GetOne(*store_, fmt::format("{:03}", write)), "(none)") << pattern;
      }
    }
    ASSERT_TRUE(PutOne(*store_, "after", "1").ok());
    ASSERT_TRUE(Open(Options(directory)).ok());
    EXPECT_EQ(GetOne(*store_, "after"), "1");
  }
}

// What was acknowledged and cannot be read is damage, also when it reads as zeros.
TEST_F(RocksDbTest, DamageInTheMiddleOfALogIsRefused) {
  ASSERT_TRUE(Open(Options(directory_.path())).ok());
  for (int write = 0; write < 100; ++write) {
    ASSERT_TRUE(PutOne(*store_, fmt::format("{:03}", write), std::string(2000, 'v')).ok());
  }
  store_.reset();
  const std::string log = LargestLog(directory_.path());
  const std::string bytes = sys::ReadFile(log).value();
  EXPECT_NE(bytes.back(), '\0') << "closing takes the zeros away";
  for (bool as_zeros : {false, true}) {
    for (bool is_filled : {false, true}) {
      std::string damaged = bytes;
      const size_t middle = bytes.size() / 2;
      damaged.replace(middle, as_zeros ? 8192 : 1, as_zeros ? 8192 : 1, '\0');
      if (is_filled) damaged.append(100'000, '\0');
      ASSERT_TRUE(sys::WriteFileAtomically(log, damaged).ok());
      const Status status = Open(Options(directory_.path()));
      ASSERT_TRUE(status.Is(ErrorCode::kDataCorrupted)) << status.ToString();
      EXPECT_NE(status.info().message.find(log), std::string::npos) << status.ToString();
      EXPECT_TRUE(sys::ReadFile(log).value() == damaged) << "it must be kept for whoever looks";
    }
  }
}

// Of a log's end and what is in the next one a crash must not keep the second alone.
TEST_F(RocksDbTest, ALogIsDurableBeforeTheNextIsWritten) {
  // What happened to logs, in order.
  class Recorder final : public sys::FaultPlan {
   public:
    int Decide(sys::FileOperation operation, std::string_view path, size_t* /*bytes*/) override {
      if (!path.ends_with(".log")) return 0;
      std::lock_guard lock(mutex);
      events.emplace_back(operation, path);
      return 0;
    }
    std::mutex mutex;
    std::vector<std::pair<sys::FileOperation, std::string>> events;
  } recorder;
  RocksDbOptions options = Options(directory_.path());
  options.faults = &recorder;
  ASSERT_TRUE(Open(options).ok());
  for (int number = 0; number < 3; ++number) {
    ASSERT_TRUE(PutOne(*store_, std::to_string(number), "value", false).ok());
    ASSERT_TRUE(store_->Flush().ok());
  }
  store_.reset();
  std::set<std::string> unsynced;
  int replaced_count = 0;
  for (const auto& [operation, path] : recorder.events) {
    if (operation == sys::FileOperation::kSync) unsynced.erase(path);
    if (operation == sys::FileOperation::kOpen) {
      EXPECT_EQ(unsynced, std::set<std::string>()) << path;
      ++replaced_count;
    }
    if (operation == sys::FileOperation::kWrite) unsynced.insert(path);
  }
  EXPECT_GE(replaced_count, 3);
}

TEST_F(RocksDbTest, SyncMakesDurableWhatWasWrittenBefore) {
  DurabilityTracker durability;
  RocksDbOptions options = Options(directory_.path());
  options.durability = &durability;
  ASSERT_TRUE(Open(options).ok());
  ASSERT_TRUE(PutOne(*store_, "before", "1", false).ok());
  ASSERT_TRUE(store_->Sync().ok());
  ASSERT_TRUE(PutOne(*store_, "after", "2", false).ok());
  store_.reset();
  ASSERT_TRUE(durability.DropUnsynced().ok());
  ASSERT_TRUE(Open(Options(directory_.path())).ok());
  EXPECT_EQ(GetOne(*store_, "before"), "1");
  EXPECT_EQ(GetOne(*store_, "after"), "(none)");
}

TEST_F(RocksDbTest, FailedSyncStopsWriting) {
  faults_.emplace(sys::FaultBit(sys::FileOperation::kSync), 1, EIO, false);
  faults_->Disarm();
  RocksDbOptions options = Options(directory_.path());
  options.faults = &*faults_;
  ASSERT_TRUE(Open(options).ok());
  ASSERT_TRUE(PutOne(*store_, "a", "1").ok());
  faults_->Arm();
  const Status unknown = PutOne(*store_, "b", "2");
  EXPECT_TRUE(unknown.Is(ErrorCode::kStatementCompletionUnknown)) << unknown.ToString();
  const Status stopped = PutOne(*store_, "c", "3");
  EXPECT_TRUE(stopped.Is(ErrorCode::kIoError)) << stopped.ToString();
  EXPECT_NE(stopped.info().message.find(directory_.path()), std::string::npos);
  // What is in the log before is not known to be durable either.
  EXPECT_TRUE(store_->Sync().Is(ErrorCode::kStatementCompletionUnknown));
  EXPECT_EQ(GetOne(*store_, "a"), "1");
  store_->CheckDisk();
  EXPECT_EQ(store_->health(), Health::kStopped);
}

// The disk fails where full memtables need a new log: several families are to get one then.
TEST_F(RocksDbTest, ClosesAfterTheDiskRefusedALog) {
  const std::string value(size_t{1} << 20, 'x');
  for (const sys::FileOperation operation :
       {sys::FileOperation::kOpen, sys::FileOperation::kSync}) {
    store_.reset();
    faults_.emplace(sys::FaultBit(operation), 1, EIO, /*sticky=*/true);
    faults_->Disarm();
    RocksDbOptions options = Options(directory_.path());
    options.faults = &*faults_;
    ASSERT_TRUE(Open(options).ok());
    auto batch = store_->NewBatch();
    batch->Put(Family::kSegment, "beside", "1");
    batch->Put(Family::kRaft, "beside", "1");
    ASSERT_TRUE(store_->Write(batch.get(), true).ok());
    faults_->Arm();
    int written = 0;
    Status status;
    while (written < 64) {
      status = PutOne(*store_, std::to_string(written), value, /*sync=*/false);
      if (!status.ok()) break;
      ++written;
    }
    EXPECT_TRUE(status.Is(ErrorCode::kStatementCompletionUnknown)) << status.ToString();
    EXPECT_GT(written, 0);
    EXPECT_EQ(store_->health(), Health::kStopped);
    EXPECT_TRUE(PutOne(*store_, "late", "1").Is(ErrorCode::kIoError));
    EXPECT_FALSE(store_->Sync().ok());
    EXPECT_TRUE(GetOne(*store_, "0") == value);
    const Status reopened = Open(Options(directory_.path()));
    ASSERT_TRUE(reopened.ok()) << reopened.ToString();
    for (int number = 0; number < written; ++number) {
      EXPECT_TRUE(GetOne(*store_, std::to_string(number)) == value) << number;
    }
    EXPECT_EQ(GetOne(*store_, "late"), "(none)");
  }
}

TEST_F(RocksDbTest, DamagedFileIsNamed) {
  ASSERT_TRUE(Open(Options(directory_.path())).ok());
  ASSERT_TRUE(PutOne(*store_, "a", std::string(100, 'x')).ok());
  ASSERT_TRUE(store_->Flush().ok());
  store_.reset();
  bool damaged = false;
  for (const std::string& name : sys::ListDirectory(directory_.path()).value()) {
    if (!name.starts_with("MANIFEST")) continue;
    std::string bytes = sys::ReadFile(directory_.path() + "/" + name).value();
    bytes[bytes.size() / 2] ^= 0x55;
    ASSERT_TRUE(sys::WriteFileAtomically(directory_.path() + "/" + name, bytes).ok());
    damaged = true;
  }
  ASSERT_TRUE(damaged);
  const Status status = Open(Options(directory_.path()));
  ASSERT_TRUE(status.Is(ErrorCode::kDataCorrupted)) << status.ToString();
  EXPECT_NE(status.info().message.find(directory_.path()), std::string::npos);
  EXPECT_FALSE(status.info().hint.empty());
}

// Goal: whichever I/O operation fails, the error is clear and what was acknowledged is there
// afterwards. Method: fail the k-th operation of a small workload, for every k, then reopen without
// faults.
TEST_F(RocksDbTest, EveryFaultLeavesAcknowledgedWrites) {
  using sys::FileOperation;
  const uint32_t kinds =
      sys::FaultBit(FileOperation::kWrite) | sys::FaultBit(FileOperation::kSync) |
      sys::FaultBit(FileOperation::kOpen) | sys::FaultBit(FileOperation::kRename) |
      sys::FaultBit(FileOperation::kAllocate) | sys::FaultBit(FileOperation::kSyncDirectory);
  for (int error : {EIO, ENOSPC}) {
    for (int k = 1; k < 400; k += k < 20 ? 1 : 7) {
      const std::string directory =
          directory_.path() + "/" + std::to_string(error) + "_" + std::to_string(k);
      ASSERT_TRUE(sys::CreateDirectory(directory).ok());
      sys::FailNth plan(kinds, k, error, false);
      RocksDbOptions options = Options(directory);
      options.faults = &plan;
      std::vector<std::string> acknowledged;
      if (Status opened = Open(options); opened.ok()) {
        for (int write = 0; write < 6; ++write) {
          const std::string key = "key" + std::to_string(write);
          const Status status = PutOne(*store_, key, key);
          if (status.ok()) acknowledged.push_back(key);
          EXPECT_TRUE(status.ok() || !status.info().message.empty());
          if (write == 2) static_cast<void>(store_->Flush().ok());
        }
      } else {
        EXPECT_TRUE(plan.fired()) << opened.ToString();
      }
      const bool fired = plan.fired();
      store_.reset();
      const Status reopened = Open(Options(directory));
      ASSERT_TRUE(reopened.ok()) << "k=" << k << " error=" << error << " " << reopened.ToString();
      for (const std::string& key : acknowledged) EXPECT_EQ(GetOne(*store_, key), key) << k;
      store_.reset();
      ASSERT_TRUE(sys::RemoveTree(directory).ok());
      if (!fired) break;
    }
  }
}

}  // namespace
}  // namespace helios::kv
