// A start must find what a log has lost, and nothing that a crash has left must look like a loss.
#include "storage/kv/internal/log_inventory.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cerrno>

#include "common/base/codec.h"
#include "common/sys/files.h"
#include "storage/kv/internal/test_support.h"

namespace helios::kv {
namespace {

using sys::FileOperation;

class LogInventoryTest : public RocksDbTest {
 protected:
  Status Reopen() { return Open(Options(directory_.path())); }
  std::vector<std::string> Logs() const {
    std::vector<std::string> logs;
    for (const std::string& name : sys::ListDirectory(directory_.path()).value()) {
      if (name.ends_with(".log")) logs.push_back(directory_.path() + "/" + name);
    }
    return logs;
  }
  std::string InventoryPath() const { return directory_.path() + "/" + kLogInventoryName; }
  void ExpectRefused(const std::string& log, std::string_view why) {
    const Status refused = Reopen();
    ASSERT_TRUE(refused.Is(ErrorCode::kDataCorrupted)) << refused.ToString();
    EXPECT_NE(refused.info().message.find(log), std::string::npos) << refused.ToString();
    EXPECT_NE(refused.info().message.find(why), std::string::npos) << refused.ToString();
  }
};

TEST_F(LogInventoryTest, AMissingLogIsRefused) {
  // Three starts leave three logs: the one in use, and older ones that hold what is not in tables.
  for (const char* key : {"a", "b", "c"}) {
    ASSERT_TRUE(Reopen().ok());
    ASSERT_TRUE(PutOne(*store_, key, key).ok());
  }
  store_.reset();
  const std::vector<std::string> logs = Logs();
  ASSERT_EQ(logs.size(), 3u);
  for (const std::string& log : logs) {
    const std::string bytes = sys::ReadFile(log).value();
    ASSERT_TRUE(sys::RemoveFile(log).ok());
    ExpectRefused(log, "missing");
    ASSERT_TRUE(sys::WriteFileAtomically(log, bytes).ok());
  }
  ASSERT_TRUE(Reopen().ok());
  for (const char* key : {"a", "b", "c"}) EXPECT_EQ(GetOne(*store_, key), key);
  // The way out that the hint names.
  store_.reset();
  ASSERT_TRUE(sys::RemoveFile(logs.back()).ok());
  ASSERT_TRUE(sys::RemoveFile(InventoryPath()).ok());
  const Status opened = Reopen();
  ASSERT_TRUE(opened.ok()) << opened.ToString();
  EXPECT_EQ(GetOne(*store_, "a"), "a");
}

TEST_F(LogInventoryTest, AShortLogIsRefused) {
  ASSERT_TRUE(Reopen().ok());
  ASSERT_TRUE(PutOne(*store_, "a", std::string(3000, 'a')).ok());
  ASSERT_TRUE(PutOne(*store_, "b", std::string(3000, 'b')).ok());
  ASSERT_TRUE(PutOne(*store_, "not synced", "c", /*sync=*/false).ok());
  store_->CheckDisk();
  store_.reset();
  const std::string log = Logs().at(0);
  const std::string whole = sys::ReadFile(log).value();
  for (const size_t left : {size_t{0}, size_t{100}, size_t{3100}, size_t{6000}}) {
    ASSERT_TRUE(sys::WriteFileAtomically(log, std::string_view(whole).substr(0, left)).ok());
    ExpectRefused(log, "short");
    // The same where the rest reads as zeros.
    std::string zeros = whole.substr(0, left);
    zeros.resize(whole.size() + 100'000, '\0');
    ASSERT_TRUE(sys::WriteFileAtomically(log, zeros).ok());
    ExpectRefused(log, "damaged");
  }
  ASSERT_TRUE(sys::WriteFileAtomically(log, whole.substr(0, whole.size() - 5)).ok());
  ASSERT_TRUE(Reopen().ok());
  EXPECT_EQ(GetOne(*store_, "b"), std::string(3000, 'b'));
  EXPECT_EQ(GetOne(*store_, "not synced"), "(none)");
}

// As an earlier release leaves it, which does not know of the inventory.
TEST_F(LogInventoryTest, SaysNothingOfWhatAnotherReleaseHasWritten) {
  ASSERT_TRUE(Reopen().ok());
  ASSERT_TRUE(PutOne(*store_, "a", "1").ok());
  store_.reset();
  const std::string inventory = sys::ReadFile(InventoryPath()).value();
  ASSERT_TRUE(Reopen().ok());
  ASSERT_TRUE(store_->Flush().ok());
  ASSERT_TRUE(PutOne(*store_, "b", "2").ok());
  store_.reset();
  ASSERT_TRUE(sys::WriteFileAtomically(InventoryPath(), inventory).ok());
  const Status opened = Reopen();
  ASSERT_TRUE(opened.ok()) << opened.ToString();
  EXPECT_EQ(GetOne(*store_, "b"), "2");
}

TEST_F(LogInventoryTest, SurvivesAWriteThatStopsHalfWay) {
  const auto write_current = [&](const char* manifest) {
    return sys::WriteFileAtomically(directory_.path() + "/CURRENT", manifest).ok();
  };
  ASSERT_TRUE(write_current("MANIFEST-000005\n"));
  const auto load = [&] {
    std::string logs;
    for (const LogMark& log : LogInventory(directory_.path()).Load().value()) {
      logs += fmt::format("{}:{} ", log.log_number, log.synced_bytes);
    }
    return logs;
  };
  EXPECT_EQ(load(), "");
  LogInventory inventory(directory_.path());
  std::vector<std::string> versions;
  for (const uint64_t bytes : {10, 20, 30}) {
    inventory.Note({7, bytes});
    inventory.Note({9, 2 * bytes});
    ASSERT_TRUE(inventory.Store().ok());
    versions.push_back(sys::ReadFile(InventoryPath()).value());
  }
  EXPECT_EQ(load(), "7:30 9:60 ");
  inventory.Note({9, 5});  // A late word of an earlier sync.
  ASSERT_TRUE(inventory.Forget(7).ok());
  EXPECT_EQ(load(), "9:60 ");
  std::string torn = versions[2];
  const auto changed = std::mismatch(torn.begin(), torn.end(), versions[1].begin()).first;
  std::copy(versions[1].begin() + (changed - torn.begin()) + 12, versions[1].end(), changed + 12);
  ASSERT_NE(torn, versions[1]);
  ASSERT_TRUE(sys::WriteFileAtomically(InventoryPath(), torn).ok());
  EXPECT_EQ(load(), "7:20 9:40 ");
  ASSERT_TRUE(write_current("MANIFEST-000006\n"));
  EXPECT_EQ(load(), "");
}

// Goal: whenever the machine stops, the next start finds nothing missing, and all that was
// acknowledged. Method: from the k-th operation on nothing reaches the disk any more, for many k
// of a workload that makes and removes logs; then what was not synced is dropped.
TEST_F(LogInventoryTest, ACrashAtAnyMomentLooksLikeNoLoss) {
  const uint32_t kinds = sys::FaultBit(FileOperation::kOpen) | sys::FaultBit(FileOperation::kSync) |
                         sys::FaultBit(FileOperation::kSyncDirectory) |
                         sys::FaultBit(FileOperation::kRename) |
                         sys::FaultBit(FileOperation::kRemove);
  bool fired = true;
  for (int k = 1; fired; k += 1 + k / 6) {
    const std::string directory = directory_.path() + "/" + std::to_string(k);
    ASSERT_TRUE(sys::CreateDirectory(directory).ok());
    sys::FailNth crash(kinds, k, EIO, /*sticky=*/true);
    DurabilityTracker durability;
    std::vector<std::string> acknowledged;
    for (int start = 0; start < 2; ++start) {
      RocksDbOptions options = Options(directory);
      options.faults = &crash;
      options.durability = &durability;
      if (!Open(options).ok()) break;
      for (const char* round : {"a", "b"}) {
        const std::string key = round + std::to_string(start);
        if (PutOne(*store_, key, key).ok()) acknowledged.push_back(key);
        store_->CheckDisk();
        if (start == 0) static_cast<void>(store_->Flush().ok());
      }
    }
    store_.reset();
    fired = crash.fired();
    ASSERT_TRUE(durability.DropUnsynced().ok());
    const Status opened = Open(Options(directory));
    ASSERT_TRUE(opened.ok()) << "k=" << k << " " << opened.ToString();
    for (const std::string& key : acknowledged) EXPECT_EQ(GetOne(*store_, key), key) << k;
    store_.reset();
    ASSERT_TRUE(sys::RemoveTree(directory).ok());
  }
}

}  // namespace
}  // namespace helios::kv
