#include <gtest/gtest.h>

#include <initializer_list>
#include <string>
#include <vector>

#include "common/sys/des_exchange.h"
#include "common/types/io.h"
#include "protocol/drda/columns.h"
#include "protocol/drda/dss.h"
#include "protocol/drda/own_statements.h"
#include "protocol/drda/row_spool.h"
#include "protocol/drda/sqlca.h"
#include "protocol/drda/texts.h"
#include "protocol/drda/values.h"

namespace helios::protocol::drda {
namespace {

// "00 0a 'text'": pairs of digits, and texts in quotes.
std::string Hex(std::string_view text) {
  std::string bytes;
  for (size_t at = 0; at < text.size(); ++at) {
    if (text[at] == '\'') {
      const size_t end = text.find('\'', at + 1);
      bytes += text.substr(at + 1, end - at - 1);
      at = end;
    } else if (text[at] != ' ') {
      bytes += static_cast<char>(std::stoi(std::string(text.substr(at++, 2)), nullptr, 16));
    }
  }
  return bytes;
}

Result<std::optional<Command>> ReadOne(const std::string& bytes) {
  CommandReader reader;
  reader.set_bytes_max(100'000);
  reader.Feed(bytes);
  return reader.Take();
}

Result<std::vector<WireValue>> ValuesOf(std::string_view fields, std::string_view data,
                                        ByteOrder order = ByteOrder::kBig,
                                        std::string_view large = "") {
  const std::string triplet = Hex("76d0") + Hex(fields);
  const std::string sqldta = EncodeObject(CodePoint::kFdodsc, BytesOf(triplet.size() + 1, 1) +
                                                                  triplet + Hex("0671e4d00001")) +
                             EncodeObject(CodePoint::kFdodta, Hex(data));
  std::vector<Object> objects = {{CodePoint::kSqldta, sqldta}};
  if (!large.empty()) objects.push_back({CodePoint::kExtdta, Hex(large)});
  return DecodeValues(objects, order);
}

std::string TextsOf(const Result<std::vector<WireValue>>& values) {
  if (!values.ok()) return values.status().info().message;
  std::string texts;
  for (const WireValue& value : *values) {
    texts += (value.kind == WireValue::Kind::kNull ? "NULL" : value.text) + "|";
  }
  return texts;
}

Chunk ChunkOf(SqlType type, std::initializer_list<std::string_view> texts) {
  Chunk chunk({&type, 1});
  size_t row = 0;
  for (const std::string_view text : texts) {
    EXPECT_TRUE(ParseText(type, text, {}, &chunk.column(0), row++).ok());
  }
  chunk.SetRowCount(row);
  return chunk;
}

RowSpool SettledSpool(SqlType type, std::initializer_list<std::string_view> texts) {
  RowSpool spool({ColumnOf({.name = "a", .type = type})}, {});
  EXPECT_TRUE(spool.Add(ChunkOf(type, texts), {}).ok());
  spool.Settle();
  return spool;
}

std::string NextRow(RowSpool& spool) {
  std::string row;
  std::vector<std::string> large;
  const Status status = spool.TakeRow(&row, &large);
  return status.ok() ? row : std::string(SqlState(status.info().code));
}

TEST(Dss, ACommandIsWholeWithItsLastObject) {
  const std::string bytes =
      Hex("000f d051 0007 0009 200a 0005 2105 f1  000b d043 0007 0005 2414 aa");
  CommandReader reader;
  for (const char byte : bytes.substr(0, bytes.size() - 1)) {
    reader.Feed({&byte, 1});
    ASSERT_FALSE(reader.Take().value().has_value());
  }
  reader.Feed(Hex("aa  000a d001 0008 0004 200e"));
  const Command command = *reader.Take().value();
  EXPECT_EQ(command.code_point, CodePoint::kExcsqlimm);
  EXPECT_EQ(command.correlator, 7);
  EXPECT_EQ(command.Number(static_cast<CodePoint>(0x2105)), 0xf1U);
  EXPECT_EQ(*FindObject(command.objects, CodePoint::kSqlstt), Hex("aa"));
  EXPECT_FALSE(command.ends_chain);
  EXPECT_TRUE(reader.Take().value()->ends_chain);
}

TEST(Dss, LongObjectsAreContinuedBothWays) {
  const std::string data(70'000, 'x');
  const std::string rest =
      Hex("ffff") + data.substr(0, 32'765) + Hex("1184") + data.substr(0, 4482);
  const std::string object =
      Hex("ffff d003 0000 8008 146c 00011170") + data.substr(0, 32'753) + rest;
  ReplyWriter writer;
  writer.AddObject(CodePoint::kExtdta, data);
  EXPECT_TRUE(writer.Take() == object);
  EXPECT_TRUE(ReadOne(Hex("000a d051 0000 0004 200b") + object).value()->objects.at(0).data ==
              data);
  writer.AddObject(CodePoint::kExtdta, data, /*is_streamed=*/true);
  const std::string streamed = writer.Take();
  EXPECT_EQ(streamed.substr(0, 11), Hex("ffff d003 0000 8004 146c 'x'"));
  EXPECT_TRUE(ReadOne(Hex("000a d051 0000 0004 200b") + streamed).value()->objects.at(0).data ==
              data);
}

TEST(Dss, WrongFramesAreRefused) {
  for (const char* bytes :
       {"000a d101 0001 0004 1041",  // No d0.
        "0005 d001 0001",            // Shorter than its head.
        "8010 d001 0001",            // Continued, and not full.
        "0006 d001 0001",            // No command.
        "000a d003 0001 0004 2414",  // An object alone.
        "000a d011 0001 0004 1041",  // More under its number, without a chain.
        "000a d001 0001 0005 1041", "000a d001 0001 0003 1041", "000c d001 0001 0006 1041 0004",
        "000a d001 0001 8008 1041", "0012 d001 0001 800c 1041 ffffffffffffffff",
        "000a d051 0001 0004 200a 000a d003 0002 0004 2414",
        "000a d051 0001 0004 200a 000a d001 0001 0004 200e"}) {
    EXPECT_TRUE(ReadOne(Hex(bytes)).status().Is(ErrorCode::kProtocolViolation)) << bytes;
  }
  CommandReader before_login;
  before_login.Feed(Hex("7fff d001 0001"));
  EXPECT_FALSE(before_login.Take().ok());
}

TEST(Dss, RepliesSayWhatFollowsThem) {
  ReplyWriter writer;
  writer.set_correlator(1);
  writer.AddReply(CodePoint::kEnduowrm, "");
  writer.AddObject(CodePoint::kSqlcard, Hex("ff"));
  writer.set_correlator(2);
  writer.AddObject(CodePoint::kSqlcard, Hex("ff"));
  EXPECT_EQ(writer.Take(), Hex("000a d052 0001 0004 220c  000b d043 0001 0005 2408 ff"
                               "000b d003 0002 0005 2408 ff"));
}

TEST(Texts, EbcdicIsCodePage500) {
  EXPECT_EQ(ToEbcdic("Ab 1[!"), Hex("c1 82 40 f1 4a 4f"));
  EXPECT_EQ(FromEbcdic(Hex("c1 82 dc 59")), "Abüß");
}

TEST(Texts, AnEncryptedLoginNeedsATokenOfTheGroupAndWholeBlocks) {
  for (const std::string& token :
       {std::string(31, 'x'), std::string(32, '\xff'), std::string(31, '\0') + '\1'}) {
    EXPECT_FALSE(sys::DesExchange::Begin(token).has_value());
  }
  const auto exchange = sys::DesExchange::Begin(std::string(32, 'x'));
  ASSERT_TRUE(exchange.has_value());
  EXPECT_NE(exchange->token(), sys::DesExchange::Begin(std::string(32, 'x'))->token());
  EXPECT_FALSE(exchange->Decrypt("").has_value());
  EXPECT_FALSE(exchange->Decrypt("1234567").has_value());
}

TEST(Values, AStatementIsOneOfTwoTexts) {
  EXPECT_EQ(DecodeStatementText(Hex("00 00000002 'ab' ff")).value(), "ab");
  EXPECT_EQ(DecodeStatementText(Hex("ff 00 00000002 'ab'")).value(), "ab");
  for (const char* bytes :
       {"", "00 00000003 'ab'", "00 00000002 'ab'", "ff ff 00", "00 00000001 c3 ff"}) {
    EXPECT_FALSE(DecodeStatementText(Hex(bytes)).ok()) << bytes;
  }
}

TEST(Values, EachTypeIsRead) {
  EXPECT_EQ(TextsOf(ValuesOf("050002 020004 170008 0d0004 bf0001",
                             "00 00fffe 00000100 ff 003f000000 0001")),
            "-2|256|NULL|0.5|1|");
  EXPECT_EQ(
      TextsOf(ValuesOf("030004 0b0008", "00 0001020000 00000000000000f8bf", ByteOrder::kLittle)),
      "513|-1.5|");
  EXPECT_EQ(TextsOf(ValuesOf("0f0502 0f0204 0f0100", "00 0001234d 00012c 000c")),
            "-12.34|0.0012|0|");
  EXPECT_EQ(
      TextsOf(ValuesOf("3f7fff 393fff 297fff", "00 000002'ab' 000002 00fc d83dde00 000001'x'")),
      "ab|ü😀|x|");
  EXPECT_EQ(TextsOf(ValuesOf("250018 230008", "00 00'2024-02-29-01.02.03.5   ' 00'01.02.03'")),
            "2024-02-29 01:02:03.5|01:02:03|");
  EXPECT_EQ(TextsOf(ValuesOf("c98002 cd8004", "00 000000 0000000001", ByteOrder::kBig, "00 00fc")),
            "|ü|");
}

TEST(Values, DataMustFitTheirDescriptor) {
  for (const auto& [fields, data] : std::initializer_list<std::pair<const char*, const char*>>{
           {"030004", "00 00000000"},
           {"030004", "00 000000000000"},
           {"030004", "ff"},
           {"0300", "00"},
           {"3f7fff", "00 000005'ab'"},
           {"393fff", "00 000001 d83d0041"},
           {"393fff", "00 000001 de00"},
           {"0f0300", "00 001a3c"},
           {"0f0300", "00 001234"},
           {"c98002", "00 000001"},
           {"c98009", "00 00000000000000000001"}}) {
    EXPECT_TRUE(ValuesOf(fields, data).status().Is(ErrorCode::kProtocolViolation)) << data;
  }
  EXPECT_TRUE(ValuesOf("190004", "00 0000000001").status().Is(ErrorCode::kFeatureNotSupported));
}

TEST(Values, TheyAreConvertedForTheirParameters) {
  using enum WireValue::Kind;
  EXPECT_EQ(ConvertValue({kNumber, "-1.9"}, type_oid::kInt4, {}).value().As<int32_t>(), -1);
  EXPECT_FALSE(ConvertValue({kNumber, "1.5e+20"}, type_oid::kInt4, {}).ok());
  EXPECT_FALSE(ConvertValue({kText, "\xff"}, type_oid::kText, {}).ok());
  EXPECT_FALSE(ConvertValue({kBytes, "1"}, type_oid::kInt4, {}).ok());
}

TEST(Sqlca, AnErrorHasItsNumberInTheClientsOrder) {
  const Sqlca sqlca = SqlcaOf(Error(ErrorCode::kUniqueViolation).Message("a\x14").Detail("B."));
  EXPECT_EQ(EncodeSqlca(sqlca, ByteOrder::kLittle),
            Hex("00 ddfcffff '23505HLD01000' 00") + std::string(24, '\0') + std::string(11, ' ') +
                Hex("0000 0008 1414'a . B.' 0000 ff"));
  EXPECT_EQ(SqlcaOf(Error(ErrorCode::kDiskFull).Message("x")).sqlstate, "53100");
  const std::string long_text = std::string(1999, 'x') + "ü";
  EXPECT_EQ(SqlcaOf(Error(ErrorCode::kInternal).Message("{}", long_text)).message.size(), 1999U);
}

TEST(Rows, TheFirstOnesChooseTheScaleAndLaterOnesMustFit) {
  constexpr SqlType kType = {type_oid::kNumeric};
  RowSpool spool = SettledSpool(kType, {"-1.5", "0.25"});
  EXPECT_EQ(EncodeRowLayout(spool.columns()), Hex("0676d0 0f1f02 0971e0540001d00001 0671f0e00000"));
  EXPECT_EQ(NextRow(spool), Hex("ff00 00") + std::string(14, '\0') + Hex("150d"));
  EXPECT_EQ(NextRow(spool), Hex("ff00 00") + std::string(14, '\0') + Hex("025c"));
  ASSERT_TRUE(spool.Add(ChunkOf(kType, {"1.000", "1.001"}), {}).ok());
  EXPECT_EQ(NextRow(spool), Hex("ff00 00") + std::string(14, '\0') + Hex("100c"));
  EXPECT_EQ(NextRow(spool), "22003");
}

TEST(Rows, TimesHaveFixedLengths) {
  RowSpool spool =
      SettledSpool({type_oid::kTimestamptz}, {"0001-02-03 04:05:06Z", "2024-02-29 01:02:03.25Z"});
  EXPECT_EQ(NextRow(spool), Hex("ff00 00 '0001-02-03-04.05.06.000000'"));
  EXPECT_EQ(NextRow(spool), Hex("ff00 00 '2024-02-29-01.02.03.250000'"));
  for (const char* text : {"10000-01-01 00:00Z", "0001-01-01 00:00Z BC", "-infinity"}) {
    EXPECT_FALSE(spool.Add(ChunkOf({type_oid::kTimestamptz}, {text}), {}).ok()) << text;
  }
  EXPECT_TRUE(spool.empty());
}

TEST(Rows, ALongTextAmongTheFirstMakesLargeObjects) {
  const std::string text(40'000, 'x');
  RowSpool early = SettledSpool({type_oid::kText}, {text});
  EXPECT_EQ(NextRow(early), Hex("ff00 00 0000000000009c40"));
  RowSpool late = SettledSpool({type_oid::kText}, {"a"});
  ASSERT_TRUE(late.Add(ChunkOf({type_oid::kText}, {text}), {}).ok());
  EXPECT_EQ(NextRow(late), Hex("ff00 00 0001'a'"));
  EXPECT_EQ(NextRow(late), "22001");
}

TEST(OwnStatements, ArgumentsOfCallsAreParameters) {
  const OwnStatement call = ReadOwnStatement("call SYSIBM.SQLPRIMARYKEYS('', NULL, ?, '')").value();
  ASSERT_EQ(call.parameter_count(), 1U);
  const CallQuery query = QueryOfCall(call, {{WireValue::Kind::kText, "a' OR '"}}).value();
  EXPECT_EQ(
      query.sql,
      "SELECT * FROM sysibm.sqlprimarykeys WHERE TRUE AND table_name = ? ORDER BY column_name");
  ASSERT_EQ(query.parameters.size(), 1U);
  EXPECT_EQ(query.parameters[0].text, "a' OR '");
  EXPECT_FALSE(ReadOwnStatement("CALL SYSIBM.SQLCAMESSAGE(?)").ok());
  EXPECT_FALSE(QueryOfCall(ReadOwnStatement("CALL SYSIBM.SQLTABLES()").value(), {}).ok());
}

}  // namespace
}  // namespace helios::protocol::drda
