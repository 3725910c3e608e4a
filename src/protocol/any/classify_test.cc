#include "protocol/any/classify.h"

#include <gtest/gtest.h>

#include <initializer_list>
#include <string>

namespace helios::protocol::any {
namespace {

using std::string_literals::operator""s;

std::string WithLength(size_t length_bytes, const std::string& content) {
  std::string bytes;
  for (size_t i = length_bytes; i-- > 0;) bytes += static_cast<char>(content.size() >> 8 * i);
  return bytes + content;
}

std::string Hello(std::initializer_list<std::string> alpn) {
  std::string names;
  for (const std::string& name : alpn) names += WithLength(1, name);
  std::string extensions = "\0\x2b"s + WithLength(2, "\x02\x03\x04");
  if (!names.empty()) extensions += "\0\x10"s + WithLength(2, WithLength(2, names));
  return "\x01" + WithLength(3, "\x03\x03" + std::string(32, 'r') + WithLength(1, "") +
                                    WithLength(2, "\x13\x01") + WithLength(1, "\0"s) +
                                    WithLength(2, extensions));
}

std::string Record(const std::string& content) { return "\x16\x03\x01" + WithLength(2, content); }

// The verdict, if each shorter beginning asks for more and for no more than there is.
Protocol Decide(const std::string& bytes) {
  for (size_t count = 0; count < bytes.size(); ++count) {
    const Verdict early = Classify(bytes.substr(0, count));
    EXPECT_EQ(early.protocol, Protocol::kUndecided) << count;
    EXPECT_GT(early.bytes_needed, count);
    EXPECT_LE(early.bytes_needed, bytes.size());
  }
  EXPECT_EQ(Classify(bytes + "more"), Classify(bytes));
  return Classify(bytes).protocol;
}

TEST(Classify, EightBytesTellPostgreSql) {
  EXPECT_EQ(Decide("\0\0\0\x08\x04\xd2\x16\x2f"s), Protocol::kPostgreSql);  // TLS
  EXPECT_EQ(Decide("\0\0\0\x08\x04\xd2\x16\x30"s), Protocol::kPostgreSql);  // GSS
  EXPECT_EQ(Decide("\0\0\0\x10\x04\xd2\x16\x2e"s), Protocol::kPostgreSql);  // Cancel
  EXPECT_EQ(Decide("\0\0\x01\x29\0\x03\0\0"s), Protocol::kPostgreSql);
}

TEST(Classify, AMethodAndABlankTellHttp) {
  for (const char* begin : {"GET ", "POST ", "DELETE ", "OPTIONS ", "PRI "}) {
    EXPECT_EQ(Decide(begin), Protocol::kHttp) << begin;
  }
}

TEST(Classify, AHeaderTellsTds) { EXPECT_EQ(Decide("\x12\x01\0\x3a\0\0\0\0"s), Protocol::kTds); }

TEST(Classify, AConnectPacketTellsOracle) {
  EXPECT_EQ(Decide("\0\x4a\0\0\x01\0\0\0"s), Protocol::kOracle);
  EXPECT_EQ(Decide("\x01\x12\0\0\x01\0\0\0"s), Protocol::kOracle);
  EXPECT_EQ(Decide("\0\x4a\0\0\x06\0\0\0"s), Protocol::kUnknown);
}

TEST(Classify, TheLengthOfDrdaMayLookLikeOtherProtocols) {
  for (const std::string& length : {"\0\x7e"s, "\x12\x01"s, "\x16\x03"s, "GE"s}) {
    EXPECT_EQ(Decide(length + "\xd0\x41\0\x01\0\x78\x10\x41"s), Protocol::kDrda);
  }
}

TEST(Classify, TheFirstKnownNameOfAlpnTellsWhatIsInsideTls) {
  EXPECT_EQ(Decide(Record(Hello({"postgresql"}))), Protocol::kPostgreSql);
  EXPECT_EQ(Decide(Record(Hello({"grpc-exp", "h2"}))), Protocol::kHttp);
  EXPECT_EQ(Decide(Record(Hello({"http/1.1", "postgresql"}))), Protocol::kHttp);
  EXPECT_EQ(Decide(Record(Hello({"tds/8.0"}))), Protocol::kTds);
  EXPECT_EQ(Decide(Record(Hello({"imap"}))), Protocol::kNamelessTls);
  EXPECT_EQ(Decide(Record(Hello({}))), Protocol::kNamelessTls);
}

TEST(Classify, AHelloMayBeSpreadOverRecords) {
  const std::string hello = Hello({"h2"});
  EXPECT_EQ(
      Decide(Record(hello.substr(0, 2)) + Record(hello.substr(2, 40)) + Record(hello.substr(42))),
      Protocol::kHttp);
}

TEST(Classify, OtherBytesAreUnknown) {
  std::string wrong_length = Hello({"h2"});
  wrong_length[wrong_length.size() - 3] = 9;
  for (const std::string& bytes :
       {"SSH-2.0-OpenSSH"s, "get / HTTP/1.1"s, "AAAAAAAAAAAA"s, "\xff\xff\xff"s,
        "\0\0\0\x08\x7f\0\0\0"s, "\0\x7e\xd0\x41\0\x01\0\x78\x20\x01"s, "\x12\x01\0\x04\0\0\0\0"s,
        Record(""), Record("\x02"), "\x16\x03\x01\xff\xff"s, Record("\x01\0\0\x01x"s),
        Record(wrong_length)}) {
    EXPECT_EQ(Classify(bytes).protocol, Protocol::kUnknown) << testing::PrintToString(bytes);
  }
}

TEST(Classify, AHelloWithoutAnEndIsGivenUp) {
  std::string bytes = Record("\x01\xff\xff\xff");
  while (bytes.size() < kFirstBytesMax) bytes += Record("x");
  EXPECT_EQ(Classify(bytes).protocol, Protocol::kUnknown);
}

}  // namespace
}  // namespace helios::protocol::any
