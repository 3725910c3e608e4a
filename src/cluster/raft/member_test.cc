#include "cluster/raft/member.h"

#include <gtest/gtest.h>

#include <array>
#include <chrono>
#include <condition_variable>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "common/sys/testing/temporary_directory.h"
#include "storage/kv/open.h"

namespace helios::raft {
namespace {

// Keeps what it is given.
class Recorder final : public StateMachine {
 public:
  explicit Recorder(kv::KvStore& store) : store_(store) {}
  Status Apply(std::span<const std::string_view> records, const Write& write) override {
    const auto batch = store_.NewBatch();
    HELIOS_TRY(write(batch.get()));
    const std::lock_guard lock(mutex_);
    for (const std::string_view record : records) records_.emplace_back(record);
    return Status::Ok();
  }
  std::string MakeNote() override { return ""; }
  void TakeNote(std::string_view) override {}
  std::vector<std::string> records() const {
    const std::lock_guard lock(mutex_);
    return records_;
  }

 private:
  kv::KvStore& store_;
  mutable sys::Mutex mutex_;
  std::vector<std::string> records_;
};

// A disk whose syncs of the log hang when the test says so.
class HangingDisk final : public sys::FaultPlan {
 public:
  int Decide(sys::FileOperation operation, std::string_view path, size_t* /*byte_count*/) override {
    if (operation != sys::FileOperation::kSync || !path.ends_with(".log")) return 0;
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [this] { return !hangs_; });
    return 0;
  }
  void Set(bool hangs) {
    const std::lock_guard lock(mutex_);
    hangs_ = hangs;
    changed_.notify_all();
  }

 private:
  std::mutex mutex_;
  std::condition_variable changed_;
  bool hangs_ = false;
};

// Two members with data and a witness, joined by function calls.
class MemberTest : public testing::Test {
 protected:
  static constexpr int kCount = 3;

  MemberTest() {
    for (int number = 0; number < kCount; ++number) stores_[number] = kv::OpenInMemory();
  }
  ~MemberTest() override {
    for (int number = 0; number < kCount; ++number) Stop(number);
  }

  void Start(int number) {
    if (number != kCount - 1) recorders_[number] = std::make_unique<Recorder>(*stores_[number]);
    MemberOptions options;
    options.id = static_cast<MemberId>(number) + 1;
    options.voters = {1, 2, 3};
    options.witnesses = {3};
    options.tick_us = 10'000;
    options.send = [this](Message message) {
      const std::lock_guard lock(mutex_);
      Member* const to = members_[message.to - 1].get();
      if (to != nullptr) to->Receive(std::move(message));
    };
    auto member = Member::Open(std::move(options), *stores_[number], recorders_[number].get());
    ASSERT_TRUE(member.ok()) << member.status().ToString();
    const std::lock_guard lock(mutex_);
    members_[number] = std::move(member).value();
  }
  void Stop(int number) {
    std::unique_ptr<Member> stopping;
    {
      const std::lock_guard lock(mutex_);
      stopping = std::move(members_[number]);
    }
  }
  // The one that serves, once there is one.
  int AwaitLeader() {
    sys::Mutex mutex;
    sys::CondVar never;
    std::unique_lock lock(mutex);
    for (int look = 0; look < 6'000; ++look) {
      for (int number = 0; number < kCount; ++number) {
        if (members_[number] != nullptr && members_[number]->status().is_serving) return number;
      }
      (void)never.wait_for(lock, std::chrono::milliseconds(5));
    }
    return -1;
  }
  Status Propose(int number, const std::string& record) {
    return members_[number]->Propose(record, members_[number]->status().term);
  }

  std::array<sys::TemporaryDirectory, 2> directories_;
  std::array<HangingDisk, 2> disks_;
  std::array<std::unique_ptr<kv::KvStore>, kCount> stores_;
  std::array<std::unique_ptr<Recorder>, kCount> recorders_;
  sys::Mutex mutex_;
  std::array<std::unique_ptr<Member>, kCount> members_;  // Guarded by mutex_ where others send.
};

TEST_F(MemberTest, TheOtherCopyLeadsWithAllThatWasCommitted) {
  for (int number = 0; number < kCount; ++number) Start(number);
  const int first = AwaitLeader();
  ASSERT_GE(first, 0);
  ASSERT_LT(first, 2) << "a witness has no data to lead with";
  for (int record = 0; record < 50; ++record) {
    ASSERT_TRUE(Propose(first, std::to_string(record)).ok());
  }
  Stop(first);
  const int second = AwaitLeader();
  ASSERT_EQ(second, 1 - first);
  EXPECT_EQ(recorders_[second]->records(), recorders_[first]->records());
  EXPECT_TRUE(Propose(second, "alone").ok());
  EXPECT_TRUE(members_[second]->ConfirmLead(members_[second]->status().term).ok());
}

// The leader syncs on another thread. It must neither count on its own copy too early, nor go on
// claiming the lead.
TEST_F(MemberTest, ALeaderWhoseDiskHangsAppliesNothingAndIsReplaced) {
  for (int number = 0; number < 2; ++number) {
    stores_[number] = kv::OpenRocksDb({.directory = directories_[number].path(),
                                       .reserved_disk_bytes = 0,
                                       .faults = &disks_[number]})
                          .value();
  }
  for (int number = 0; number < kCount; ++number) Start(number);
  const int first = AwaitLeader();
  ASSERT_GE(first, 0);
  disks_[first].Set(true);
  sys::Thread proposer("proposer", [&] { (void)Propose(first, "x").ok(); });
  while (!members_[1 - first]->status().is_serving) std::this_thread::yield();
  EXPECT_TRUE(recorders_[first]->records().empty());
  disks_[first].Set(false);
  proposer.Join();
}

TEST_F(MemberTest, WhoDoesNotLeadTakesNothing) {
  for (int number = 0; number < kCount; ++number) Start(number);
  const int leader = AwaitLeader();
  ASSERT_GE(leader, 0);
  EXPECT_TRUE(Propose(1 - leader, "x").Is(ErrorCode::kReadOnlySqlTransaction));
  const uint64_t term = members_[leader]->status().term;
  EXPECT_TRUE(members_[leader]->Propose("x", term - 1).Is(ErrorCode::kReadOnlySqlTransaction));
  EXPECT_TRUE(members_[leader]->ConfirmLead(term - 1).Is(ErrorCode::kAdminShutdown));
}

// Goal: nobody ends the lead with a record that takes the members too long.
TEST_F(MemberTest, ALongRecordIsRefused) {
  for (int number = 0; number < kCount; ++number) Start(number);
  const int leader = AwaitLeader();
  ASSERT_GE(leader, 0);
  const std::string record(Member::kRecordBytesMax + 1, 'x');
  EXPECT_TRUE(Propose(leader, record).Is(ErrorCode::kProgramLimitExceeded));
  EXPECT_TRUE(Propose(leader, "x").ok());
}

TEST_F(MemberTest, TheLeadIsGivenAway) {
  for (int number = 0; number < kCount; ++number) Start(number);
  const int leader = AwaitLeader();
  ASSERT_GE(leader, 0);
  ASSERT_TRUE(Propose(leader, "x").ok());
  EXPECT_TRUE(members_[leader]->GiveLead(sys::SystemClock().MonotonicMicros() +
                                         30 * sys::kMicrosPerSecond));
  EXPECT_GE(AwaitLeader(), 0);
}

}  // namespace
}  // namespace helios::raft
