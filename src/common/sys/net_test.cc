#include "common/sys/net.h"

#include <gtest/gtest.h>
#include <openssl/ssl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

#include <atomic>
#include <cstring>
#include <filesystem>
#include <future>

#include "common/sys/clock.h"
#include "common/sys/files.h"
#include "common/sys/internal/control_group.h"
#include "common/sys/machine.h"
#include "common/sys/reactor.h"
#include "common/sys/stream.h"
#include "common/sys/testing/temporary_directory.h"
#include "common/sys/thread.h"
#include "common/sys/tls.h"

namespace helios::sys {
namespace {

int64_t Soon() { return SystemClock().MonotonicMicros() + 20 * kMicrosPerSecond; }

TEST(Net, ListenConnectAccept) {
  auto listening = ListenTcp("127.0.0.1", 0);
  ASSERT_TRUE(listening.ok()) << listening.status().ToString();
  ListeningSocket& socket = listening->front();
  EXPECT_GT(socket.port(), 0);
  auto client = ConnectTcp("127.0.0.1", socket.port(), Soon());
  ASSERT_TRUE(client.ok());
  ListeningSocket::Accepted accepted;
  while (socket.Accept({}, &accepted) != ListeningSocket::Outcome::kAccepted) {
  }
  EXPECT_EQ(accepted.peer.host, "127.0.0.1");
  EXPECT_EQ(socket.Accept({}, &accepted), ListeningSocket::Outcome::kNone);
}

TEST(Net, TakenPortsAndBadAddressesAreErrorsWithHints) {
  auto listening = ListenTcp("127.0.0.1", 0);
  ASSERT_TRUE(listening.ok());
  auto again = ListenTcp("127.0.0.1", listening->front().port());
  ASSERT_FALSE(again.ok());
  EXPECT_NE(again.status().info().message.find("Address already in use"), std::string::npos);
  EXPECT_FALSE(again.status().info().hint.empty());
  EXPECT_FALSE(ListenTcp("192.0.2.1", 0).ok());
  EXPECT_FALSE(ListenTcp("not an address", 0).ok());
}

TEST(Net, LoopbackHosts) {
  EXPECT_TRUE(IsLoopbackHost("127.0.0.1"));
  EXPECT_TRUE(IsLoopbackHost("127.8.8.8"));
  EXPECT_TRUE(IsLoopbackHost("::1"));
  EXPECT_FALSE(IsLoopbackHost("0.0.0.0"));
  EXPECT_FALSE(IsLoopbackHost("*"));
  EXPECT_FALSE(IsLoopbackHost("10.0.0.1"));
}

TEST(Net, UnixSocketsOfTheDeadAreReplaced) {
  const TemporaryDirectory directory;
  const std::string path = directory.path() + "/socket";
  {
    auto first = ListenUnix(path, 0770);
    ASSERT_TRUE(first.ok()) << first.status().ToString();
    struct stat info;
    ASSERT_EQ(stat(path.c_str(), &info), 0);
    EXPECT_EQ(info.st_mode & 0777, 0770u);
    EXPECT_FALSE(ListenUnix(path, 0777).ok());
  }
  EXPECT_TRUE(ListenUnix(path, 0777).ok());
}

TEST(Net, UnixSocketsOfTheBusyAreLeftAlone) {
  const TemporaryDirectory directory;
  const std::string path = directory.path() + "/socket";
  sockaddr_un address = {.sun_family = AF_UNIX, .sun_path = {}};
  std::memcpy(address.sun_path, path.data(), path.size());
  const auto* generic = reinterpret_cast<const sockaddr*>(&address);
  const FileDescriptor busy(socket(AF_UNIX, SOCK_STREAM, 0));
  ASSERT_EQ(bind(busy.get(), generic, sizeof(address)), 0);
  ASSERT_EQ(listen(busy.get(), 0), 0);
  std::vector<FileDescriptor> waiting;
  do {
    waiting.emplace_back(socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0));
  } while (connect(waiting.back().get(), generic, sizeof(address)) == 0);
  ASSERT_EQ(errno, EAGAIN);
  EXPECT_FALSE(ListenUnix(path, 0777).ok());
  EXPECT_TRUE(PathExists(path));
}

TEST(ControlGroups, TheLeastLimitOnTheWayUpCounts) {
  const TemporaryDirectory directory;
  const std::string& root = directory.path();
  const auto write = [&root](const std::string& path, std::string_view text) {
    std::filesystem::create_directories(std::filesystem::path(root + path).parent_path());
    ASSERT_TRUE(WriteFileAtomically(root + path, text).ok());
  };
  const auto groups = [&](std::string_view membership) {
    write("/self", membership);
    return internal::ControlGroups(root, root + "/self");
  };
  write("/system.slice/memory.max", "4096000\n");
  write("/system.slice/cpu.max", "150000 100000\n");
  write("/system.slice/db.service/memory.max", "max\n");
  write("/system.slice/db.service/memory.high", "5000000\n");
  write("/system.slice/db.service/cpu.max", "max 100000\n");
  write("/memory/pod/memory.limit_in_bytes", "9223372036854771712\n");
  write("/memory/pod/one/memory.limit_in_bytes", "777\n");
  write("/cpu/pod/cpu.cfs_quota_us", "-1\n");
  write("/cpu/pod/cpu.cfs_period_us", "100000\n");
  EXPECT_EQ(groups("0::/system.slice/db.service\n").MemoryBytes(), 4096000u);
  EXPECT_EQ(groups("0::/system.slice/db.service\n").Processors(), 2u);
  EXPECT_EQ(groups("0::/\n").MemoryBytes(), UINT64_MAX);
  EXPECT_EQ(groups("5:cpu,memory:/pod/one\n0::/\n").MemoryBytes(), 777u);
  EXPECT_EQ(groups("5:cpu,memory:/pod/one\n0::/\n").Processors(), UINT64_MAX);
  // Inside a container: the host's path is not there, the root is the container's group.
  write("/memory/memory.limit_in_bytes", "888\n");
  write("/memory.max", "999\n");
  EXPECT_EQ(groups("3:memory:/docker/123\n").MemoryBytes(), 888u);
  EXPECT_EQ(groups("0::/\n").MemoryBytes(), 999u);
  EXPECT_EQ(internal::ControlGroups(root, root + "/none").MemoryBytes(), UINT64_MAX);
}

TEST(Stream, ReadOutcomes) {
  auto [left, right] = SocketPair();
  PlainStream reader(left.fd());
  PlainStream writer(right.fd());
  char bytes[16];
  EXPECT_EQ(reader.Read(bytes, 16, 0)->outcome, ReadOutcome::kTimeout);
  WakeEvent wake;
  reader.SetWakeEvent(&wake);
  wake.Signal();
  EXPECT_EQ(reader.Read(bytes, 16, kNoDeadline)->outcome, ReadOutcome::kWoken);
  wake.Clear();
  ASSERT_TRUE(writer.Write("hello", kNoDeadline).ok());
  EXPECT_EQ(reader.Peek(bytes, 1, kNoDeadline)->byte_count, 1u);
  EXPECT_EQ(reader.Read(bytes, 16, kNoDeadline)->byte_count, 5u);
  writer.CloseWrite();
  EXPECT_EQ(reader.Read(bytes, 16, kNoDeadline)->outcome, ReadOutcome::kEnd);
  // Nobody takes it.
  EXPECT_TRUE(writer.Write("x", 0).Is(ErrorCode::kConnectionFailure));
}

TEST(Stream, ReadsThatMayBeLateNoticeTheSame) {
  auto [left, right] = SocketPair();
  PlainStream reader(left.fd());
  PlainStream writer(right.fd());
  WakeEvent wake;
  reader.SetWakeEvent(&wake);
  reader.SetMayBeLate(true);
  char bytes[16];
  // The first read finds out that the socket has no more, the next ones wait in their call.
  ASSERT_TRUE(writer.Write("hello", kNoDeadline).ok());
  EXPECT_EQ(reader.Read(bytes, 16, kNoDeadline)->byte_count, 5u);
  EXPECT_EQ(reader.Read(bytes, 16, 0)->outcome, ReadOutcome::kTimeout);
  wake.Signal();
  EXPECT_EQ(reader.Read(bytes, 16, kNoDeadline)->outcome, ReadOutcome::kWoken);
  ASSERT_TRUE(writer.Write("more", kNoDeadline).ok());
  EXPECT_EQ(reader.Read(bytes, 16, kNoDeadline)->byte_count, 4u);
  reader.SetMayBeLate(false);
  wake.Clear();
  EXPECT_EQ(reader.Read(bytes, 16, 0)->outcome, ReadOutcome::kTimeout);
  writer.CloseWrite();
  EXPECT_EQ(reader.Read(bytes, 16, kNoDeadline)->outcome, ReadOutcome::kEnd);
}

TEST(Stream, WritesGiveUpAtTheirDeadline) {
  auto [left, right] = SocketPair();
  PlainStream writer(left.fd());
  const std::string much(64 << 20, 'x');
  EXPECT_TRUE(
      writer.Write(much, SystemClock().MonotonicMicros()).Is(ErrorCode::kConnectionFailure));
}

TEST(Stream, WritesGiveUpWhenTold) {
  auto [left, right] = SocketPair();
  PlainStream writer(left.fd());
  const std::atomic<bool> gives_up{true};
  writer.SetGiveUpFlag(&gives_up);
  const std::string much(64 << 20, 'x');
  EXPECT_TRUE(writer.Write(much, kNoDeadline).Is(ErrorCode::kConnectionFailure));
}

TEST(Reactor, WatchesPostsAndTimes) {
  auto [left, right] = SocketPair();
  Reactor reactor;
  auto watch = reactor.NewWatch();
  std::promise<Reactor::Event> timed_out;
  watch->Arm(left.fd(), 0, [&](Reactor::Event event) { timed_out.set_value(event); });
  EXPECT_EQ(timed_out.get_future().get(), Reactor::Event::kTimeout);
  std::promise<Reactor::Event> readable;
  watch->Arm(left.fd(), kNoDeadline, [&](Reactor::Event event) { readable.set_value(event); });
  PlainStream(right.fd()).Write("x", kNoDeadline).ok();
  EXPECT_EQ(readable.get_future().get(), Reactor::Event::kReadable);
  // Bytes that wait already count.
  std::promise<void> again;
  watch->Arm(left.fd(), kNoDeadline, [&](Reactor::Event) { again.set_value(); });
  again.get_future().get();
  // Disarmed: no call, though bytes wait.
  std::promise<void> done;
  std::atomic<int> calls{0};
  const int silent = right.fd();
  reactor.Post([&] {
    watch->Arm(silent, kNoDeadline, [&](Reactor::Event) { ++calls; });
    reactor.Post([&] {
      watch->Disarm();
      reactor.PostAt(0, [&] { done.set_value(); });
    });
  });
  done.get_future().get();
  EXPECT_EQ(calls, 0);
  reactor.Stop();
}

// Also where a callback of the reactor posts first, and then another thread.
TEST(Reactor, WhatIsPostedRunsInOrder) {
  Reactor reactor;
  std::vector<int> order;
  std::promise<void> done;
  reactor.Post([&] {
    reactor.Post([&order] { order.push_back(1); });
    Thread("other", [&] {
      reactor.Post([&] {
        order.push_back(2);
        done.set_value();
      });
    }).Join();
  });
  done.get_future().get();
  reactor.Stop();
  EXPECT_EQ(order, (std::vector<int>{1, 2}));
}

TEST(ElasticPool, UrgentTasksPassTheBoundAndStopRunsWhatWaits) {
  ElasticPool pool({.name = "test", .thread_count_max = 1, .idle_us = 1000});
  std::promise<void> gate;
  std::shared_future<void> open = gate.get_future().share();
  std::atomic<int> runs{0};
  EXPECT_TRUE(pool.Submit([&] {
    open.wait();
    ++runs;
  }));
  EXPECT_TRUE(pool.Submit([&] { ++runs; }));
  std::promise<void> urgent;
  EXPECT_TRUE(pool.Submit([&] { urgent.set_value(); }, true));
  urgent.get_future().get();
  gate.set_value();
  pool.Stop();
  EXPECT_EQ(runs, 2);
  EXPECT_FALSE(pool.Submit([] {}));
}

TEST(ElasticPool, RefusesWhatNoThreadWouldTake) {
  // More than there are addresses: the system cannot start the thread.
  ElasticPool pool({.name = "test", .stack_bytes = size_t{1} << 47});
  EXPECT_FALSE(pool.Submit([] {}));
  EXPECT_EQ(pool.thread_count(), 0u);
}

class TlsTest : public ::testing::Test {
 protected:
  void SetUp() override {
    auto pair = MakeSelfSignedCertificate("db.example");
    ASSERT_TRUE(pair.ok()) << pair.status().ToString();
    ASSERT_TRUE(WriteFileAtomically(directory_.path() + "/crt", pair->certificate_pem).ok());
    ASSERT_TRUE(WriteFileAtomically(directory_.path() + "/key", pair->key_pem).ok());
  }

  const TemporaryDirectory directory_;
};

TEST_F(TlsTest, HandshakeBytesAndGoodbye) {
  EXPECT_TRUE(CheckFileIsPrivate(directory_.path() + "/key").ok());
  auto context = TlsContext::Create({.certificate_file = directory_.path() + "/crt",
                                     .key_file = directory_.path() + "/key",
                                     .alpn_protocols = {"postgresql"}});
  ASSERT_TRUE(context.ok()) << context.status().ToString();
  auto [ours, theirs] = SocketPair();
  std::promise<void> half_was_looked_at;
  // A client of OpenSSL's own.
  Thread client("client", [fd = theirs.fd(), &half_was_looked_at] {
    const std::unique_ptr<SSL_CTX, void (*)(SSL_CTX*)> client_context(
        SSL_CTX_new(TLS_client_method()), SSL_CTX_free);
    const std::unique_ptr<SSL, void (*)(SSL*)> ssl(SSL_new(client_context.get()), SSL_free);
    SSL_set_fd(ssl.get(), fd);
    const unsigned char alpn[] = "\x0apostgresql";
    SSL_set_alpn_protos(ssl.get(), alpn, 11);
    const auto retry = [&](auto call) {
      int code;
      while ((code = call()) <= 0) {
        const int error = SSL_get_error(ssl.get(), code);
        if (error != SSL_ERROR_WANT_READ && error != SSL_ERROR_WANT_WRITE) return code;
      }
      return code;
    };
    EXPECT_EQ(retry([&] { return SSL_connect(ssl.get()); }), 1);
    EXPECT_EQ(retry([&] { return SSL_write(ssl.get(), "ping", 4); }), 4);
    char answer[4];
    EXPECT_EQ(retry([&] { return SSL_read(ssl.get(), answer, 4); }), 4);
    // Half a record, then its rest.
    BIO* const record = BIO_new(BIO_s_mem());
    SSL_set0_wbio(ssl.get(), record);
    EXPECT_EQ(SSL_write(ssl.get(), "half", 4), 4);
    char* bytes = nullptr;
    auto byte_count = static_cast<size_t>(BIO_get_mem_data(record, &bytes));
    PlainStream raw(fd);
    EXPECT_TRUE(raw.Write({bytes, byte_count / 2}, Soon()).ok());
    half_was_looked_at.get_future().wait();
    EXPECT_TRUE(raw.Write({bytes + byte_count / 2, byte_count - byte_count / 2}, Soon()).ok());
    BIO_reset(record);
    SSL_shutdown(ssl.get());
    byte_count = static_cast<size_t>(BIO_get_mem_data(record, &bytes));
    EXPECT_TRUE(raw.Write({bytes, byte_count}, Soon()).ok());
  });
  auto stream = (*context)->Accept(ours.fd(), Soon());
  ASSERT_TRUE(stream.ok()) << stream.status().ToString();
  EXPECT_TRUE((*stream)->is_encrypted());
  EXPECT_EQ(NegotiatedProtocol(**stream), "postgresql");
  // A new certificate is for those who come later.
  const std::string end_point(ServerEndPoint(**stream));
  EXPECT_EQ(end_point.size(), 32u);
  SetUp();
  (*context)->Replace(TlsContext::Create({.certificate_file = directory_.path() + "/crt",
                                          .key_file = directory_.path() + "/key"})
                          .value());
  EXPECT_EQ(ServerEndPoint(**stream), end_point);
  char bytes[16];
  EXPECT_EQ((*stream)->Read(bytes, 2, Soon())->byte_count, 2u);
  EXPECT_TRUE((*stream)->HasBufferedBytes());
  EXPECT_EQ((*stream)->Read(bytes, 16, Soon())->byte_count, 2u);
  ASSERT_TRUE((*stream)->Write("pong", Soon()).ok());
  while (PlainStream(ours.fd()).Peek(bytes, 1, Soon())->byte_count == 0) {
  }
  EXPECT_EQ((*stream)->Read(bytes, 16, 0)->outcome, ReadOutcome::kTimeout);
  EXPECT_FALSE((*stream)->HasBufferedBytes());
  half_was_looked_at.set_value();
  EXPECT_EQ((*stream)->Read(bytes, 16, Soon())->byte_count, 4u);
  EXPECT_EQ((*stream)->Read(bytes, 16, Soon())->outcome, ReadOutcome::kEnd);
  (*stream)->CloseWrite();
}

TEST_F(TlsTest, NonsenseAndMissingFilesAreErrors) {
  auto context = TlsContext::Create(
      {.certificate_file = directory_.path() + "/crt", .key_file = directory_.path() + "/key"});
  ASSERT_TRUE(context.ok());
  auto [ours, theirs] = SocketPair();
  ASSERT_TRUE(PlainStream(theirs.fd()).Write("GET / HTTP/1.1\r\n\r\n", Soon()).ok());
  EXPECT_FALSE((*context)->Accept(ours.fd(), Soon()).ok());
  auto [silent, unused] = SocketPair();
  EXPECT_FALSE((*context)->Accept(silent.fd(), 0).ok());
  EXPECT_FALSE(TlsContext::Create({.certificate_file = "/none", .key_file = "/none"}).ok());
  EXPECT_FALSE(TlsContext::Create({.certificate_file = directory_.path() + "/crt",
                                   .key_file = directory_.path() + "/crt"})
                   .ok());
  std::filesystem::permissions(directory_.path() + "/key", std::filesystem::perms(0644));
  EXPECT_TRUE(CheckFileIsPrivate(directory_.path() + "/key").Is(ErrorCode::kInsufficientPrivilege));
}

}  // namespace
}  // namespace helios::sys
