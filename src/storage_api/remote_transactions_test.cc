// Transactions join a data group with their first call there, and storage tells their locks with
// each answer.
#include <gtest/gtest.h>

#include <atomic>
#include <memory>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "envelope.pb.h"
#include "storage_api/call_listener.h"
#include "storage_api/groups.h"
#include "storage_api/internal/fake_storage.h"
#include "storage_api/local_transport.h"
#include "storage_api/remote_storage.h"
#include "storage_api/storage_host.h"

namespace helios::hidb {
namespace {

constexpr SpaceId kLocked = 1;

// Loses requests, which may arrive later, or their answers.
class LossyTransport final : public Transport {
 public:
  enum class Loss : uint8_t { kNone, kAnswer, kRequest };

  explicit LossyTransport(std::unique_ptr<StoragePeer> peer) : transport_(std::move(peer)) {}

  Result<std::unique_ptr<Exchange>> Send(std::string request) override {
    const Loss loss = std::exchange(next, Loss::kNone);
    if (loss == Loss::kRequest) {
      late_ = std::move(request);
      return std::make_unique<Silence>();
    }
    HELIOS_TRY(std::unique_ptr<Exchange> exchange, transport_.Send(std::move(request)));
    if (loss == Loss::kAnswer) return std::make_unique<Silence>();
    return exchange;
  }
  void DeliverLate() { EXPECT_TRUE(transport_.Send(std::exchange(late_, {})).ok()); }

  Loss next = Loss::kNone;

 private:
  struct Silence final : Exchange {
    Result<std::string> Next() override {
      return Error(ErrorCode::kConnectionFailure).Message("nobody answers");
    }
  };

  LocalTransport transport_;
  std::string late_;
};

class RemoteTransactionsTest : public testing::Test, public CallListener {
 protected:
  RemoteTransactionsTest() {
    const GroupName name{.cluster = "c", .group = 1};
    StorageHost host(storage_, {.name = name, .term = 7, .memory = &memory_});
    std::unique_ptr<StoragePeer> peer = host.Admit();
    peer_ = peer.get();
    auto transport = std::make_unique<LossyTransport>(std::move(peer));
    transport_ = transport.get();
    remote_ = RemoteStorage::Open(std::move(transport),
                                  {.name = name, .listener = this, .run_beside = &RunNothingBeside})
                  .value();
    calls_.clear();
    EXPECT_TRUE(remote_->across_groups().Join(kTxn, 9).ok());
  }

  void OnCall(std::string_view name, int64_t /*waited_us*/) override {
    calls_ += std::string(name) + " ";
  }
  Status Lock() { return remote_->LockTable(kTxn, kLocked, TableLockMode::kShare, {}); }

  static constexpr TxnId kTxn{500};

  FakeStorage storage_;
  MemoryTracker memory_{"test", 0};
  std::string calls_;  // The names of those that have ended.
  StoragePeer* peer_ = nullptr;
  LossyTransport* transport_ = nullptr;
  std::unique_ptr<RemoteStorage> remote_;
};

TEST_F(RemoteTransactionsTest, ATransactionJoinsWithItsFirstCall) {
  EXPECT_EQ(remote_->LockMark(kTxn), 0u);
  EXPECT_EQ(calls_, "");
  // The error of joining is that of the call.
  storage_.error = Error(ErrorCode::kSerializationFailure).Message("shut out");
  EXPECT_TRUE(Lock().Is(ErrorCode::kSerializationFailure));
  EXPECT_EQ(storage_.asked, "join 500 9");
  storage_.error = Status();
  EXPECT_TRUE(Lock().ok());
  EXPECT_EQ(calls_, "lock_table lock_table ");
  peer_->Leave();
  EXPECT_EQ(storage_.aborted, std::vector<TxnId>{kTxn});
}

TEST_F(RemoteTransactionsTest, OneThatNobodyHasSeenEndsWithoutACall) {
  remote_->Abort(kTxn);
  EXPECT_EQ(calls_, "");
  EXPECT_TRUE(remote_->Commit({.txn = TxnId(501)}).status().Is(ErrorCode::kSerializationFailure));
}

TEST_F(RemoteTransactionsTest, EachAnswerTellsThePlaceInTheOrderOfLocks) {
  ASSERT_TRUE(Lock().ok());
  EXPECT_EQ(remote_->LockMark(kTxn), 14u);
  remote_->ReleaseLocks(kTxn, 14);
  EXPECT_EQ(calls_, "lock_table ");
  remote_->ReleaseLocks(kTxn, 13);
  EXPECT_EQ(storage_.asked, "release 500 13");
  // After a lost answer, only storage knows it.
  transport_->next = LossyTransport::Loss::kAnswer;
  EXPECT_TRUE(Lock().Is(ErrorCode::kConnectionFailure));
  calls_.clear();
  EXPECT_EQ(remote_->LockMark(kTxn), 14u);
  EXPECT_EQ(calls_, "lock_mark ");
}

TEST_F(RemoteTransactionsTest, AfterALostAnswerATransactionJoinsAgain) {
  transport_->next = LossyTransport::Loss::kAnswer;
  EXPECT_TRUE(Lock().Is(ErrorCode::kConnectionFailure));
  EXPECT_TRUE(Lock().ok());
  remote_->Abort(kTxn);
  EXPECT_EQ(storage_.aborted, std::vector<TxnId>{kTxn});
}

TEST_F(RemoteTransactionsTest, NobodyWaitsForTheEndOfOneThatHasLockedNothing) {
  storage_.lock_mark = 0;
  EXPECT_TRUE(Lock().ok());
  remote_->Abort(kTxn);
  EXPECT_EQ(calls_, "lock_table release ");
  EXPECT_EQ(storage_.aborted, std::vector<TxnId>{kTxn});
}

// Otherwise its commit could take place after somebody was told that there is none.
TEST_F(RemoteTransactionsTest, ALateRequestDoesNotBringBackWhatWasRolledBack) {
  WriteSet writes(&memory_);
  transport_->next = LossyTransport::Loss::kRequest;
  EXPECT_TRUE(remote_->across_groups()
                  .Decide({.txn = kTxn, .writes = &writes}, {})
                  .status()
                  .Is(ErrorCode::kStatementCompletionUnknown));
  remote_->Abort(kTxn);
  storage_.asked.clear();
  transport_->DeliverLate();
  EXPECT_EQ(storage_.asked, "");
}

// Answers the cancellation of the first request only when the second one has ended.
class SlowTransport final : public Transport {
 public:
  explicit SlowTransport(std::unique_ptr<StoragePeer> peer) : transport_(std::move(peer)) {}
  Result<std::unique_ptr<Exchange>> Send(std::string request) override {
    messages::Request sent;
    EXPECT_TRUE(sent.ParseFromString(request));
    if (sent.has_lock_rows() && first_ == 0) first_ = sent.number();
    if (sent.has_cancellation() && sent.cancellation().request() == first_) {
      while (!has_second_ended) std::this_thread::yield();
    }
    return transport_.Send(std::move(request));
  }
  std::atomic<bool> has_second_ended = false;

 private:
  LocalTransport transport_;
  std::atomic<uint64_t> first_ = 0;
};

TEST(RemoteCancellationTest, OneThatIsNotAnsweredHoldsUpNoOther) {
  FakeStorage storage;
  storage.waits = true;
  MemoryTracker memory("test", 0);
  StorageHost host(storage, {.name = {}, .term = 7, .memory = &memory});
  auto owned = std::make_unique<SlowTransport>(host.Admit());
  SlowTransport& transport = *owned;
  const auto remote = RemoteStorage::Open(std::move(owned), {}).value();
  const std::vector<std::string> keys = {"a"};
  std::atomic<bool> is_canceled = false;
  const auto lock = [&](TxnId txn) {
    const LockOptions options{.canceled = &is_canceled};
    return remote->LockRows({.txn = txn, .space = kLocked, .keys = keys, .options = options});
  };
  const TxnId first = remote->BeginTransaction(0);
  const TxnId second = remote->BeginTransaction(0);
  std::thread waiter([&] { EXPECT_TRUE(lock(first).status().Is(ErrorCode::kQueryCanceled)); });
  while (storage.wait_count == 0) std::this_thread::yield();
  is_canceled = true;
  EXPECT_TRUE(lock(second).status().Is(ErrorCode::kQueryCanceled));
  transport.has_second_ended = true;
  waiter.join();
}

}  // namespace
}  // namespace helios::hidb
