#include "protocol/common/listener.h"

#include <gtest/gtest.h>

#include "common/sys/stream.h"

namespace helios::protocol {
namespace {

// Answers every byte with the same byte, and hangs up at 'x'.
class EchoConnection final : public Connection {
 public:
  EchoConnection(sys::Socket socket, Admission::Ticket ticket)
      : Connection(std::move(socket)), ticket_(std::move(ticket)) {}
  Next Serve(Reason reason, sys::WakeEvent&) override {
    if (reason != Reason::kReadable) return Close();
    sys::PlainStream stream(socket().fd());
    char byte;
    auto read = stream.Read(&byte, 1, sys::SystemClock().MonotonicMicros());
    if (!read.ok() || read->outcome == sys::ReadOutcome::kEnd) return Close();
    if (read->outcome == sys::ReadOutcome::kTimeout) return Park(sys::kNoDeadline, false);
    if (!stream.Write({&byte, 1}, sys::kNoDeadline).ok() || byte == 'x') return Close();
    return Park(sys::kNoDeadline, byte == 'u');
  }
  void AskToEnd(const Status&) override { Wake(); }

 private:
  Admission::Ticket ticket_;
};

// Greets its client, then echoes one byte; says "late" to a client that sends none in time.
class GreetingConnection final : public Connection {
 public:
  GreetingConnection(sys::Socket socket, int64_t login_deadline_us)
      : Connection(std::move(socket)), login_deadline_us_(login_deadline_us) {}
  bool ServerSpeaksFirst() const override { return true; }
  Next Serve(Reason reason, sys::WakeEvent&) override {
    sys::PlainStream stream(socket().fd());
    if (reason == Reason::kStarted) {
      return stream.Write("hello", sys::kNoDeadline).ok() ? Park(login_deadline_us_, false)
                                                          : Close();
    }
    if (reason == Reason::kTimeout) (void)stream.Write("late", sys::kNoDeadline).ok();
    char byte;
    if (reason == Reason::kReadable && stream.Read(&byte, 1, 0).ok()) {
      (void)stream.Write({&byte, 1}, sys::kNoDeadline).ok();
    }
    return Close();
  }
  void AskToEnd(const Status&) override { Wake(); }

 private:
  const int64_t login_deadline_us_;
};

class ListenerTest : public ::testing::Test {
 protected:
  ListenerTest() : runner_(reactor_, {.thread_count_max = 2}) {
    Listener::Options options{.limits = {.total_max = 3, .per_address_max = 2}, .refusal = "full"};
    Listen(options, [](sys::ListeningSocket::Accepted accepted, Admission::Ticket ticket, int64_t) {
      return std::make_shared<EchoConnection>(std::move(accepted.socket), std::move(ticket));
    });
  }
  ~ListenerTest() override {
    listener_->Stop();
    runner_.Stop();
    reactor_.Stop();
  }
  void Listen(const Listener::Options& options, Listener::Factory factory) {
    listener_ = std::make_unique<Listener>(
        reactor_, runner_, sys::ListenTcp("127.0.0.1", 0).value(), options, std::move(factory));
  }
  // From here on, servers speak first.
  void ListenAndGreet(int64_t login_timeout_us) {
    Listen({.login_timeout_us = login_timeout_us},
           [](sys::ListeningSocket::Accepted accepted, Admission::Ticket, int64_t deadline_us) {
             return std::make_shared<GreetingConnection>(std::move(accepted.socket), deadline_us);
           });
  }
  static int64_t Deadline() {
    return sys::SystemClock().MonotonicMicros() + 20 * sys::kMicrosPerSecond;
  }
  sys::Socket Connect() {
    return sys::ConnectTcp("127.0.0.1", listener_->port(), Deadline()).value();
  }
  // What comes back for `byte`; empty when the server has hung up.
  static std::string Echo(const sys::Socket& socket, char byte) {
    sys::PlainStream stream(socket.fd());
    (void)stream.Write({&byte, 1}, Deadline()).ok();
    return Hear(socket);
  }
  // What the server says next; empty when it has hung up.
  static std::string Hear(const sys::Socket& socket) {
    sys::PlainStream stream(socket.fd());
    char answer[8];
    auto read = stream.Read(answer, sizeof(answer), Deadline());
    if (!read.ok() || read->outcome != sys::ReadOutcome::kBytes) return "";
    return std::string(answer, read->byte_count);
  }

  sys::Reactor reactor_;
  ConnectionRunner runner_;
  std::unique_ptr<Listener> listener_;
};

TEST_F(ListenerTest, ConnectionsAreServedParkedAndEnd) {
  const sys::Socket client = Connect();
  for (const char byte : {'a', 'u', 'b'}) EXPECT_EQ(Echo(client, byte), std::string(1, byte));
  EXPECT_EQ(runner_.connection_count(), 1u);
  EXPECT_EQ(Echo(client, 'x'), "x");
  EXPECT_EQ(Echo(client, 'a'), "");
  EXPECT_TRUE(runner_.WaitUntilEmpty(Deadline()));
}

TEST_F(ListenerTest, PlacesAreLimitedAndGivenBack) {
  const sys::Socket first = Connect();
  EXPECT_EQ(Echo(first, 'a'), "a");
  const sys::Socket second = Connect();
  EXPECT_EQ(Echo(second, 'a'), "a");
  EXPECT_EQ(Echo(Connect(), 'a'), "full");
  EXPECT_EQ(Echo(first, 'x'), "x");
  while (runner_.connection_count() > 1) {
  }
  EXPECT_EQ(Echo(Connect(), 'a'), "a");
}

TEST_F(ListenerTest, AskingAllToEnd) {
  const sys::Socket client = Connect();
  EXPECT_EQ(Echo(client, 'a'), "a");
  runner_.AskAllToEnd(Error(ErrorCode::kAdminShutdown).Message("bye"));
  EXPECT_TRUE(runner_.WaitUntilEmpty(Deadline()));
  EXPECT_EQ(Echo(client, 'a'), "");
}

TEST_F(ListenerTest, NewConnectionsAreNotWaitedFor) {
  const sys::Socket before = Connect();
  EXPECT_EQ(Echo(before, 'a'), "a");
  const uint64_t newest = runner_.newest();
  const sys::Socket after = Connect();
  EXPECT_EQ(Echo(after, 'a'), "a");
  EXPECT_FALSE(runner_.WaitUntilEmpty(0, newest));
  EXPECT_EQ(Echo(before, 'x'), "x");
  EXPECT_TRUE(runner_.WaitUntilEmpty(Deadline(), newest));
  EXPECT_EQ(runner_.connection_count(), 1u);
}

TEST_F(ListenerTest, AServerMaySpeakFirst) {
  ListenAndGreet(20 * sys::kMicrosPerSecond);
  const sys::Socket client = Connect();
  EXPECT_EQ(Hear(client), "hello");
  EXPECT_EQ(runner_.connection_count(), 1u);
  EXPECT_EQ(Echo(client, 'a'), "a");
  EXPECT_EQ(Hear(client), "");
  EXPECT_TRUE(runner_.WaitUntilEmpty(Deadline()));
}

TEST_F(ListenerTest, AClientThatWasGreetedHasToAnswerInTime) {
  ListenAndGreet(1000);
  const sys::Socket client = Connect();
  std::string heard;
  for (std::string more = Hear(client); !more.empty(); more = Hear(client)) heard += more;
  EXPECT_EQ(heard, "hellolate");
  EXPECT_TRUE(runner_.WaitUntilEmpty(Deadline()));
}

TEST_F(ListenerTest, AGreetedClientIsAskedToEnd) {
  ListenAndGreet(20 * sys::kMicrosPerSecond);
  const sys::Socket client = Connect();
  EXPECT_EQ(Hear(client), "hello");
  runner_.AskAllToEnd(Error(ErrorCode::kAdminShutdown).Message("bye"));
  EXPECT_TRUE(runner_.WaitUntilEmpty(Deadline()));
}

// Wakes that come while a connection closes, until some hit the moment.
TEST_F(ListenerTest, WakingConnectionsThatClose) {
  for (int round = 0; round < 2000; ++round) {
    const sys::Socket client = Connect();
    while (runner_.connection_count() == 0) {
    }
    while (runner_.connection_count() > 0) {
      runner_.AskAllToEnd(Error(ErrorCode::kAdminShutdown).Message("bye"));
    }
  }
}

}  // namespace
}  // namespace helios::protocol
