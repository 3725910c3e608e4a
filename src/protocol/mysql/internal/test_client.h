#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "common/sys/reactor.h"
#include "protocol/mysql/channel.h"
#include "protocol/mysql/messages.h"
#include "protocol/mysql/server.h"
#include "protocol/testing/fake_engine.h"

namespace helios::protocol::mysql {

// What current drivers ask for, more or less.
inline constexpr uint32_t kUsualCapabilities = kProtocol41 | kSecureConnection | kPluginAuth |
                                               kPluginAuthLenencData | kConnectWithDb |
                                               kMultiResults | kPsMultiResults | kTransactions;

// The client's end of a socket pair.
class TestClient {
 public:
  explicit TestClient(sys::Socket socket);

  // --- packets
  // The first packet of a command.
  void Send(std::string_view payload);
  // One that follows within a command or the login.
  void Continue(std::string_view payload);
  void SendBytes(std::string_view bytes);
  // The next packet answers a command, though none was sent.
  void ExpectAnswer() { channel_.AnswerNextCommand(); }
  // Fails the test, and returns nothing, when nothing comes for long or the server hangs up.
  std::string Receive();
  // Whether the server hangs up, with nothing said before.
  bool AtEnd();
  void Close() { socket_.Close(); }

  // --- the login
  // The greeting's salt.
  std::string ReceiveGreeting();
  void SendLogin(uint32_t capabilities, std::string_view user, std::string_view proof = {},
                 std::string_view plugin = kCachingSha2, std::string_view database = {});

  // --- commands: answers in short
  //   "ok 2 rows, id 7, status 2"          what is 0 is left out
  //   "1064 42000 You have an error …"
  //   "n: 1 2, status 2"                   names of columns, then all values
  // Several results stand behind each other, with " | " between them.
  std::string Ask(std::string_view sql);
  std::string Say(Command command, std::string_view body = {});
  // COM_STMT_PREPARE: the statement's id, and 0 after an error, which `answer` has.
  uint32_t Prepare(std::string_view sql, std::string* answer = nullptr);
  // COM_STMT_EXECUTE with this behind the fixed head. Rows come as their bytes in hex.
  std::string Execute(uint32_t statement, std::string_view parameters, uint8_t flags = 0);

 private:
  std::string ReadAnswer(bool is_binary);
  std::string ReadRows(std::string_view head, bool is_binary, uint16_t* status);
  void SkipDefinitions(size_t count);

  sys::Socket socket_;
  Channel channel_;
  uint32_t capabilities_ = 0;
};

std::string DescribeOk(std::string_view payload, uint16_t* status);
std::string DescribeError(std::string_view payload);

// A MySQL server over a fake engine, without a listening socket.
class TestServer {
 public:
  explicit TestServer(WireOptions options = {.trusts = true, .linger_us = 1000});
  ~TestServer();
  // A new connection, whose greeting waits to be read. `is_local`: over a Unix socket, where
  // passwords may go in clear.
  std::unique_ptr<TestClient> Connect(bool is_local = false,
                                      int64_t login_timeout_us = 60 * sys::kMicrosPerSecond);
  // One that is logged in as "u" and idle.
  std::unique_ptr<TestClient> Login(uint32_t capabilities = kUsualCapabilities);

  FakeEngine engine;
  sys::Reactor reactor;
  ConnectionRunner runner;
  Server server;
};

}  // namespace helios::protocol::mysql
