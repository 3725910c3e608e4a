// Packets byte by byte.

#include <gtest/gtest.h>

#include "common/sys/thread.h"
#include "protocol/mysql/channel.h"
#include "protocol/mysql/messages.h"
#include "protocol/mysql/payload.h"

namespace helios::protocol::mysql {
namespace {

template <size_t kSize>
std::string Bytes(const char (&literal)[kSize]) {
  return std::string(literal, kSize - 1);
}

constexpr uint32_t kAll = UINT32_MAX;

TEST(Payload, NumbersTakeAsManyBytesAsTheyNeed) {
  const std::pair<uint64_t, std::string> cases[] = {
      {0, Bytes("\0")},
      {250, Bytes("\xfa")},
      {251, Bytes("\xfc\xfb\0")},
      {0xffff, Bytes("\xfc\xff\xff")},
      {0x10000, Bytes("\xfd\0\0\1")},
      {0xffffff, Bytes("\xfd\xff\xff\xff")},
      {0x1000000, Bytes("\xfe\0\0\0\1\0\0\0\0")},
      {UINT64_MAX, Bytes("\xfe\xff\xff\xff\xff\xff\xff\xff\xff")}};
  for (const auto& [number, bytes] : cases) {
    std::string out;
    AppendLengthEncoded(number, &out);
    EXPECT_EQ(out, bytes);
    EXPECT_EQ(LengthEncodedBytes(number), bytes.size());
    PayloadReader reader(bytes);
    EXPECT_EQ(reader.LengthEncoded().value(), number);
    EXPECT_TRUE(reader.empty());
    EXPECT_FALSE(PayloadReader(bytes.substr(0, bytes.size() - 1)).LengthEncoded().ok());
  }
  EXPECT_FALSE(PayloadReader("\xfb").LengthEncoded().ok());
  EXPECT_FALSE(PayloadReader("\xff").LengthEncoded().ok());
}

TEST(Payload, LengthsBeyondTheEndAreMalformed) {
  EXPECT_EQ(PayloadReader("\2ab").Text().value(), "ab");
  EXPECT_TRUE(PayloadReader("\3ab").Text().status().Is(ErrorCode::kProtocolViolation));
  EXPECT_FALSE(PayloadReader(Bytes("\xfe\xff\xff\xff\xff\xff\xff\xff\xff")).Text().ok());
  EXPECT_FALSE(PayloadReader("ab").TerminatedText().ok());
  EXPECT_FALSE(PayloadReader("ab").Int<uint32_t>().ok());
}

TEST(Encode, Greeting) {
  std::string out;
  AppendGreeting({.server_version = "8.0",
                  .connection_id = 7,
                  .salt = "12345678abcdefghijkl",
                  .capabilities = 0x81020304,
                  .collation = 255,
                  .status = 2,
                  .plugin = "p"},
                 &out);
  EXPECT_EQ(out, Bytes("\x0a"
                       "8.0\0\7\0\0\0"
                       "12345678\0\x04\x03\xff\2\0\x02\x81\x15\0\0\0\0\0\0\0\0\0\0"
                       "abcdefghijkl\0p\0"));
}

TEST(Encode, OkAndEofAndErrors) {
  std::string out;
  AppendOk({.affected_rows = 1, .insert_id = 300, .status = 2, .warning_count = 3}, kAll, &out);
  EXPECT_EQ(out, Bytes("\0\1\xfc\x2c\1\2\0\3\0"));
  out.clear();
  AppendOk({.status = 2, .info = "i", .ends_rows = true}, kAll, &out);
  EXPECT_EQ(out, Bytes("\xfe\0\0\2\0\0\0\1i"));
  std::string changes;
  AppendSessionChange(SessionChange::kSchema, "", "db", &changes);
  AppendSessionChange(SessionChange::kVariable, "a", "1", &changes);
  EXPECT_EQ(changes, Bytes("\1\3\2db\0\4\1a\0011"));
  out.clear();
  AppendOk({.status = 2, .changes = changes}, kAll, &out);
  EXPECT_EQ(out, Bytes("\0\0\0\2\x40\0\0\0\x0b") + changes);
  // A client that does not follow the session's state hears nothing of it.
  out.clear();
  AppendOk({.status = 2, .changes = changes}, kProtocol41, &out);
  EXPECT_EQ(out, Bytes("\0\0\0\2\0\0\0"));
  out.clear();
  AppendEof(kStatusMoreResults, 1, &out);
  EXPECT_EQ(out, Bytes("\xfe\1\0\x08\0"));
  out.clear();
  AppendErrorPacket({.number = 1046, .sqlstate = "3D000", .message = "No database selected"}, &out);
  EXPECT_EQ(out, Bytes("\xff\x16\4#3D000No database selected"));
  out.clear();
  AppendErrorPacket({.number = 1040, .message = "Too many connections"}, &out);
  EXPECT_EQ(out, Bytes("\xff\x10\4Too many connections"));
}

TEST(Encode, ColumnsAndPreparedStatements) {
  std::string out;
  AppendColumnDefinition({.schema = "s",
                          .table = "t",
                          .original_table = "T",
                          .name = "n",
                          .original_name = "N",
                          .collation = 63,
                          .length = 11,
                          .type = 3,
                          .flags = 0x4203,
                          .decimals = 31},
                         &out);
  EXPECT_EQ(out, Bytes("\3def\1s\1t\1T\1n\1N\x0c\x3f\0\x0b\0\0\0\3\3\x42\x1f\0\0"));
  out.clear();
  AppendPrepareOk({.statement_id = 1, .column_count = 2, .parameter_count = 3}, &out);
  EXPECT_EQ(out, Bytes("\0\1\0\0\0\2\0\3\0\0\0\0"));
}

// Four bytes of capabilities, a largest packet of 16 MB, utf8mb4, and a filler.
std::string LoginHead(uint32_t capabilities) {
  std::string head;
  AppendLittleEndian(&head, capabilities);
  AppendLittleEndian<uint32_t>(&head, 1 << 24);
  head.push_back('\x2d');
  return head.append(23, '\0');
}

TEST(Decode, Logins) {
  constexpr uint32_t kUsual = kProtocol41 | kSecureConnection | kPluginAuth | kConnectWithDb;
  const std::string usual = LoginHead(kUsual) + Bytes("root\0\3abcshop\0caching_sha2_password\0");
  auto login = DecodeLogin(usual, kAll);
  ASSERT_TRUE(login.ok());
  EXPECT_EQ(login->user, "root");
  EXPECT_EQ(login->proof, "abc");
  EXPECT_EQ(login->database, "shop");
  EXPECT_EQ(login->plugin, kCachingSha2);
  EXPECT_EQ(login->collation, 45);
  EXPECT_FALSE(login->asks_for_tls);
  // Clients may say what the server has not offered: the shorter form holds then.
  constexpr uint32_t kMore = kUsual | kPluginAuthLenencData | kConnectAttributes | kZstdCompress;
  const std::string more = LoginHead(kMore) + Bytes("root\0\3abcshop\0p\0\x08\2_a\1b\1c\0\3");
  login = DecodeLogin(more, kAll);
  ASSERT_TRUE(login.ok());
  EXPECT_EQ(login->attributes, (Attributes{{"_a", "b"}, {"c", ""}}));
  EXPECT_EQ(login->zstd_level, 3);
  login = DecodeLogin(more, kUsual);
  ASSERT_TRUE(login.ok());
  EXPECT_EQ(login->attributes.size(), 0u);
  EXPECT_EQ(login->capabilities, kUsual);
}

TEST(Decode, ARequestForTlsEndsBeforeTheUser) {
  EXPECT_TRUE(DecodeLogin(LoginHead(kProtocol41 | kSsl), kAll)->asks_for_tls);
  // Without TLS on offer it is half a login.
  EXPECT_FALSE(DecodeLogin(LoginHead(kProtocol41 | kSsl), kProtocol41).ok());
}

TEST(Decode, OldAndMalformedLoginsAreRefused) {
  EXPECT_TRUE(
      DecodeLogin(LoginHead(0) + "root", kAll).status().Is(ErrorCode::kFeatureNotSupported));
  const std::string head = LoginHead(kProtocol41 | kSecureConnection);
  EXPECT_TRUE(DecodeLogin(head + Bytes("u\0\0"), kAll).ok());
  for (const std::string& bad : {Bytes("u"), Bytes("u\0"), Bytes("u\0\2a")}) {
    EXPECT_TRUE(DecodeLogin(head + bad, kAll).status().Is(ErrorCode::kProtocolViolation)) << bad;
  }
  EXPECT_FALSE(DecodeLogin("", kAll).ok());
  EXPECT_FALSE(DecodeLogin(head.substr(0, 20), kAll).ok());
}

TEST(Decode, ChangeOfUser) {
  const auto login = DecodeChangeUser(Bytes("u\0\2abdb\0\x2d\0p\0"),
                                      kProtocol41 | kSecureConnection | kPluginAuth);
  ASSERT_TRUE(login.ok());
  EXPECT_EQ(login->user, "u");
  EXPECT_EQ(login->proof, "ab");
  EXPECT_EQ(login->database, "db");
  EXPECT_EQ(login->collation, 45);
  EXPECT_EQ(login->plugin, "p");
}

TEST(Decode, Execute) {
  // Three parameters, the second of them NULL.
  const std::string payload = Bytes("\5\0\0\0\1\1\0\0\0\2\1\3\0\6\0\x08\x80\7\0\0\0");
  const auto message = DecodeExecute(payload, 3);
  ASSERT_TRUE(message.ok());
  EXPECT_EQ(message->statement_id, 5u);
  EXPECT_TRUE(message->wants_cursor);
  EXPECT_FALSE(message->IsNull(0));
  EXPECT_TRUE(message->IsNull(1));
  EXPECT_EQ(message->types, (std::vector<ParameterType>{{3, false}, {6, false}, {8, true}}));
  EXPECT_EQ(message->values, Bytes("\7\0\0\0"));
  EXPECT_FALSE(DecodeExecute(payload, 9).ok());
  EXPECT_FALSE(DecodeExecute(payload, 100'000).ok());
  EXPECT_TRUE(DecodeExecute(payload.substr(0, 9), 0).ok());
}

// --- framing

class ChannelTest : public ::testing::Test {
 protected:
  static std::unique_ptr<sys::Stream> StreamOf(const sys::Socket& socket) {
    return std::make_unique<sys::PlainStream>(socket.fd());
  }
  void Send(std::string_view bytes) {
    ASSERT_TRUE(sys::PlainStream(sockets_.second.fd()).Write(bytes, sys::kNoDeadline).ok());
  }

  std::pair<sys::Socket, sys::Socket> sockets_ = sys::SocketPair();
  Channel channel_{StreamOf(sockets_.first)};
};

TEST_F(ChannelTest, NumbersFollowEachOtherWithinACommand) {
  Send(Bytes("\1\0\0\0\x0e\1\0\0\0\x0e"));
  EXPECT_EQ(channel_.ReadCommand(sys::kNoDeadline)->payload, "\x0e");
  channel_.Append("ok");
  channel_.Append("");
  EXPECT_EQ(channel_.out(), Bytes("\2\0\0\1ok\0\0\0\2"));
  // The next command begins anew.
  EXPECT_TRUE(channel_.HasPacket());
  EXPECT_EQ(channel_.ReadCommand(sys::kNoDeadline)->payload, "\x0e");
  Send(Bytes("\1\0\0\5\x0e"));
  const auto wrong = channel_.ReadCommand(sys::kNoDeadline);
  ASSERT_FALSE(wrong.ok());
  EXPECT_EQ(wrong.status().info().message, "packets out of order");
}

TEST_F(ChannelTest, APacketMayComeInPieces) {
  Send(Bytes("\3\0"));
  EXPECT_EQ(channel_.ReadCommand(0)->outcome, Channel::Outcome::kTimeout);
  EXPECT_TRUE(channel_.HasPartialInput());
  Send(Bytes("\0\0ab"));
  EXPECT_EQ(channel_.ReadCommand(0)->outcome, Channel::Outcome::kTimeout);
  Send("c");
  EXPECT_EQ(channel_.ReadCommand(0)->payload, "abc");
  EXPECT_FALSE(channel_.HasPartialInput());
}

TEST_F(ChannelTest, DuringALoginNothingBehindAPacketIsTaken) {
  channel_.set_reads_ahead(false);
  Send(Bytes("\3\0\0\0abcTLS"));
  EXPECT_EQ(channel_.ReadPacket(sys::kNoDeadline)->payload, "abc");
  EXPECT_FALSE(channel_.HasInput());
  char bytes[8];
  const auto read = channel_.stream().Read(bytes, sizeof(bytes), sys::kNoDeadline);
  EXPECT_EQ(std::string(bytes, read->byte_count), "TLS");
}

TEST_F(ChannelTest, LongPayloadsGoInParts) {
  constexpr size_t kPart = 0xffffff;
  channel_.set_payload_bytes_max(3 * kPart);
  Channel client(StreamOf(sockets_.second));
  client.set_payload_bytes_max(3 * kPart);
  for (const size_t length : {kPart - 1, kPart, kPart + 5, 2 * kPart}) {
    std::string payload(length, 'x');
    payload.back() = 'y';
    client.out().clear();
    client.Append(payload);
    EXPECT_EQ(client.out().size(), length + 4 * (length / kPart + 1));
    sys::Thread writer("writer", [&] { EXPECT_TRUE(client.Flush().ok()); });
    const auto read = channel_.ReadCommand(sys::kNoDeadline);
    writer.Join();
    ASSERT_TRUE(read.ok());
    EXPECT_TRUE(read->payload == payload) << length;
    // The answer of one packet, whose number is the next.
    channel_.Append("ok");
    EXPECT_EQ(channel_.out()[3], static_cast<char>(length / kPart + 1));
    channel_.out().clear();
    EXPECT_EQ(client.ReadCommand(0)->outcome, Channel::Outcome::kTimeout);
  }
}

TEST_F(ChannelTest, WhatIsTooLongIsRefusedByItsLength) {
  channel_.set_payload_bytes_max(10);
  Send(Bytes("\x0b\0\0\0"));
  EXPECT_TRUE(channel_.ReadCommand(sys::kNoDeadline).status().Is(ErrorCode::kProgramLimitExceeded));
}

TEST_F(ChannelTest, AnEndWithinAPacketIsAnError) {
  Send(Bytes("\3\0\0\0a"));
  sockets_.second.Close();
  EXPECT_TRUE(channel_.ReadCommand(sys::kNoDeadline).status().Is(ErrorCode::kConnectionFailure));
}

TEST_F(ChannelTest, CompressedConnectionsCarryTheSamePackets) {
  for (const auto method : {BlockCompression::kZlib, BlockCompression::kZstd}) {
    Channel client(StreamOf(sockets_.second));
    Channel server(StreamOf(sockets_.first));
    client.StartCompression(method, 1);
    server.StartCompression(method, 1);
    server.set_payload_bytes_max(1 << 20);
    const std::string large(100'000, 'x');
    for (const std::string& payload : {std::string("short"), large}) {
      (void)client.ReadCommand(0).ok();  // Begins anew.
      client.Append(payload);
      client.Append("second");
      ASSERT_TRUE(client.Flush().ok());
      EXPECT_EQ(server.ReadCommand(sys::kNoDeadline)->payload, payload);
      EXPECT_EQ(server.ReadPacket(sys::kNoDeadline)->payload, "second");
    }
  }
}

TEST_F(ChannelTest, CompressedPacketsHaveTheirLengthsInFront) {
  channel_.StartCompression(BlockCompression::kZlib, 6);
  // What is short is not compressed: then the length before compression is 0.
  Send(Bytes("\5\0\0\0\0\0\0\1\0\0\0\x0e"));
  EXPECT_EQ(channel_.ReadCommand(sys::kNoDeadline)->payload, "\x0e");
  channel_.Append("ok");
  ASSERT_TRUE(channel_.Flush().ok());
  char bytes[64];
  const auto read =
      sys::PlainStream(sockets_.second.fd()).Read(bytes, sizeof(bytes), sys::kNoDeadline);
  EXPECT_EQ(std::string(bytes, read->byte_count), Bytes("\6\0\0\1\0\0\0\2\0\0\1ok"));
  Send(Bytes("\5\0\0\0\x40\0\0wrong"));
  EXPECT_TRUE(channel_.ReadCommand(sys::kNoDeadline).status().Is(ErrorCode::kProtocolViolation));
}

}  // namespace
}  // namespace helios::protocol::mysql
