#include <gtest/gtest.h>

#include <string>
#include <string_view>
#include <utility>

#include "common/sys/crypto.h"
#include "common/types/io.h"
#include "dialect/oracle/errors/errors.h"
#include "protocol/oracle/calls.h"
#include "protocol/oracle/handshake.h"
#include "protocol/oracle/lobs.h"
#include "protocol/oracle/packets.h"
#include "protocol/oracle/values.h"

namespace helios::protocol::oracle {
namespace {

using sql::dialect::oracle::NumberOf;

std::string FromHex(std::string digits) {
  std::erase(digits, ' ');
  return LoginCall{.pairs = {{"", std::move(digits)}}}.FindHex("");
}

// The bytes, or the number of the error.
std::string NumberInHex(const std::string& decimal) {
  std::string bytes;
  const Status status = EncodeNumber(decimal, &bytes);
  return status.ok() ? sys::HexEncode(bytes) : std::to_string(NumberOf(status));
}

// As PostgreSQL shows it, or the number of the error.
std::string Shown(WireType type, const std::string& digits) {
  const Result<Value> value = DecodeValue({.type = type}, FromHex(digits));
  return value.ok() ? *FormatTextValue(*value, {}) : std::to_string(NumberOf(value.status()));
}

TEST(OracleWire, LongBytesGoInChunksAndEachBeginningOfThemIsShort) {
  std::string message;
  AppendSigned(-127, &message);
  AppendText(std::string(253, 'x'), &message);
  EXPECT_EQ(sys::HexEncode(message.substr(0, 8)), "817f01fdfe01fd78");
  for (size_t size = 0; size <= message.size(); ++size) {
    const std::string part = message.substr(0, size);
    Reader reader(part);
    reader.Number();
    const std::string text = reader.Text();
    EXPECT_EQ(reader.is_short(), size < message.size());
    EXPECT_TRUE(reader.is_short() || text == std::string(253, 'x'));
  }
}

TEST(OraclePackets, LengthsAndTypesAreCheckedBeforeTheBodyComes) {
  for (const char* header : {"00000009 06000000", "00010000 06000000", "00000020 01000000"}) {
    PacketReader reader;
    reader.NoteAccepted();
    reader.Feed(FromHex(header));
    EXPECT_FALSE(reader.Take().ok()) << header;
  }
  std::string packets;
  AppendData(std::string(503, 'x'), 512, &packets);
  PacketReader reader;
  reader.NoteAccepted();
  reader.Feed(packets.substr(0, 522));
  EXPECT_EQ((*reader.Take())->body.size(), 502U);
  EXPECT_FALSE(reader.Take()->has_value());
  reader.Feed(packets.substr(522));
  EXPECT_EQ((*reader.Take())->body, "x");
}

TEST(OracleHandshake, DescriptorsAndZonesAreRead) {
  EXPECT_EQ(FindInDescriptor("(A=(USID=no)( sid = shop ))", "SID"), "shop");
  EXPECT_EQ(FindInDescriptor("((SID", "SID"), "");
  EXPECT_EQ(FindTimeZone("ALTER SESSION SET X='y' TIME_ZONE='+05:30'"), "<+05:30>-05:30");
  EXPECT_EQ(FindTimeZone("set time_zone='Europe/Paris' X='y'"), "Europe/Paris");
  EXPECT_EQ(FindTimeZone("ALTER SESSION SET X='y'"), "");
}

TEST(OracleValues, NumbersAreRoundedToTwentyDigitsOfBase100) {
  EXPECT_EQ(NumberInHex("-0.00"), "80");
  EXPECT_EQ(NumberInHex("100"), "c202");
  EXPECT_EQ(NumberInHex("0.001"), "bf0b");
  EXPECT_EQ(NumberInHex("-12.50"), "3e593366");
  EXPECT_EQ(NumberInHex(std::string(42, '9')), "d602");
  EXPECT_EQ(NumberInHex("-" + std::string(40, '1')).size(), 42U);
  EXPECT_EQ(NumberInHex("0." + std::string(130, '0') + "1"), "80");
  EXPECT_EQ(NumberInHex(std::string(127, '1')), "1426");
  EXPECT_EQ(NumberInHex("NaN"), "1722");
  EXPECT_EQ(Shown(WireType::kNumber, "3e593366"), "-12.5");
  EXPECT_EQ(Shown(WireType::kNumber, "c202"), "100");
  for (const char* wrong : {"00", "c100", "ff65", "3e66"}) {
    EXPECT_EQ(Shown(WireType::kNumber, wrong), "1722") << wrong;
  }
}

TEST(OracleValues, TimesAreChecked) {
  using enum WireType;
  EXPECT_EQ(Shown(kDate, "787c021d020304"), "2024-02-29 01:02:03");
  EXPECT_EQ(Shown(kTimestampTz, "787c021d020304 000003e8 153c"), "2024-02-29 01:02:03.000001+00");
  EXPECT_EQ(Shown(kTimestampTz, "787c021d020304 00000000 553c"), "2024-02-29 00:02:03+00");
  for (const char* wrong : {"787b021d020304", "787c0d01010101", "787c", "787c021d020304ffffffff"}) {
    EXPECT_EQ(Shown(kTimestamp, wrong), "1801") << wrong;
  }
  EXPECT_EQ(Shown(kYearToMonth, "7fffffff 3a"), "-1 years -2 mons");
  EXPECT_EQ(Shown(kYearToMonth, "ffffffff 3c"), "1867");
  std::string out;
  const Value endless = Value::Fixed({type_oid::kTimestamp}, INT64_MAX);
  EXPECT_EQ(NumberOf(EncodeValue({kDate}, endless.ToConstant(), 0, {}, &out)), 1841);
}

TEST(OracleCalls, LongValuesComeLastAndReturnedOnesNever) {
  const std::string message = FromHex("07 0162 0161 07 00 0163");
  const WireFormat formats[] = {{WireType::kVarchar, 40000}, {}, {WireType::kVarchar, 10}};
  Reader reader(message);
  const BindRows rows = BindRows::Decode(reader, formats, {true, false, true}, false, 2);
  ASSERT_TRUE(reader.Finish().ok());
  EXPECT_EQ(rows.At(0, 0), "a");
  EXPECT_EQ(rows.At(0, 1), "");
  EXPECT_EQ(rows.At(0, 2), "b");
  EXPECT_EQ(rows.At(1, 0), "c");
}

TEST(OracleCalls, ATableIsDescribedByAQuery) {
  const auto text_of = [](const std::string& digits) {
    const std::string message = FromHex(digits);
    Reader reader(message);
    const StatementCall call =
        DecodeStatementCall(Function::kDescribeObject, reader, {.counts_texts = false});
    return reader.Finish().ok() ? call.text.value_or("") : "refused";
  };
  EXPECT_EQ(text_of("01 0102 00 00 00 010e 6162"), "SELECT * FROM ab");
  EXPECT_EQ(text_of("01 0103 00 00 00 010e 6162"), "refused");
  EXPECT_EQ(text_of("01 0102 03 00 00 010e 6162"), "refused");
}

TEST(OracleLobs, OldCopiesMakeRoomAndThoseOfTheClientDoNot) {
  Lobs lobs(1000);
  const auto copy = [&lobs] {
    std::string out;
    EXPECT_TRUE(lobs.AppendValue({WireType::kBlob}, std::string(200, 'x'), "", &out).ok());
    return out.substr(3);
  };
  std::string out;
  ASSERT_TRUE(lobs.Answer({.operation = 0x110, .locator = std::string(40, 0)}, &out).ok());
  const std::string own = out.substr(1), first = copy(), second = copy();
  copy();
  EXPECT_EQ(NumberOf(lobs.ValueOf(first).status()), 22922);
  EXPECT_EQ(lobs.ValueOf(second)->bytes().size(), 200U);
  LobCall write{.operation = kWriteLob, .locator = own, .offset = 3, .data = "a"};
  ASSERT_TRUE(lobs.Answer(write, &out).ok());
  EXPECT_EQ(lobs.ValueOf(own)->bytes(), FromHex("000061"));
  write.offset = UINT64_MAX;
  EXPECT_EQ(NumberOf(lobs.Answer(write, &out)), 1652);
}

}  // namespace
}  // namespace helios::protocol::oracle
