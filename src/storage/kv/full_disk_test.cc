#include <gtest/gtest.h>

#include <algorithm>
#include <cerrno>
#include <condition_variable>
#include <mutex>
#include <random>
#include <thread>
#include <unordered_set>

#include "common/sys/files.h"
#include "storage/kv/internal/append_space.h"
#include "storage/kv/internal/space_budget.h"
#include "storage/kv/internal/test_support.h"
#include "storage/kv/internal/watched_file_system.h"

namespace helios::kv {
namespace {

using FullDiskTest = RocksDbTest;

TEST_F(FullDiskTest, RefusesWritesAndServesReads) {
  OpenWithFaults(sys::FileOperation::kWrite);
  ASSERT_TRUE(PutOne(*store_, "a", "1").ok());
  faults_->Arm();
  const Status full = PutOne(*store_, "b", "2");
  EXPECT_TRUE(full.Is(ErrorCode::kDiskFull)) << full.ToString();
  EXPECT_TRUE(PutOne(*store_, "c", "3").Is(ErrorCode::kDiskFull));
  EXPECT_EQ(GetOne(*store_, "a"), "1");
  EXPECT_EQ(store_->health(), Health::kDiskFull);
  faults_->Disarm();
  store_->CheckDisk();
  ASSERT_EQ(store_->health(), Health::kServing);
  const Status after = PutOne(*store_, "d", "4");
  EXPECT_TRUE(after.ok()) << after.ToString();
  store_.reset();
  ASSERT_TRUE(Open(Options(directory_.path())).ok());
  EXPECT_EQ(GetOne(*store_, "a"), "1");
  EXPECT_EQ(GetOne(*store_, "b"), "(none)");
  EXPECT_EQ(GetOne(*store_, "d"), "4");
}

// RocksDB cannot go on after a failed append to a log whose memtables are empty: it must not
// happen.
TEST_F(FullDiskTest, SpaceIsTakenBeforeTheLogIsWritten) {
  OpenWithFaults(sys::FileOperation::kAllocate);
  ASSERT_TRUE(PutOne(*store_, "a", "1").ok());
  ASSERT_TRUE(store_->Flush().ok());
  const std::string large(AppendSpace::kChunkBytes, 'x');
  faults_->Arm();
  EXPECT_TRUE(PutOne(*store_, "b", large).Is(ErrorCode::kDiskFull));
  EXPECT_EQ(store_->health(), Health::kDiskFull);
  EXPECT_TRUE(PutOne(*store_, "c", "3").Is(ErrorCode::kDiskFull));
  EXPECT_EQ(GetOne(*store_, "a"), "1");
  faults_->Disarm();
  store_->CheckDisk();
  ASSERT_EQ(store_->health(), Health::kServing);
  EXPECT_TRUE(PutOne(*store_, "d", large).ok());
  store_.reset();
  ASSERT_TRUE(Open(Options(directory_.path())).ok());
  EXPECT_EQ(GetOne(*store_, "a"), "1");
  EXPECT_EQ(GetOne(*store_, "b"), "(none)");
  EXPECT_EQ(GetOne(*store_, "c"), "(none)");
  EXPECT_TRUE(GetOne(*store_, "d") == large);
}

// Only what frees space is written then, and that too only where the log has room for it.
TEST_F(FullDiskTest, AcceptsWhatFreesSpace) {
  ASSERT_TRUE(Open(Options(directory_.path())).ok());
  ASSERT_TRUE(PutOne(*store_, "a", "1").ok());
  sys::FailNth faults(sys::FaultBit(sys::FileOperation::kAllocate), 1, ENOSPC, true);
  faults.Disarm();
  RocksDbOptions options = Options(directory_.path());
  options.faults = &faults;
  options.reserved_disk_bytes = uint64_t{1} << 60;
  ASSERT_TRUE(Open(options).ok());
  EXPECT_TRUE(PutOne(*store_, "b", "2").Is(ErrorCode::kDiskFull));
  auto batch = store_->NewBatch();
  batch->SetFreesSpace();
  batch->Delete(Family::kLocal, "a");
  const Status freed = store_->Write(batch.get(), true);
  EXPECT_TRUE(freed.ok()) << freed.ToString();
  batch->Clear();
  batch->Put(Family::kLocal, "c", std::string(AppendSpace::kChunkBytes, 'x'));
  faults.Arm();
  EXPECT_TRUE(store_->Write(batch.get(), true).Is(ErrorCode::kDiskFull));
  faults.Disarm();
  EXPECT_EQ(store_->health(), Health::kDiskFull);
  ASSERT_TRUE(Open(Options(directory_.path())).ok());
  for (const char* key : {"a", "b", "c"}) EXPECT_EQ(GetOne(*store_, key), "(none)") << key;
}

class SharedFileTest : public RocksDbTest, public testing::WithParamInterface<bool> {};

// The file lies in level 0 or in the last one. No compaction is due, and no writes will bring one.
// The deletion comes before the disk is full, and a restart lies between them.
TEST_P(SharedFileTest, GivesUpWhatIsDroppedOnAFullDisk) {
  std::mt19937 random(1);
  std::string value(1 << 20, '\0');
  std::ranges::generate(value, [&] { return static_cast<char>(random()); });
  RocksDbOptions options = Options(directory_.path());
  ASSERT_TRUE(Open(options).ok());
  ASSERT_TRUE(PutOne(*store_, "a", "before").ok());
  ASSERT_TRUE(PutOne(*store_, "b", value).ok());
  ASSERT_TRUE(PutOne(*store_, "c", "behind").ok());
  ASSERT_TRUE((GetParam() ? store_->CompactRange(Family::kLocal, {}, {}) : store_->Flush()).ok());
  ASSERT_GT(store_->GetMetrics().table_file_bytes, value.size());

  const auto batch = store_->NewBatch();
  batch->SetFreesSpace();
  batch->DeleteRange(Family::kLocal, "b", "c");
  ASSERT_TRUE(store_->Write(batch.get(), true).ok());
  store_->ReclaimRange(Family::kLocal, "b", "c");
  options.reserved_disk_bytes = uint64_t{1} << 60;
  ASSERT_TRUE(Open(options).ok());
  // CheckDisk begins it, and does not wait.
  ASSERT_TRUE(store_->Flush().ok());
  store_->CheckDisk();
  EXPECT_LT(store_->ApproximateSizes(Family::kLocal, {{{"a", "z"}}})[0], value.size() / 10);
  EXPECT_EQ(GetOne(*store_, "a") + GetOne(*store_, "b") + GetOne(*store_, "c"),
            "before(none)behind");
}

INSTANTIATE_TEST_SUITE_P(IsCompacted, SharedFileTest, testing::Bool());

TEST_F(FullDiskTest, FilteringGetsPastTheFilesThatItSkips) {
  ASSERT_TRUE(Open(Options(directory_.path())).ok());
  for (const char* key : {"a", "b", "c", "d"}) {
    ASSERT_TRUE(PutOne(*store_, key, "1").ok());
    ASSERT_TRUE(store_->CompactRange(Family::kLocal, key, key).ok());
  }
  std::unordered_set<std::string> done;
  for (const size_t done_count : {1U, 2U, 3U, 3U}) {
    int left = 1;
    store_->FilterFiles(
        Family::kLocal, {"b", "e"}, [&left] { return left-- == 0; }, &done);
    EXPECT_EQ(done.size(), done_count);
  }
}

TEST_F(FullDiskTest, FilteringReachesLevelZero) {
  ASSERT_TRUE(Open(Options(directory_.path())).ok());
  std::mt19937 random(1);
  std::string value(1 << 20, '\0');
  std::ranges::generate(value, [&] { return static_cast<char>(random()); });
  for (const std::string& version : {value, std::string("short")}) {
    ASSERT_TRUE(PutOne(*store_, "b", version).ok());
    ASSERT_TRUE(store_->Flush().ok());
  }
  std::unordered_set<std::string> done;
  store_->FilterFiles(
      Family::kLocal, {"a", "z"}, [] { return false; }, &done);
  EXPECT_LT(store_->ApproximateSizes(Family::kLocal, {{{"a", "z"}}})[0], value.size() / 10);
  EXPECT_EQ(GetOne(*store_, "b"), "short");
}

TEST_F(FullDiskTest, ARepeatedCompactionLeavesRoomForWrites) {
  const Result<uint64_t> free_bytes = sys::FreeDiskBytes(directory_.path());
  ASSERT_TRUE(free_bytes.ok());
  FileSystemWatch watch(std::make_shared<SpaceBudget>(
      directory_.path(), *free_bytes, std::make_shared<rocksdb::WriteBufferManager>(0)));
  EXPECT_TRUE(watch.AdmitsCompaction());
  watch.compaction_lacks_space = true;
  EXPECT_FALSE(watch.AdmitsCompaction());
  watch.refuses_writes = true;
  EXPECT_TRUE(watch.AdmitsCompaction());
}

// What a full disk keeps from being flushed, the next start may have to flush.
TEST_F(FullDiskTest, AStartReplaysMoreThanAMemtable) {
  const std::string value(1 << 20, 'x');
  RocksDbOptions options = Options(directory_.path());
  options.memory_bytes = size_t{1} << 30;
  ASSERT_TRUE(Open(options).ok());
  for (int number = 0; number < 12; ++number) {
    ASSERT_TRUE(PutOne(*store_, std::to_string(number), value, /*sync=*/false).ok());
  }
  options = Options(directory_.path());
  options.reserved_disk_bytes = uint64_t{1} << 60;
  const Status opened = Open(options);
  ASSERT_TRUE(opened.ok()) << opened.ToString();
  EXPECT_TRUE(GetOne(*store_, "0") == value);
  EXPECT_TRUE(GetOne(*store_, "11") == value);
  EXPECT_TRUE(PutOne(*store_, "a", "1").Is(ErrorCode::kDiskFull));
}

// The same as a full disk, though RocksDB does not take it for one.
TEST_F(FullDiskTest, AQuotaThatIsUsedUp) {
  for (const sys::FileOperation operation :
       {sys::FileOperation::kWrite, sys::FileOperation::kAllocate}) {
    sys::FailNth quota(sys::FaultBit(operation), 1, EDQUOT, /*sticky=*/true);
    quota.Disarm();
    RocksDbOptions options = Options(directory_.path());
    options.faults = &quota;
    ASSERT_TRUE(Open(options).ok());
    ASSERT_TRUE(PutOne(*store_, "a", "1").ok());
    quota.Arm();
    const Status full = PutOne(*store_, "b", std::string(AppendSpace::kChunkBytes, 'x'));
    EXPECT_TRUE(full.Is(ErrorCode::kDiskFull)) << full.ToString();
    quota.Disarm();
    store_->CheckDisk();
    const Status after = PutOne(*store_, "c", "3");
    EXPECT_TRUE(after.ok()) << after.ToString();
    store_.reset();
  }
}

// It has changed nothing, so that everything else goes on.
TEST_F(FullDiskTest, ACompactionThatMeetsAFullDisk) {
  OpenWithFaults(sys::FileOperation::kWrite);
  for (const char* value : {"1", "2"}) {
    ASSERT_TRUE(PutOne(*store_, "a", value).ok());
    ASSERT_TRUE(store_->Flush().ok());
  }
  faults_->Arm();
  EXPECT_TRUE(store_->CompactRange(Family::kLocal, {}, {}).Is(ErrorCode::kDiskFull));
  faults_->Disarm();
  EXPECT_TRUE(PutOne(*store_, "b", "3").ok());
  EXPECT_TRUE(store_->Flush().ok());
  EXPECT_TRUE(store_->CompactRange(Family::kLocal, {}, {}).ok());
  EXPECT_EQ(GetOne(*store_, "a") + GetOne(*store_, "b"), "23");
}

// A device without room for table files, as long as it is said to be full.
class NoRoomForTables final : public sys::FaultPlan {
 public:
  int Decide(sys::FileOperation operation, std::string_view path, size_t* /*bytes*/) override {
    const std::lock_guard lock(mutex_);
    if (!is_full_ || operation != sys::FileOperation::kWrite || !path.ends_with(".sst")) return 0;
    has_refused_ = true;
    refused_.notify_all();
    return ENOSPC;
  }
  void SetFull(bool is_full) {
    const std::lock_guard lock(mutex_);
    is_full_ = is_full;
    has_refused_ = false;
  }
  void AwaitRefusal() {
    std::unique_lock lock(mutex_);
    refused_.wait(lock, [this] { return has_refused_; });
  }

 private:
  std::mutex mutex_;
  std::condition_variable refused_;
  bool is_full_ = false;
  bool has_refused_ = false;
};

// Goal: a flush outlives a full disk, and does not keep a store from closing.
TEST_F(FullDiskTest, AFlushWaitsForSpace) {
  NoRoomForTables faults;
  RocksDbOptions options = Options(directory_.path());
  options.faults = &faults;
  ASSERT_TRUE(Open(options).ok());
  ASSERT_TRUE(PutOne(*store_, "a", "1").ok());
  faults.SetFull(true);
  Status flushed;
  std::thread flush([&] { flushed = store_->Flush(); });
  faults.AwaitRefusal();
  // The store hears of the refusal after the test does.
  while (PutOne(*store_, "probe", "0").ok()) std::this_thread::yield();
  EXPECT_TRUE(PutOne(*store_, "b", "2").Is(ErrorCode::kDiskFull));
  EXPECT_EQ(GetOne(*store_, "a"), "1");
  faults.SetFull(false);
  flush.join();
  EXPECT_TRUE(flushed.ok()) << flushed.ToString();
  store_->CheckDisk();
  EXPECT_TRUE(PutOne(*store_, "c", "3").ok());

  faults.SetFull(true);
  std::thread lost([&] { flushed = store_->Flush(); });
  faults.AwaitRefusal();
  store_->Interrupt();
  lost.join();
  EXPECT_FALSE(flushed.ok());
  ASSERT_TRUE(Open(Options(directory_.path())).ok());
  EXPECT_EQ(GetOne(*store_, "a") + GetOne(*store_, "b") + GetOne(*store_, "c"), "1(none)3");
}

// The old log stays in use.
TEST_F(FullDiskTest, NoRoomForANewLog) {
  for (sys::FileOperation operation : {sys::FileOperation::kAllocate, sys::FileOperation::kOpen}) {
    OpenWithFaults(operation);
    ASSERT_TRUE(PutOne(*store_, "a", "1").ok());
    faults_->Arm();
    const Status full = store_->Flush();
    EXPECT_TRUE(full.Is(ErrorCode::kDiskFull)) << full.ToString();
    EXPECT_TRUE(PutOne(*store_, "b", "2").Is(ErrorCode::kDiskFull));
    store_->CheckDisk();
    EXPECT_EQ(store_->health(), Health::kDiskFull);
    faults_->Disarm();
    store_->CheckDisk();
    ASSERT_EQ(store_->health(), Health::kServing);
    EXPECT_TRUE(PutOne(*store_, "c", "3").ok());
    EXPECT_TRUE(store_->Flush().ok());
    EXPECT_TRUE(PutOne(*store_, "d", "4").ok());
    ASSERT_TRUE(Open(Options(directory_.path())).ok());
    EXPECT_EQ(GetOne(*store_, "a") + GetOne(*store_, "c") + GetOne(*store_, "d"), "134");
    EXPECT_EQ(GetOne(*store_, "b"), "(none)");
  }
}

// What each writer was told holds: `value` under what was acknowledged, nothing under the rest.
void ExpectOutcomes(KvStore& store, const std::vector<std::vector<bool>>& outcomes,
                    std::string_view value) {
  for (size_t writer = 0; writer < outcomes.size(); ++writer) {
    for (size_t index = 0; index < outcomes[writer].size(); ++index) {
      const std::string found = GetOne(store, fmt::format("{}/{}", writer, index));
      EXPECT_TRUE(found == (outcomes[writer][index] ? value : "(none)"))
          << writer << "/" << index << " has " << found.size();
    }
  }
}

// Goal: several writers, a disk that is full now and then, memtables that are switched meanwhile:
// what was acknowledged is there, what was refused is not, and writing always goes on.
TEST_F(FullDiskTest, WritersOnADiskThatIsFullNowAndThen) {
  OpenWithFaults(sys::FileOperation::kAllocate);
  constexpr int kWriters = 4;
  constexpr int kWrites = 600;
  const std::string value(50'000, 'v');
  std::vector<std::vector<bool>> outcomes(kWriters);
  // Who waits for the other side sleeps: on few processors those that spin take turns with those
  // that work.
  std::mutex mutex;
  std::condition_variable changed;
  int busy = kWriters;
  int attempt_count = 0;
  int check_count = 0;
  int refused = 0;  // Writers that wait for the next check.
  const auto write = [&](int writer) {
    std::vector<bool>& mine = outcomes[writer];
    for (int acknowledged = 0; acknowledged < kWrites;) {
      const std::string key = fmt::format("{}/{}", writer, mine.size());
      const Status status = PutOne(*store_, key, value, mine.size() % 8 == 0);
      mine.push_back(status.ok());
      if (status.ok()) ++acknowledged;
      if (!status.ok() && !status.Is(ErrorCode::kDiskFull)) {
        ADD_FAILURE() << status.ToString();
        break;
      }
      std::unique_lock lock(mutex);
      ++attempt_count;
      changed.notify_all();
      if (status.ok()) continue;
      ++refused;
      changed.wait(lock, [&, seen = check_count] { return check_count > seen; });
    }
    std::lock_guard lock(mutex);
    --busy;
    changed.notify_all();
  };
  std::vector<std::thread> writers;
  writers.reserve(kWriters);
  for (int writer = 0; writer < kWriters; ++writer) writers.emplace_back(write, writer);
  // Some writes begin while the disk is full, some while it is not.
  const auto await_attempt = [&] {
    std::unique_lock lock(mutex);
    changed.wait(lock,
                 [&, seen = attempt_count] { return attempt_count > seen || refused == busy; });
    return busy > 0;
  };
  for (bool is_writing = true; is_writing;) {
    faults_->Arm();
    await_attempt();
    faults_->Disarm();
    store_->CheckDisk();
    {
      std::lock_guard lock(mutex);
      ++check_count;
      refused = 0;
      changed.notify_all();
    }
    is_writing = await_attempt();
  }
  for (std::thread& writer : writers) writer.join();
  EXPECT_TRUE(faults_->fired());
  for (bool reopened : {false, true}) {
    if (reopened) {
      ASSERT_TRUE(Open(Options(directory_.path())).ok());
    }
    ExpectOutcomes(*store_, outcomes, value);
  }
}

}  // namespace
}  // namespace helios::kv
