#include "common/rpc/channel.h"

#include <gtest/gtest.h>
#include <sys/resource.h>

#include <chrono>
#include <csignal>
#include <ctime>
#include <memory>
#include <string>
#include <vector>

#include "common/rpc/acceptor.h"
#include "common/rpc/link.h"
#include "common/rpc/testing/free_address.h"
#include "common/sys/clock.h"
#include "common/sys/semaphore.h"

namespace helios::rpc {
namespace {

int64_t Soon() { return sys::SystemClock().MonotonicMicros() + 20 * sys::kMicrosPerSecond; }

class ChannelTest : public testing::TestWithParam<bool> {
 protected:
  ChannelTest() : tls_(GetParam() ? sys::TlsContext::CreateForSecret("secret") : nullptr) {
    // As every server does: OpenSSL writes to sockets that the other side has closed.
    std::signal(SIGPIPE, SIG_IGN);
  }
  std::unique_ptr<Acceptor> Echo(const std::string& address) const {
    auto acceptor = Acceptor::Open(address, tls_.get(), [](Channel& channel) {
      while (true) {
        const auto frame = channel.Read(Soon());
        if (!frame.ok() || !channel.Write(frame->kind, frame->body, Soon()).ok()) return;
      }
    });
    EXPECT_TRUE(acceptor.ok()) << acceptor.status().ToString();
    return std::move(acceptor).value();
  }
  const std::unique_ptr<sys::TlsContext> tls_;
};

TEST_P(ChannelTest, FramesComeBack) {
  const std::string address = FreeAddress();
  const auto acceptor = Echo(address);
  const auto channel = Channel::Connect(address, tls_.get(), Soon());
  ASSERT_TRUE(channel.ok()) << channel.status().ToString();
  for (const size_t size : {0, 1, 100'000, 3'000'000}) {
    const std::string body(size, 'x');
    ASSERT_TRUE((*channel)->Write(7, body, Soon()).ok());
    const auto frame = (*channel)->Read(Soon());
    ASSERT_TRUE(frame.ok()) << frame.status().ToString();
    EXPECT_EQ(frame->kind, 7);
    EXPECT_EQ(frame->body, body);
  }
}

TEST_P(ChannelTest, ALinkComesBackByItself) {
  const std::string address = FreeAddress();
  sys::Semaphore came;
  const auto count = [&](Channel& channel) {
    while (channel.Read(Soon()).ok()) came.Release();
  };
  Link link(
      {.address = address, .tls = tls_.get(), .greet = [](Channel&) { return Status::Ok(); }});
  for (int round = 0; round < 2; ++round) {
    const auto acceptor = Acceptor::Open(address, tls_.get(), count);
    ASSERT_TRUE(acceptor.ok()) << acceptor.status().ToString();
    // What is sent while nobody is there is lost.
    sys::Thread sender("sender", [&] {
      for (int message = 0; message < 100 && !link.is_connected(); ++message) {
        link.Send({.kind = 1, .body = "x"});
        sys::Mutex mutex;
        sys::CondVar never;
        std::unique_lock lock(mutex);
        (void)never.wait_for(lock, std::chrono::milliseconds(20));
      }
      link.Send({.kind = 1, .body = "last"});
    });
    came.Acquire();
    sender.Join();
  }
}

// Some fill the connection, so that others find it busy, or half a frame in it.
TEST_P(ChannelTest, FramesOfALinkArriveWholeAndInOrder) {
  constexpr size_t kCount = 1000;
  const auto body = [](size_t number) { return std::string(number * 7919 % 60'000, 'a') + "!"; };
  const std::string address = FreeAddress();
  sys::Semaphore is_open, is_read;
  const auto acceptor = Acceptor::Open(address, tls_.get(), [&](Channel& channel) {
    ASSERT_TRUE(channel.Read(Soon()).ok());
    is_open.Release();
    for (size_t number = 0; number < kCount; ++number) {
      const auto frame = channel.Read(Soon());
      ASSERT_TRUE(frame.ok()) << frame.status().ToString();
      EXPECT_EQ(frame->kind, number % 200);
      EXPECT_EQ(frame->body, body(number));
    }
    is_read.Release();
  });
  ASSERT_TRUE(acceptor.ok()) << acceptor.status().ToString();
  Link link(
      {.address = address, .tls = tls_.get(), .greet = [](Channel&) { return Status::Ok(); }});
  link.Send({.kind = 1, .body = "first"});
  is_open.Acquire();
  for (size_t number = 0; number < kCount; ++number) {
    link.Send({.kind = static_cast<uint8_t>(number % 200), .body = body(number)});
  }
  is_read.Acquire();
}

TEST_P(ChannelTest, WaitingForInputTakesNothing) {
  const std::string address = FreeAddress();
  const auto acceptor = Echo(address);
  const auto channel = Channel::Connect(address, tls_.get(), Soon());
  ASSERT_TRUE(channel.ok()) << channel.status().ToString();
  const int64_t now_us = sys::SystemClock().MonotonicMicros();
  EXPECT_FALSE((*channel)->AwaitInput(now_us + 1000).value());
  ASSERT_TRUE((*channel)->Write(7, "body", Soon()).ok());
  EXPECT_TRUE((*channel)->AwaitInput(Soon()).value());
  EXPECT_TRUE((*channel)->AwaitInput(Soon()).value());
  EXPECT_EQ((*channel)->Read(Soon())->body, "body");
  acceptor->Stop();
  EXPECT_FALSE((*channel)->AwaitInput(Soon()).ok());
}

INSTANTIATE_TEST_SUITE_P(Encryption, ChannelTest, testing::Bool());

TEST(Channel, ServersAgreeOnTheNewestVersionThatBothSpeak) {
  EXPECT_EQ(AgreeOnVersion({1, 3}, EncodeVersions({2, 5})).value(), 3);
  EXPECT_EQ(AgreeOnVersion({2, 5}, EncodeVersions({1, 3})).value(), 3);
  EXPECT_EQ(AgreeOnVersion({1, 4}, EncodeVersions({1, 1})).value(), 1);
  const auto too_old = AgreeOnVersion({3, 4}, EncodeVersions({1, 2}));
  EXPECT_TRUE(too_old.status().Is(ErrorCode::kProtocolViolation));
  EXPECT_TRUE(AgreeOnVersion({2, 3}, EncodeVersions({1, 1}))
                  .status()
                  .info()
                  .message.starts_with("the other server is too old (HeliosDB 0.1.0"));
  EXPECT_TRUE(AgreeOnVersion({1, 1}, EncodeVersions({2, 3}))
                  .status()
                  .info()
                  .message.starts_with("this server is too old (HeliosDB 0.1.0"));
  // What version 0.1.0 sends.
  EXPECT_EQ(EncodeVersions({1, 1}), 1u);
}

TEST(Channel, AnotherSecretIsRefused) {
  const std::string address = FreeAddress();
  const auto tls = sys::TlsContext::CreateForSecret("one");
  const auto other = sys::TlsContext::CreateForSecret("another");
  const auto acceptor = Acceptor::Open(address, tls.get(),
                                       [](Channel&) { ADD_FAILURE() << "a stranger was let in"; });
  ASSERT_TRUE(acceptor.ok());
  EXPECT_FALSE(Channel::Connect(address, other.get(), Soon()).ok());
}

// Goal: without descriptors the acceptor does not spin, and who called meanwhile is served later.
TEST(Acceptor, WaitsForDescriptors) {
  const std::string address = FreeAddress();
  sys::Semaphore served;
  const auto acceptor = Acceptor::Open(address, nullptr, [&](Channel&) { served.Release(); });
  ASSERT_TRUE(acceptor.ok()) << acceptor.status().ToString();
  rlimit before;
  ASSERT_EQ(getrlimit(RLIMIT_NOFILE, &before), 0);
  const rlimit few{.rlim_cur = 100, .rlim_max = before.rlim_max};
  ASSERT_EQ(setrlimit(RLIMIT_NOFILE, &few), 0);
  std::vector<std::unique_ptr<sys::WakeEvent>> taken;
  do {
    taken.push_back(std::make_unique<sys::WakeEvent>());
  } while (taken.back()->fd() >= 0);
  taken.resize(taken.size() - 2);  // The last one failed, and the client takes one.
  auto client = sys::ConnectTcp("127.0.0.1", ParseAddress(address)->port, Soon());
  const std::clock_t start = std::clock();
  sys::Mutex mutex;
  sys::CondVar never;
  std::unique_lock lock(mutex);
  (void)never.wait_for(lock, std::chrono::milliseconds(200));
  EXPECT_LT(std::clock() - start, CLOCKS_PER_SEC / 20);
  ASSERT_EQ(setrlimit(RLIMIT_NOFILE, &before), 0);
  ASSERT_TRUE(client.ok()) << client.status().ToString();
  EXPECT_TRUE(Channel::Accept(std::move(client).value(), nullptr, Soon()).ok());
  served.Acquire();
}

TEST(Address, NeedsHostAndPort) {
  EXPECT_EQ(ParseAddress("db1:7432")->host, "db1");
  EXPECT_EQ(ParseAddress("[::1]:7432")->host, "::1");
  for (const char* text : {"", "db1", "db1:", ":7432", "db1:0", "db1:70000", "db1:74x"}) {
    EXPECT_FALSE(ParseAddress(text).ok()) << text;
  }
}

}  // namespace
}  // namespace helios::rpc
