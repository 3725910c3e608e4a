// The test client's code; the dialogue tests use it.

#include "protocol/mysql/internal/test_client.h"

#include <gtest/gtest.h>

#include "common/sys/crypto.h"
#include "protocol/mysql/payload.h"

namespace helios::protocol::mysql {
namespace {

// Generous: only a failing test waits for it.
constexpr int64_t kPatienceUs = 20 * sys::kMicrosPerSecond;

int64_t Deadline() { return sys::SystemClock().MonotonicMicros() + kPatienceUs; }

bool IsError(std::string_view payload) { return payload.starts_with('\xff'); }
// Of the packet behind rows; a row may begin with this byte too, but is longer then.
bool IsRowsEnd(std::string_view payload) {
  return payload.starts_with('\xfe') && payload.size() < 0xffffff;
}

}  // namespace

TestClient::TestClient(sys::Socket socket)
    : socket_(std::move(socket)), channel_(std::make_unique<sys::PlainStream>(socket_.fd())) {
  channel_.set_payload_bytes_max(size_t{1} << 30);
}

void TestClient::Send(std::string_view payload) {
  channel_.BeginCommand();
  Continue(payload);
}

void TestClient::Continue(std::string_view payload) {
  channel_.Append(payload);
  const Status status = channel_.Flush(Deadline());
  EXPECT_TRUE(status.ok()) << status.ToString();
}

void TestClient::SendBytes(std::string_view bytes) {
  EXPECT_TRUE(sys::PlainStream(socket_.fd()).Write(bytes, Deadline()).ok());
}

std::string TestClient::Receive() {
  const auto read = channel_.ReadPacket(Deadline());
  if (read.ok() && read->outcome == Channel::Outcome::kPacket) return std::string(read->payload);
  ADD_FAILURE() << "the server said nothing: "
                << (read.ok() ? "it has left, or is too slow" : read.status().ToString());
  return {};
}

bool TestClient::AtEnd() {
  const auto read = channel_.ReadPacket(Deadline());
  return !read.ok() || read->outcome == Channel::Outcome::kEnd;
}

std::string TestClient::ReceiveGreeting() {
  const std::string greeting = Receive();
  PayloadReader reader(greeting);
  EXPECT_EQ(reader.Int<uint8_t>().value(), 10);
  EXPECT_TRUE(reader.TerminatedText().ok());
  EXPECT_TRUE(reader.Int<uint32_t>().ok());
  std::string salt(reader.TerminatedText().value());
  EXPECT_TRUE(reader.Bytes(18).ok());
  return salt.append(reader.TerminatedText().value());
}

void TestClient::SendLogin(uint32_t capabilities, std::string_view user, std::string_view proof,
                           std::string_view plugin, std::string_view database) {
  capabilities_ = capabilities;
  std::string payload;
  AppendLittleEndian(&payload, capabilities);
  AppendLittleEndian<uint32_t>(&payload, 1 << 24);
  payload.push_back('\x2d');
  payload.append(23, '\0').append(user).push_back('\0');
  AppendText(proof, &payload);
  if ((capabilities & kConnectWithDb) != 0) payload.append(database).push_back('\0');
  payload.append(plugin).push_back('\0');
  Continue(payload);
}

std::string DescribeOk(std::string_view payload, uint16_t* status) {
  PayloadReader reader(payload.substr(1));
  const uint64_t rows = reader.LengthEncoded().value();
  const uint64_t id = reader.LengthEncoded().value();
  *status = reader.Int<uint16_t>().value();
  const auto warnings = reader.Int<uint16_t>().value();
  std::string text = "ok";
  if (rows != 0) text += fmt::format(" {} rows,", rows);
  if (id != 0) text += fmt::format(" id {},", id);
  if (warnings != 0) text += fmt::format(" {} warnings,", warnings);
  text += fmt::format(" status {}", *status);
  return reader.empty() ? text : fmt::format("{}, {}", text, reader.Text().value());
}

std::string DescribeError(std::string_view payload) {
  if (payload.empty()) return {};  // Receive has failed.
  PayloadReader reader(payload.substr(1));
  const auto number = reader.Int<uint16_t>().value();
  if (!reader.rest().starts_with('#')) return fmt::format("{} {}", number, reader.rest());
  const std::string_view rest = reader.rest().substr(1);
  return fmt::format("{} {} {}", number, rest.substr(0, 5), rest.substr(5));
}

void TestClient::SkipDefinitions(size_t count) {
  for (size_t i = 0; i < count; ++i) Receive();
  if (count == 0 || (capabilities_ & kDeprecateEof) != 0) return;
  EXPECT_TRUE(IsRowsEnd(Receive()));
}

std::string TestClient::ReadRows(std::string_view head, bool is_binary, uint16_t* status) {
  const uint64_t count = PayloadReader(head).LengthEncoded().value();
  std::string text;
  for (uint64_t i = 0; i < count; ++i) {
    const std::string definition = Receive();
    PayloadReader reader(definition);
    for (int skipped = 0; skipped < 4; ++skipped) EXPECT_TRUE(reader.Text().ok());
    text += (i == 0 ? "" : " ") + std::string(reader.Text().value());
  }
  std::string packet = Receive();
  if ((capabilities_ & kDeprecateEof) == 0) {
    EXPECT_EQ(packet.size(), 5u);
    // A cursor has the rows.
    *status = LoadLittleEndian<uint16_t>(packet.data() + 3);
    if ((*status & kStatusCursorExists) != 0) return fmt::format("{}, status {}", text, *status);
    packet = Receive();
  }
  text += ":";
  while (!IsRowsEnd(packet)) {
    if (packet.empty() || IsError(packet)) {
      *status = 0;
      return packet.empty() ? text : fmt::format("{} {}", text, DescribeError(packet));
    }
    PayloadReader reader(packet);
    if (is_binary) text += " " + sys::HexEncode(packet);
    while (!is_binary && !reader.empty()) {
      if (reader.rest().starts_with('\xfb')) {
        EXPECT_TRUE(reader.Bytes(1).ok());
        text += " NULL";
        continue;
      }
      text += " " + std::string(reader.Text().value());
    }
    packet = Receive();
  }
  if ((capabilities_ & kDeprecateEof) == 0) {
    *status = LoadLittleEndian<uint16_t>(packet.data() + 3);
    return fmt::format("{}, status {}", text, *status);
  }
  DescribeOk(packet, status);
  return fmt::format("{}, status {}", text, *status);
}

std::string TestClient::ReadAnswer(bool is_binary) {
  std::string text;
  uint16_t status = 0;
  do {
    const std::string packet = Receive();
    if (!text.empty()) text += " | ";
    if (packet.empty()) return text;
    if (IsError(packet)) return text + DescribeError(packet);
    text += packet[0] == 0 ? DescribeOk(packet, &status) : ReadRows(packet, is_binary, &status);
  } while ((status & kStatusMoreResults) != 0);
  return text;
}

std::string TestClient::Say(Command command, std::string_view body) {
  Send(static_cast<char>(command) + std::string(body));
  return ReadAnswer(/*is_binary=*/false);
}

std::string TestClient::Ask(std::string_view sql) { return Say(Command::kQuery, sql); }

uint32_t TestClient::Prepare(std::string_view sql, std::string* answer) {
  Send(static_cast<char>(Command::kStmtPrepare) + std::string(sql));
  const std::string packet = Receive();
  if (packet.empty() || IsError(packet)) {
    if (answer != nullptr && !packet.empty()) *answer = DescribeError(packet);
    return 0;
  }
  PayloadReader reader(std::string_view(packet).substr(1));
  const auto id = reader.Int<uint32_t>().value();
  const auto column_count = reader.Int<uint16_t>().value();
  const auto parameter_count = reader.Int<uint16_t>().value();
  SkipDefinitions(parameter_count);
  SkipDefinitions(column_count);
  if (answer != nullptr) {
    *answer = fmt::format("{} parameters, {} columns", parameter_count, column_count);
  }
  return id;
}

std::string TestClient::Execute(uint32_t statement, std::string_view parameters, uint8_t flags) {
  std::string payload(1, static_cast<char>(Command::kStmtExecute));
  AppendLittleEndian(&payload, statement);
  payload.push_back(static_cast<char>(flags));
  AppendLittleEndian<uint32_t>(&payload, 1);
  Send(payload.append(parameters));
  return ReadAnswer(/*is_binary=*/true);
}

TestServer::TestServer(WireOptions options)
    : runner(reactor, {.thread_count_max = 16}), server(engine, runner, std::move(options)) {}

TestServer::~TestServer() {
  runner.Stop();
  reactor.Stop();
}

std::unique_ptr<TestClient> TestServer::Connect(bool is_local, int64_t login_timeout_us) {
  auto [ours, theirs] = sys::SocketPair();
  sys::ListeningSocket::Accepted accepted{
      std::move(ours), {.host = is_local ? "[local]" : "10.0.0.7", .is_local_socket = is_local}};
  const int64_t deadline_us = sys::SystemClock().MonotonicMicros() + login_timeout_us;
  runner.Start(server.NewConnection(std::move(accepted), {}, deadline_us), deadline_us);
  return std::make_unique<TestClient>(std::move(theirs));
}

std::unique_ptr<TestClient> TestServer::Login(uint32_t capabilities) {
  auto client = Connect();
  client->ReceiveGreeting();
  client->SendLogin(capabilities, "u");
  uint16_t status = 0;
  EXPECT_EQ(DescribeOk(client->Receive(), &status), "ok status 2");
  return client;
}

}  // namespace helios::protocol::mysql
