// Storage as another server reaches it: over real connections, with a real node behind the
// listener.
#include "cluster/membership/storage_listener.h"

#include <gtest/gtest.h>

#include <csignal>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "cluster/membership/storage_frames.h"
#include "cluster/membership/storage_transport.h"
#include "cluster/membership/timing.h"
#include "common/rpc/acceptor.h"
#include "common/rpc/testing/free_address.h"
#include "common/sys/clock.h"
#include "common/sys/pause.h"
#include "common/sys/thread.h"
#include "storage/node/node.h"
#include "storage_api/remote_storage.h"

namespace helios::cluster {
namespace {

constexpr hidb::SpaceId kTable = 20'000;

int64_t Soon() { return DeadlineAfter(20 * sys::kMicrosPerSecond); }

class StorageListenerTest : public testing::Test {
 protected:
  StorageListenerTest() : address_(rpc::FreeAddress()) {
    // As every server does: connections may end while somebody writes.
    std::signal(SIGPIPE, SIG_IGN);
    storage::NodeOptions options;
    options.memory_bytes = 32 << 20;
    options.background_maintenance = false;
    node_ = storage::OpenNode(options).value();
    listener_.Open(*node_, {.name = name_, .memory = &memory_});
    acceptor_ = Accept([this](rpc::Channel& channel) {
      const auto first = channel.Read(Soon());
      if (first.ok()) listener_.Serve(*first, channel);
    });
  }
  ~StorageListenerTest() override {
    listener_.Close();
    acceptor_->Stop();
  }

  std::unique_ptr<rpc::Acceptor> Accept(rpc::Acceptor::Handler handler) const {
    auto acceptor = rpc::Acceptor::Open(address_, nullptr, std::move(handler));
    EXPECT_TRUE(acceptor.ok()) << acceptor.status().ToString();
    return std::move(acceptor).value();
  }
  Result<std::unique_ptr<hidb::RemoteStorage>> Connect(hidb::GroupName name) const {
    return hidb::RemoteStorage::Open(std::make_unique<StorageTransport>(StorageTransport::Options{
                                         .name = name, .addresses = {address_}}),
                                     {.name = name});
  }
  std::unique_ptr<hidb::RemoteStorage> Connect() const {
    auto storage = Connect(name_);
    EXPECT_TRUE(storage.ok()) << storage.status().ToString();
    return std::move(storage).value();
  }
  static Status LockRow(hidb::StorageService& storage, TxnId txn, const std::string& key) {
    const std::vector<std::string> keys = {key};
    hidb::RowLockRequest request;
    request.txn = txn;
    request.space = kTable;
    request.keys = keys;
    request.snapshot = kTimestampMax;
    return storage.LockRows(request).status();
  }

  const hidb::GroupName name_{.cluster = "c", .group = 0};
  const std::string address_;
  MemoryTracker memory_{"test", 0};
  std::unique_ptr<storage::Node> node_;
  StorageListener listener_;
  std::unique_ptr<rpc::Acceptor> acceptor_;
};

TEST_F(StorageListenerTest, LongRequestsArriveWhole) {
  const auto storage = Connect();
  const TxnId txn = storage->BeginTransaction(1);
  ASSERT_TRUE(txn.valid());
  // Several parts.
  EXPECT_TRUE(LockRow(*storage, txn, std::string(10 << 20, 'k')).ok());
  EXPECT_TRUE(storage->Commit({.txn = txn}).ok());
}

// The other one waits for longer than a server may be silent, and is told that its request is
// served.
TEST_F(StorageListenerTest, LocksOfAServerThatIsGoneAreReleased) {
  auto gone = Connect();
  ASSERT_TRUE(LockRow(*gone, gone->BeginTransaction(1), "k").ok());
  const auto waiting = Connect();
  const TxnId txn = waiting->BeginTransaction(2);
  sys::Thread leaver("leaver", [&gone] { gone.reset(); });
  const Status locked = LockRow(*waiting, txn, "k");
  EXPECT_TRUE(locked.ok()) << locked.ToString();
  leaver.Join();
  EXPECT_EQ(listener_.peer_count(), 1u);
}

TEST_F(StorageListenerTest, ClosingEndsWhoWaits) {
  const auto holder = Connect();
  ASSERT_TRUE(LockRow(*holder, holder->BeginTransaction(1), "k").ok());
  const auto waiting = Connect();
  const TxnId txn = waiting->BeginTransaction(2);
  Status locked;
  sys::Thread waiter("waiter", [&] { locked = LockRow(*waiting, txn, "k"); });
  while (node_->GetMetrics().lock_waits == 0) sys::Pause(1000);
  listener_.Close();
  waiter.Join();
  EXPECT_FALSE(locked.ok());
  EXPECT_EQ(listener_.peer_count(), 0u);
}

TEST_F(StorageListenerTest, AnotherClusterIsRefused) {
  const auto storage = Connect({.cluster = "other", .group = 0});
  EXPECT_TRUE(storage.status().Is(ErrorCode::kConnectionFailure));
  EXPECT_NE(storage.status().info().detail.find("another cluster"), std::string::npos)
      << storage.status().info().detail;
}

TEST_F(StorageListenerTest, AServerThatComesBackIsUsedAgain) {
  const auto storage = Connect();
  listener_.Close();
  EXPECT_FALSE(storage->AllocateOids(1).ok());
  listener_.Open(*node_, {.name = name_, .memory = &memory_});
  // Who failed to connect does not try again at once.
  while (!storage->AllocateOids(1).ok()) sys::Pause(1000);
}

// Goal: an updated server that speaks a newer version is noticed.
TEST_F(StorageListenerTest, ItIsKnownWhenAnotherProcessMayAnswer) {
  auto owned = std::make_unique<StorageTransport>(
      StorageTransport::Options{.name = name_, .addresses = {address_}});
  StorageTransport& transport = *owned;
  const auto storage = hidb::RemoteStorage::Open(std::move(owned), {.name = name_}).value();
  EXPECT_TRUE(storage->AllocateOids(1).ok());
  EXPECT_TRUE(transport.CheckReachable().ok());
  EXPECT_EQ(transport.loss_count(), 0u);
  listener_.Close();
  listener_.Open(*node_, {.name = name_, .memory = &memory_});
  while (!transport.CheckReachable().ok()) sys::Pause(1000);
  EXPECT_GT(transport.loss_count(), 0u);
  EXPECT_TRUE(storage->Greet().ok());
  EXPECT_TRUE(storage->AllocateOids(1).ok());
}

TEST_F(StorageListenerTest, AServerThatHangsIsGivenUp) {
  listener_.Close();
  acceptor_->Stop();
  acceptor_ = Accept([](rpc::Channel& channel) {
    if (channel.Read(Soon()).ok()) Answer(channel, FrameKind::kDone, "");
    while (channel.Read(Soon()).ok()) {
    }
  });
  const auto storage = Connect(name_);
  EXPECT_TRUE(storage.status().Is(ErrorCode::kConnectionFailure));
  EXPECT_EQ(storage.status().info().message, "the metadata group cannot be reached");
}

}  // namespace
}  // namespace helios::cluster
