#include <gtest/gtest.h>

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/types/io.h"
#include "protocol/tds/channel.h"
#include "protocol/tds/cursor.h"
#include "protocol/tds/internal/scripted_stream.h"
#include "protocol/tds/login_messages.h"
#include "protocol/tds/requests.h"
#include "protocol/tds/row_encoder.h"
#include "protocol/tds/tokens.h"

namespace helios::protocol::tds {
namespace {

using tsql::TypeKind;

// Blanks between the digits are for the reader.
std::string Hex(std::string_view spaced) {
  std::string digits(spaced);
  std::erase(digits, ' ');
  std::string bytes;
  for (size_t i = 0; i < digits.size(); i += 2) {
    bytes.push_back(static_cast<char>(std::stoi(digits.substr(i, 2), nullptr, 16)));
  }
  return bytes;
}

std::string Wide(std::string_view text) {
  std::string bytes;
  AppendUtf16(text, &bytes);
  return bytes;
}

std::string Shown(const Value& value) {
  return value.is_null() ? "NULL" : *FormatTextValue(value, {});
}

std::string Request(std::string_view hex) { return Hex("04000000") + Hex(hex); }

TEST(TdsText, GoesBothWaysWithPairsOfSurrogates) {
  EXPECT_EQ(Wide("aä€🍎"), Hex("6100 e400 ac20 3cd8 4edf"));
  EXPECT_EQ(*DecodeUtf16(Hex("6100 e400 ac20 3cd8 4edf")), "aä€🍎");
  EXPECT_EQ(Utf16Length("aä€🍎"), 5U);
  EXPECT_EQ(Wide("\xff\xe2\x82"), Hex("fdff fdff fdff"));
}

TEST(TdsText, WhatTheEngineCannotHoldIsRefused) {
  for (const char* hex : {"3cd8", "3cd8 6100", "4edf", "0000"}) {
    EXPECT_TRUE(DecodeUtf16(Hex(hex)).status().Is(ErrorCode::kCharacterNotInRepertoire)) << hex;
  }
  EXPECT_TRUE(DecodeUtf16("a").status().Is(ErrorCode::kProtocolViolation));
}

TEST(TdsText, IsCutBetweenCharacters) {
  std::string out;
  AppendLongText("a🍎", 2, &out);
  EXPECT_EQ(out, Hex("0100 6100"));
}

TEST(TdsChannel, JoinsPacketsHoweverTheirBytesArrive) {
  for (const size_t piece_bytes : {1, 3, 100}) {
    Channel channel(std::make_unique<ScriptedStream>(
        Hex("0108000a00000100 6162 0101000900000200 63 0601000800000100"), piece_bytes));
    channel.BeginSession(kPacketBytesUsual);
    const auto batch = *channel.Read(sys::kNoDeadline);
    EXPECT_EQ(batch.body, "abc");
    EXPECT_EQ(batch.status, kEndOfMessage | kResetConnection);
    EXPECT_EQ(channel.Read(sys::kNoDeadline)->type, PacketType::kAttention);
    EXPECT_EQ(channel.Read(sys::kNoDeadline)->outcome, sys::ReadOutcome::kEnd);
  }
}

TEST(TdsChannel, ReadsNothingAheadBeforeTheLogin) {
  Channel channel(std::make_unique<ScriptedStream>(Hex("1201000900000100 ff 160303")));
  ASSERT_TRUE(channel.Read(sys::kNoDeadline).ok());
  EXPECT_EQ(static_cast<ScriptedStream&>(channel.stream()).read_bytes(), 9U);
}

TEST(TdsChannel, RefusesWrongPackets) {
  const auto error_of = [](const std::string& bytes) {
    return Channel(std::make_unique<ScriptedStream>(bytes)).Read(sys::kNoDeadline).status();
  };
  for (const char* hex : {"0101000700000100", "0401000800000100", "0100000800000100",
                          "0100000900000100 61 0301000900000200 61"}) {
    EXPECT_TRUE(error_of(Hex(hex)).Is(ErrorCode::kProtocolViolation)) << hex;
  }
  EXPECT_TRUE(error_of(Hex("5301000010000000")).Is(ErrorCode::kFeatureNotSupported));
  std::string long_login;
  AppendPackets(PacketType::kLogin, std::string(200'000, 'x'), kPacketBytesUsual, &long_login);
  EXPECT_TRUE(error_of(long_login).Is(ErrorCode::kProgramLimitExceeded));
}

TEST(TdsChannel, FillsEachPacketButTheLast) {
  Channel channel(std::make_unique<ScriptedStream>(""));
  channel.BeginSession(512);
  channel.set_session_number(0x0102);
  const std::string body(504, 'x');
  channel.out() = body + body;
  ASSERT_TRUE(channel.EndMessage().ok());
  EXPECT_EQ(static_cast<ScriptedStream&>(channel.stream()).output(),
            Hex("0400020001020100") + body + Hex("0401020001020200") + body);
}

TEST(TdsPrelogin, HasItsOptionsBehindOffsets) {
  EXPECT_EQ(DecodePrelogin(Hex("0100060001 ff 81"))->encryption, EncryptionWish::kAll);
  EXPECT_FALSE(DecodePrelogin(Hex("0100060002 ff 01")).ok());
  EXPECT_FALSE(DecodePrelogin(Hex("0100000001")).ok());
  std::string out;
  AppendPreloginAnswer({}, EncryptionWish::kNone, &out);
  EXPECT_EQ(out, Hex("00001a0006 0100200001 0200210001 0300220000 0400220001 ff"
                     "100003e80000 02 00 00"));
}

TEST(TdsPrelogin, AServerThatRequiresTlsEncryptsMoreThanTheLogin) {
  EXPECT_FALSE(ChooseEncryption(EncryptionWish::kLoginOnly, true, false).encrypts_all);
  EXPECT_TRUE(ChooseEncryption(EncryptionWish::kLoginOnly, true, false).encrypts_login);
  EXPECT_TRUE(ChooseEncryption(EncryptionWish::kLoginOnly, true, true).encrypts_all);
  EXPECT_EQ(ChooseEncryption(EncryptionWish::kNone, true, true).answer, EncryptionWish::kRequired);
  EXPECT_EQ(ChooseEncryption(EncryptionWish::kAll, false, false).answer, EncryptionWish::kNone);
}

std::string LoginOfAl() {
  std::string login(94, '\0');
  login.replace(4, 8, Hex("04000074 00100000"));
  login.replace(40, 8, Hex("5e000200 62000100"));
  return login + Wide("al") + Hex("b3a5");
}

TEST(TdsLogin, HasAScrambledPassword) {
  const Login login = *DecodeLogin(LoginOfAl());
  EXPECT_EQ(login.user, "al");
  EXPECT_EQ(login.password, "a");
  EXPECT_EQ(login.packet_bytes, 4096U);
  EXPECT_EQ(login.unsupported, "");
}

TEST(TdsLogin, IsRefusedWhereverItIsCut) {
  const std::string login = LoginOfAl();
  for (size_t i = 0; i < login.size(); ++i) EXPECT_FALSE(DecodeLogin(login.substr(0, i)).ok()) << i;
}

TEST(TdsLogin, NamesWhatTheServerLacks) {
  EXPECT_EQ(DecodeLogin(LoginOfAl().replace(25, 1, "\x80"))->unsupported,
            "integrated authentication");
  EXPECT_EQ(DecodeLogin(LoginOfAl().replace(7, 1, "\x71"))->unsupported,
            "a version of TDS before 7.3");
  const std::string extended = LoginOfAl().replace(27, 1, "\x10").replace(56, 4, Hex("64000400"));
  EXPECT_EQ(DecodeLogin(extended + Hex("68000000 0a00000000 ff"))->unsupported, "");
  EXPECT_EQ(DecodeLogin(extended + Hex("68000000 02"))->unsupported, "federated authentication");
  EXPECT_FALSE(DecodeLogin(extended + Hex("ff000000")).ok());
}

Result<Value> ValueOf(std::string_view bytes) {
  FieldReader reader(bytes);
  HELIOS_TRY(const ClientType type, ReadClientType(reader));
  return ReadClientValue(reader, type, ValuePlace::kParameter);
}

struct Sample {
  const char* hex;
  const char* text;
  tsql::DataType type = {};
};
// The server writes them as clients do.
constexpr Sample kBothWays[] = {
    {"6801 0101", "t", {TypeKind::kBit}},
    {"2601 01ff", "255", {TypeKind::kTinyInt}},
    {"2602 02feff", "-2", {TypeKind::kSmallInt}},
    {"2604 00", "NULL", {TypeKind::kInt}},
    {"2608 08 0000000000000080", "-9223372036854775808", {TypeKind::kBigInt}},
    {"6d04 04 0000003f", "0.5", {TypeKind::kReal}},
    {"6d08 08 000000000000f8bf", "-1.5", {TypeKind::kFloat}},
    {"6a050502 05 00 39300000", "-123.45", {TypeKind::kDecimal, 0, 5, 2}},
    {"6a112600 11 01 ffffffff3f228a097ac4865aa84c3b4b",
     "99999999999999999999999999999999999999",
     {TypeKind::kDecimal, 0, 38, 0}},
    {"6e08 08 ffffffff f0d8ffff", "-1.0000", {TypeKind::kMoney}},
    {"6e04 04 10270000", "1.0000", {TypeKind::kSmallMoney}},
    {"28 03 000000", "0001-01-01", {TypeKind::kDate}},
    {"28 03 dab937", "9999-12-31", {TypeKind::kDate}},
    {"2903 04 e9030000", "00:00:01.001", {TypeKind::kTime, 0, 0, 3}},
    {"6f04 04 0100 3d00", "1900-01-02 01:01:00", {TypeKind::kSmallDateTime}},
    {"6f08 08 462effff 02000000", "1753-01-01 00:00:00.007", {TypeKind::kDateTime}},
    {"2a07 08 0a00000000 07240b", "2000-01-01 00:00:00.000001", {TypeKind::kDateTime2, 0, 0, 7}},
    {"2b00 08 100e00 07240b 0000", "2000-01-01 01:00:00+00", {TypeKind::kDateTimeOffset}},
    {"2410 10 03020100 0504 0706 08090a0b0c0d0e0f",
     "00010203-0405-0607-0809-0a0b0c0d0e0f",
     {TypeKind::kUniqueIdentifier}},
    {"e7 0400 0904d00034 0200 e400", "ä", {TypeKind::kNVarChar, 2}},
    {"e7 0400 0904d00034 ffff", "NULL", {TypeKind::kNVarChar, 2}},
    {"e7 ffff 0904d00034 0200000000000000 02000000 6100 00000000", "a"},
    {"e7 ffff 0904d00034 0000000000000000 00000000", ""},
    {"a5 ffff ffffffffffffffff", "NULL", {TypeKind::kVarBinary}},
    {"a5 0200 0200 00ff", "\\x00ff", {TypeKind::kVarBinary, 2}},
};
constexpr Sample kFromClients[] = {
    {"1f", "NULL"},
    {"38 07000000", "7"},
    {"a7 0800 0904d00034 0200 80e4", "€ä"},
    {"a7 0800 0904d02400 0200 c3a4", "ä"},
    {"63 ffffff7f 0904d00034 02000000 6100", "a"},
    {"22 ffffff7f ffffffff", "NULL"},
    {"e7 ffff 0904d00034 feffffffffffffff 01000000 61 01000000 00 00000000", "a"},
    {"f1 00 0400000000000000 04000000 fffe6100 00000000", "a"},
    {"2a07 08 ffbf692ac9 dab937", "9999-12-31 23:59:59.999999"},
};

void ExpectDecoded(const Sample& sample) {
  const std::string bytes = Hex(sample.hex);
  const Result<Value> value = ValueOf(bytes);
  ASSERT_TRUE(value.ok()) << sample.hex << ": " << value.status().ToString();
  EXPECT_EQ(Shown(*value), sample.text);
  for (size_t i = 0; i < bytes.size(); ++i) EXPECT_FALSE(ValueOf(bytes.substr(0, i)).ok());
}

TEST(TdsValues, AreDecodedWholeOrNotAtAll) {
  for (const Sample& sample : kBothWays) ExpectDecoded(sample);
  for (const Sample& sample : kFromClients) ExpectDecoded(sample);
}

TEST(TdsValues, AreEncodedAsTheyAreDecoded) {
  for (const Sample& sample : kBothWays) {
    std::string out;
    const tsql::Argument argument{.value = *ValueOf(Hex(sample.hex)), .type = sample.type};
    ASSERT_TRUE(AppendReturnValue(argument, 3, {}, &out).ok()) << sample.text;
    EXPECT_EQ(out, Hex("ac 0300 00 01 00000000 0100") + Hex(sample.hex)) << sample.text;
  }
}

TEST(TdsValues, ThatTheirTypeDoesNotHaveAreRefused) {
  for (const char* hex :
       {"2604 03 010203", "6a052627 00", "2908 00", "28 03 dbb937", "2900 03 805101",
        "6f08 08 00000080 00000000", "6a112600 11 01 ffffffffffffffffffffffffffffffff",
        "2410 01 00", "a5 ffff 0200000000000000 01000000 61 00000000", "a7 0800 1904d00000 0100 e4",
        "62", "f3", "99"}) {
    EXPECT_FALSE(ValueOf(Hex(hex)).ok()) << hex;
  }
}

Chunk ChunkOf(Oid oid, const std::vector<std::string>& texts) {
  const SqlType type{oid};
  Chunk rows(std::span(&type, 1));
  for (size_t i = 0; i < texts.size(); ++i) {
    HELIOS_CHECK(ParseText(type, texts[i], {}, &rows.column(0), i).ok());
  }
  rows.SetRowCount(texts.size());
  return rows;
}

TEST(TdsRows, TheFirstOnesDecideTheScaleAndLaterOnesLoseNoDigits) {
  const tsql::Column column{.type = {.kind = TypeKind::kDecimal}};
  const Chunk first = ChunkOf(type_oid::kNumeric, {"1.5", "2.25"});
  RowEncoder encoder(std::span(&column, 1), &first);
  std::string out;
  encoder.AppendColumns(&out);
  ASSERT_TRUE(encoder.AppendRow(first, 0, {}, &out).ok());
  const Chunk later = ChunkOf(type_oid::kNumeric, {"0.125", "NaN", "1e37"});
  for (size_t row = 0; row < later.row_count(); ++row) {
    EXPECT_TRUE(encoder.AppendRow(later, row, {}, &out).Is(ErrorCode::kNumericOutOfRange));
  }
  EXPECT_EQ(out,
            Hex("81 0100 00000000 0900 6a112602 00 d1 11 01 96000000000000000000000000000000"));
}

TEST(TdsRows, ATextGetsRoomForItsSurrogates) {
  const tsql::Column column{.type = {.kind = TypeKind::kVarChar, .length = 1}};
  const Chunk rows = ChunkOf(type_oid::kText, {"🍎"});
  std::string out;
  RowEncoder(std::span(&column, 1), &rows).AppendColumns(&out);
  EXPECT_EQ(out, Hex("81 0100 00000000 0900 e7 0400 0904d00034 00"));
  EXPECT_TRUE(RowEncoder(std::span(&column, 1), nullptr)
                  .AppendRow(rows, 0, {}, &out)
                  .Is(ErrorCode::kStringTooLong));
}

TEST(TdsRequests, AboutTransactionsBecomeBatches) {
  EXPECT_EQ(*DecodeTransactionRequest(Request("0500 04 00")),
            "SET TRANSACTION ISOLATION LEVEL SERIALIZABLE; BEGIN TRANSACTION");
  EXPECT_EQ(*DecodeTransactionRequest(Request("0700 00 01 00 00")),
            "COMMIT TRANSACTION; BEGIN TRANSACTION");
  EXPECT_EQ(*DecodeTransactionRequest(Request("0900 04 61005d00")), "SAVE TRANSACTION [a]]]");
  EXPECT_TRUE(
      DecodeTransactionRequest(Request("0600")).status().Is(ErrorCode::kFeatureNotSupported));
  EXPECT_FALSE(DecodeTransactionRequest(Request("0500 06 00")).ok());
}

TEST(TdsRequests, ABatchFollowsItsHeaders) {
  EXPECT_EQ(*DecodeBatch(Hex("06000000 abcd 6100")), "a");
  EXPECT_FALSE(DecodeBatch(Hex("09000000 6100")).ok());
  EXPECT_FALSE(DecodeBatch(Hex("02000000 6100")).ok());
}

TEST(TdsRequests, OneMessageHasSeveralCalls) {
  const std::string message = Request("ffff 0c00 0000 02 40006100 01 2604 0407000000 ff 1000") +
                              Wide("sys.[SP_PREPARE]") + Hex("0200 ff");
  CallReader calls(message);
  const Call first = **calls.Next();
  EXPECT_EQ(first.procedure, Procedure::kExecute);
  ASSERT_EQ(first.arguments.size(), 1U);
  EXPECT_EQ(first.arguments[0].name, "@a");
  EXPECT_TRUE(first.arguments[0].is_output);
  EXPECT_EQ(Shown(first.arguments[0].value), "7");
  const Call second = **calls.Next();
  EXPECT_EQ(second.procedure, Procedure::kPrepare);
  EXPECT_TRUE(second.knows_columns);
  EXPECT_FALSE(calls.Next()->has_value());
}

TEST(TdsRequests, ACallHasABoundedNumberOfArguments) {
  std::string message = Request("ffff 0a00 0000");
  for (size_t i = 0; i <= CallReader::kArgumentCountMax; ++i) message += Hex("00 00 1f");
  EXPECT_TRUE(CallReader(message).Next().status().Is(ErrorCode::kTooManyArguments));
}

// Each value and a blank, or the error's message. The bytes come one at a time.
std::string Loaded(std::string_view message, size_t column_count) {
  BulkRows rows(
      [&message](std::string* bytes) -> Result<bool> {
        if (message.empty()) return false;
        bytes->push_back(message.front());
        message.remove_prefix(1);
        return true;
      },
      column_count);
  std::string shown;
  for (std::vector<Value> row;;) {
    const Result<bool> has_row = rows.Next(&row);
    if (!has_row.ok()) return has_row.status().info().message;
    if (!*has_row) return shown;
    for (const Value& value : row) shown += Shown(value) + ' ';
  }
}

TEST(TdsBulkLoad, RowsComeInAnyPieces) {
  const std::string load =
      Hex("81 0200 000000000000 38 00 000000000000 23 ffffff7f 0904d00034 0000 00"
          "d1 01000000 01 ff 0000000000000000 01000000 61  d2 02 02000000");
  EXPECT_EQ(Loaded(load, 2), "1 a 2 NULL ");
  EXPECT_EQ(Loaded(load + Hex("fd 0000 0000 0000000000000000"), 2), "1 a 2 NULL ");
  EXPECT_TRUE(Loaded(load, 3).starts_with("malformed"));
  EXPECT_TRUE(Loaded(load + Hex("d1 01"), 2).starts_with("malformed"));
  EXPECT_TRUE(Loaded(Hex("d1"), 2).starts_with("malformed"));
}

TEST(TdsTokens, AreAsDriversReadThem) {
  std::string out;
  AppendDone({Token::kDoneInProcedure, kDoneMore | kDoneCount, kInsertCommand, 2}, &out);
  AppendChange(Change::kCommit, "", "\1", &out);
  AppendMessage({.number = 208, .severity = 16, .text = "a", .line = 2}, &out);
  EXPECT_EQ(out, Hex("ff 1100 c300 0200000000000000  e3 0400 09 00 0101"
                     "aa 2000 d0000000 01 10 01006100 08") +
                     Wide("HeliosDB") + Hex("00 02000000"));
}

TEST(TdsCursor, MovesItsWindow) {
  Cursor cursor;
  for (const char* row : {"a", "b", "c", "d", "e"}) cursor.AddRow(row);
  const auto fetch = [&](FetchWay way, int64_t row = 0) { return *cursor.Fetch(way, row, 2); };
  EXPECT_EQ(fetch(FetchWay::kNext), "ab");
  EXPECT_EQ(fetch(FetchWay::kNext), "cd");
  EXPECT_EQ(fetch(FetchWay::kNext), "e");
  EXPECT_EQ(fetch(FetchWay::kNext), "");
  EXPECT_EQ(cursor.position(), -1);
  EXPECT_EQ(fetch(FetchWay::kPrevious), "de");
  EXPECT_EQ(fetch(FetchWay::kRelative, -2), "bc");
  EXPECT_EQ(fetch(FetchWay::kPreviousOnly), "a");
  EXPECT_EQ(fetch(FetchWay::kPreviousOnly), "");
  EXPECT_EQ(cursor.position(), 0);
  EXPECT_EQ(fetch(FetchWay::kAbsolute, -3), "cd");
  EXPECT_EQ(fetch(FetchWay::kRefresh), "cd");
  EXPECT_EQ(fetch(FetchWay::kAbsolute, -9), "");
  EXPECT_EQ(fetch(FetchWay::kLast), "de");
  EXPECT_EQ(*Cursor().Fetch(FetchWay::kLast, 0, 2), "");
}

}  // namespace
}  // namespace helios::protocol::tds
