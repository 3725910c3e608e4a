// Which connections an acceptor ends: those of silent machines, not those of slow readers.
#include "common/rpc/acceptor.h"

#include <gtest/gtest.h>
#include <linux/filter.h>
#include <sys/socket.h>

#include <chrono>
#include <csignal>
#include <future>
#include <memory>
#include <string>
#include <thread>
#include <utility>

#include "common/rpc/channel.h"
#include "common/rpc/testing/free_address.h"
#include "common/sys/clock.h"
#include "common/sys/net.h"

namespace helios::rpc {
namespace {

// The acceptor writes more to its one connection than sockets hold.
class AcceptorTest : public testing::Test {
 protected:
  static constexpr int kFrameCount = 64;

  AcceptorTest() {
    std::signal(SIGPIPE, SIG_IGN);
    const auto write_all = [this](Channel& channel) {
      const std::string body(size_t{1} << 20, 'x');
      bool is_written = true;
      for (int at = 0; at < kFrameCount && is_written; ++at) {
        is_written = channel.Write(1, body, sys::kNoDeadline).ok();
      }
      is_written_.set_value(is_written);
    };
    acceptor_ = Acceptor::Open(address_, nullptr, write_all).value();
  }
  static int64_t Late() {
    return sys::SystemClock().MonotonicMicros() + 60 * sys::kMicrosPerSecond;
  }

  const std::string address_ = FreeAddress();
  std::promise<bool> is_written_;
  std::unique_ptr<Acceptor> acceptor_;
};

TEST_F(AcceptorTest, AReaderMayPauseForLongerThanAMachineMayBeSilent) {
  const auto channel = Channel::Connect(address_, nullptr, Late()).value();
  // The pause is the input, not a wait for a result: any longer one passes too.
  std::this_thread::sleep_for(std::chrono::seconds(8));
  for (int at = 0; at < kFrameCount; ++at) {
    const auto frame = channel->Read(Late());
    ASSERT_TRUE(frame.ok()) << frame.status().ToString();
  }
  EXPECT_TRUE(is_written_.get_future().get());
}

TEST_F(AcceptorTest, AWriteToASilentMachineEnds) {
  const Address parsed = ParseAddress(address_).value();
  sys::Socket socket = sys::ConnectTcp(parsed.host, parsed.port, Late()).value();
  const int fd = socket.fd();
  // Without TLS both ends open a channel alike, and this way the socket sends no probes.
  const auto channel = Channel::Accept(std::move(socket), nullptr, Late()).value();
  ASSERT_TRUE(channel->Read(Late()).ok());
  sock_filter drop_all = {.code = BPF_RET | BPF_K, .jt = 0, .jf = 0, .k = 0};
  const sock_fprog program = {.len = 1, .filter = &drop_all};
  ASSERT_EQ(setsockopt(fd, SOL_SOCKET, SO_ATTACH_FILTER, &program, sizeof(program)), 0);
  std::future<bool> is_written = is_written_.get_future();
  // The kernel alone would try for a quarter of an hour.
  ASSERT_EQ(is_written.wait_for(std::chrono::minutes(1)), std::future_status::ready);
  EXPECT_FALSE(is_written.get());
}

}  // namespace
}  // namespace helios::rpc
