// What one member does with messages that the test writes in the place of the others.
#include <gtest/gtest.h>

#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "cluster/raft/internal/parts.h"
#include "cluster/raft/member.h"
#include "common/base/codec.h"
#include "storage/kv/open.h"

namespace helios::raft {
namespace {

// Types of messages and entries, as eraftpb.proto numbers them.
constexpr uint64_t kAppendType = 3;
constexpr uint64_t kSnapshotType = 7;
constexpr uint64_t kPreVoteType = 17;
constexpr uint64_t kChangeEntry = 2;

// Fields of protocol buffers.
std::string Number(uint64_t field, uint64_t value) {
  std::string bytes;
  AppendVarint(&bytes, field << 3);
  AppendVarint(&bytes, value);
  return bytes;
}
std::string Bytes(uint64_t field, std::string_view value) {
  std::string bytes;
  AppendVarint(&bytes, field << 3 | 2);
  AppendLengthPrefixed(&bytes, value);
  return bytes;
}

std::string Entry(Position position, uint64_t type, std::string_view data) {
  return Number(1, type) + Number(2, position.term) + Number(3, position.index) + Bytes(4, data);
}

// From member 2 to member 1, in that term.
Message FromOther(MessageKind kind, uint64_t type, uint64_t term, std::string_view fields) {
  Message message{.from = 2, .to = 1, .kind = kind};
  message.bytes = Number(1, type) + Number(2, 1) + Number(3, 2) + Number(4, term);
  message.bytes += fields;
  return message;
}

// The sender's log begins behind that place.
Message Snapshot(uint64_t term, Position begin) {
  std::string members;
  for (const uint64_t id : {1, 2, 3}) members += Number(1, id);
  const std::string metadata = Bytes(1, members) + Number(2, begin.index) + Number(3, begin.term);
  Message message =
      FromOther(MessageKind::kSnapshot, kSnapshotType, term, Bytes(9, Bytes(2, metadata)));
  message.last_entry = begin.index;
  return message;
}

class MemberMessagesTest : public testing::Test, public StateMachine {
 protected:
  Status Apply(std::span<const std::string_view> records, const Write& write) override {
    for (const std::string_view record : records) applied_.emplace_back(record);
    const auto batch = store_->NewBatch();
    return write(batch.get());
  }
  std::string MakeNote() override { return ""; }
  void TakeNote(std::string_view) override {}

  // The log has ten entries of the first term, and five of them are applied.
  void WriteLog() {
    LogStore log(*store_);
    ASSERT_TRUE(log.Load().ok());
    std::vector<std::string> bytes;
    std::vector<StoredEntry> entries;
    bytes.reserve(10);
    for (uint64_t index = 1; index <= 10; ++index) {
      bytes.push_back(Entry({index, 1}, 0, std::to_string(index)));
      entries.push_back({{index, 1}, bytes.back()});
    }
    ASSERT_TRUE(log.Append(entries, {.term = 1, .vote = 1, .commit = 5}, true).ok());
    const auto batch = store_->NewBatch();
    log.AddApplied({5, 1}, batch.get());
    ASSERT_TRUE(store_->Write(batch.get(), true).ok());
  }

  void Start(bool is_witness = false) {
    MemberOptions options;
    options.id = 1;
    options.voters = {1, 2, 3};
    if (is_witness) options.witnesses = {1};
    options.tick_us = 10'000;
    options.send = [this](Message message) {
      const std::lock_guard lock(mutex_);
      sent_.push_back(std::move(message));
    };
    options.on_left_behind = [this](MemberId leader) {
      const std::lock_guard lock(mutex_);
      copy_from_ = leader;
    };
    auto member = Member::Open(std::move(options), *store_, is_witness ? nullptr : this);
    ASSERT_TRUE(member.ok()) << member.status().ToString();
    member_ = std::move(member).value();
  }

  bool Await(const std::function<bool()>& is_reached) {
    sys::Mutex mutex;
    sys::CondVar never;
    std::unique_lock lock(mutex);
    for (int look = 0; look < 6'000; ++look) {
      if (is_reached()) return true;
      (void)never.wait_for(lock, std::chrono::milliseconds(5));
    }
    return false;
  }
  // Whether it has sent a message that begins with this type.
  bool HasSent(uint64_t type) {
    const std::lock_guard lock(mutex_);
    return std::ranges::any_of(sent_, [type](const Message& message) {
      return message.bytes.starts_with(Number(1, type));
    });
  }

  std::unique_ptr<kv::KvStore> store_ = kv::OpenInMemory();
  std::vector<std::string> applied_;
  sys::Mutex mutex_;
  std::vector<Message> sent_;  // Guarded by mutex_, as is the next.
  MemberId copy_from_ = 0;
  std::unique_ptr<Member> member_;
};

// A leader that was deposed has entries that nobody else got. The others have gone on, and cut
// their log inside them.
TEST_F(MemberMessagesTest, EntriesOfItsOwnDoNotStandForMissingData) {
  WriteLog();
  Start();
  member_->Receive(Snapshot(/*term=*/2, {8, 2}));
  EXPECT_TRUE(Await([this] {
    const std::lock_guard lock(mutex_);
    return copy_from_ == 2;
  }));
  member_->Stop();
  EXPECT_TRUE(member_->Lacks({8, 2}));
  EXPECT_FALSE(member_->Lacks({8, 1}));
  EXPECT_FALSE(member_->Lacks({3, 1})) << "what is applied is there, whatever the log still has";
  Start();
  member_->Stop();
  EXPECT_EQ(applied_, std::vector<std::string>()) << "nobody has committed these";
}

TEST_F(MemberMessagesTest, AWitnessWithEntriesOfItsOwnBeginsItsLogAnew) {
  WriteLog();
  Start(/*is_witness=*/true);
  member_->Receive(Snapshot(/*term=*/2, {8, 2}));
  EXPECT_TRUE(Await([this] { return member_->status().last == Position{8, 2}; }));
  EXPECT_EQ(member_->status().applied, (Position{8, 2}));
}

TEST_F(MemberMessagesTest, ALogThatGoesOnNeedsNoCopy) {
  WriteLog();
  Start();
  member_->Receive(Snapshot(/*term=*/2, {8, 1}));
  EXPECT_TRUE(Await([this] { return member_->status().applied == Position{8, 1}; }));
  EXPECT_EQ(member_->status().last, (Position{10, 1}));
}

// A long record comes as several entries, here with a restart and another record between them.
TEST_F(MemberMessagesTest, ARecordInPartsIsAppliedOnce) {
  const auto send = [this](uint64_t index, std::string_view data) {
    const std::string before = index == 1 ? "" : Number(5, 1) + Number(6, index - 1);
    member_->Receive(FromOther(MessageKind::kAppend, kAppendType, /*term=*/1,
                               before + Bytes(7, Entry({index, 1}, 0, data)) + Number(8, index)));
    EXPECT_TRUE(Await([&] { return member_->status().applied == Position{index, 1}; }));
  };
  Start();
  send(1, EncodePart({.previous = 0, .bytes = "a long "}));
  send(2, "short");
  send(3, EncodePart({.previous = 1, .bytes = "record "}));
  member_->Stop();
  Start();
  send(4, EncodePart({.previous = 3, .is_last = true, .bytes = "in parts"}));
  member_->Stop();
  EXPECT_EQ(applied_, (std::vector<std::string>{"short", "a long record in parts"}));
  // Without a restart, the parts of two records are joined as they come.
  applied_.clear();
  Start();
  send(5, EncodePart({.previous = 0, .bytes = "one "}));
  send(6, EncodePart({.previous = 0, .bytes = "another "}));
  send(7, EncodePart({.previous = 5, .bytes = "more "}));
  send(8, EncodePart({.previous = 6, .is_last = true, .bytes = "record"}));
  send(9, EncodePart({.previous = 7, .is_last = true, .bytes = "record"}));
  member_->Stop();
  EXPECT_EQ(applied_, (std::vector<std::string>{"another record", "one more record"}));
}

// Entry and word of its commit come in one message, and then nobody calls any more.
TEST_F(MemberMessagesTest, AFollowerStandsForElectionAfterAChangeOfMembers) {
  Start();
  const std::string added = Number(1, 2) + Number(2, 4);  // As a learner, member 4.
  member_->Receive(
      FromOther(MessageKind::kAppend, kAppendType, /*term=*/1,
                Bytes(7, Entry({1, 1}, kChangeEntry, Bytes(2, added))) + Number(8, 1)));
  EXPECT_TRUE(Await([this] { return member_->status().peers.size() == 3; }));
  EXPECT_TRUE(Await([this] { return HasSent(kPreVoteType); }));
}

// The leader may count on the member's last answer.
TEST_F(MemberMessagesTest, WhoStartsAgainDoesNotVoteAtOnce) {
  constexpr uint64_t kPreVoteAnswerType = 18;
  WriteLog();
  Start();
  const int64_t started_us = sys::SystemClock().MonotonicMicros();
  member_->Receive(
      FromOther(MessageKind::kOther, kPreVoteType, /*term=*/2, Number(5, 1) + Number(6, 10)));
  EXPECT_TRUE(Await([&] { return HasSent(kPreVoteAnswerType); })) << "it answers in the end";
  EXPECT_GE(sys::SystemClock().MonotonicMicros() - started_us, 10 * 10'000 - 10'000);
}

}  // namespace
}  // namespace helios::raft
