#include <gtest/gtest.h>

#include "common/base/codec.h"
#include "protocol/mysql/internal/test_client.h"

namespace helios::protocol::mysql {
namespace {

template <size_t kSize>
std::string Bytes(const char (&literal)[kSize]) {
  return std::string(literal, kSize - 1);
}

TEST(Query, RowsCountsAndErrors) {
  TestServer server;
  auto client = server.Login();
  EXPECT_EQ(client->Ask("series 3"), "n: 1 2 3, status 2");
  EXPECT_EQ(client->Ask("series 0"), "n:, status 2");
  EXPECT_EQ(client->Ask("insert 2"),
            "ok 2 rows, id 7, status 2, Records: 2  Duplicates: 0  Warnings: 0");
  EXPECT_EQ(client->Ask("fail"), "n: 1 1365 22012 Division by 0");
  EXPECT_EQ(client->Ask(""), "1065 42000 Query was empty");
  EXPECT_EQ(client->Ask("begin"), "ok status 3");
  EXPECT_EQ(client->Ask("commit"), "ok status 2");
}

TEST(Query, BothWaysToEndRowsSayTheSame) {
  TestServer server;
  auto client = server.Login(kUsualCapabilities | kDeprecateEof);
  EXPECT_EQ(client->Ask("series 2"), "n: 1 2, status 2");
  EXPECT_EQ(client->Ask("series 0"), "n:, status 2");
  EXPECT_EQ(client->Ask("fail"), "n: 1 1365 22012 Division by 0");
}

TEST(Query, UpdatesCountWhatTheyChangeUnlessTheClientWantsWhatTheyFind) {
  TestServer server;
  constexpr const char* kInfo = "Rows matched: 3  Changed: 2  Warnings: 0";
  EXPECT_EQ(server.Login()->Ask("update 3"), fmt::format("ok 2 rows, status 2, {}", kInfo));
  EXPECT_EQ(server.Login(kUsualCapabilities | kFoundRows)->Ask("update 3"),
            fmt::format("ok 3 rows, status 2, {}", kInfo));
}

TEST(Query, SeveralResultsFollowEachOther) {
  TestServer server;
  auto client = server.Login(kUsualCapabilities | kMultiStatements);
  EXPECT_TRUE(server.engine.options().policy.takes_several_statements);
  EXPECT_EQ(client->Ask("series 1;insert 1;series 2"),
            "n: 1, status 10 | ok 1 rows, id 7, status 10 | n: 1 2, status 2");
  EXPECT_EQ(client->Ask("insert 1;fail;insert 1"),
            "ok 1 rows, id 7, status 10 | n: 1 1365 22012 Division by 0");
  // COM_SET_OPTION takes that back.
  EXPECT_EQ(client->Say(Command::kSetOption, Bytes("\1\0")), "ok status 2");
  EXPECT_FALSE(server.engine.newest()->policy().takes_several_statements);
  EXPECT_EQ(server.Login()->Ask("begin"), "ok status 3");
  EXPECT_FALSE(server.engine.options().policy.takes_several_statements);
}

TEST(Query, WarningsAreCountedAndShown) {
  TestServer server;
  auto client = server.Login();
  EXPECT_EQ(client->Ask("notice"), "ok 1 warnings, status 2");
  EXPECT_EQ(client->Ask("SHOW COUNT(*) WARNINGS"), "@@session.warning_count: 1, status 2");
  EXPECT_EQ(client->Ask("/* x */ show warnings"),
            "Level Code Message: Note 1105 look out, status 2");
  EXPECT_EQ(client->Ask("show errors"), "Level Code Message:, status 2");
  EXPECT_EQ(client->Ask("fail"), "n: 1 1365 22012 Division by 0");
  EXPECT_EQ(client->Ask("show warnings limit 0, 5;"),
            "Level Code Message: Error 1365 Division by 0, status 2");
  EXPECT_EQ(client->Ask("series 1"), "n: 1, status 2");
  EXPECT_EQ(client->Ask("show warnings"), "Level Code Message:, status 2");
}

TEST(Query, TheSessionFollowsItsSettings) {
  TestServer server;
  auto client = server.Login();
  EXPECT_EQ(client->Ask("let mysql.autocommit OFF"), "ok status 0");
  EXPECT_EQ(client->Ask("begin"), "ok status 1");
  // To turn it on commits what is open.
  EXPECT_EQ(client->Ask("let mysql.autocommit ON"), "ok status 2");
}

TEST(Query, ClientsMayBeToldWhatChanges) {
  TestServer server;
  auto client = server.Login(kUsualCapabilities | kSessionTrack);
  client->Send(Bytes("\2shop"));
  // The status says that there is something: the schema is "shop".
  EXPECT_EQ(client->Receive(), Bytes("\0\0\0\2\x40\0\0\0\7\1\5\4shop"));
  EXPECT_EQ(client->Ask("series 1"), "n: 1, status 2");
}

TEST(Commands, PingDatabaseStatisticsAndWhatIsUnknown) {
  TestServer server;
  auto client = server.Login();
  EXPECT_EQ(client->Say(Command::kPing), "ok status 2");
  EXPECT_EQ(client->Say(Command::kInitDb, "shop"), "ok status 2");
  EXPECT_EQ(client->Say(Command::kInitDb, "missing"), "1049 42000 Unknown database 'missing'");
  EXPECT_EQ(client->Say(static_cast<Command>(0x55)), "1047 08S01 Unknown command");
  client->Send("\x09");
  EXPECT_TRUE(client->Receive().starts_with("Uptime: "));
  EXPECT_EQ(client->Say(Command::kResetConnection), "ok status 2");
  EXPECT_EQ(server.engine.newest()->GetSetting("search_path"), "shop");
  client->Send("\1");
  EXPECT_TRUE(client->AtEnd());
}

// --- prepared statements

TEST(Prepared, TypesComeWithTheValues) {
  TestServer server;
  auto client = server.Login();
  std::string answer;
  const uint32_t id = client->Prepare("echo ? ?", &answer);
  EXPECT_EQ(answer, "2 parameters, 2 columns");
  // 5 and NULL: four bytes for an int4. The second bit of NULLs is the fourth in a row.
  const std::string types = Bytes("\1\x03\0\x03\0");
  EXPECT_EQ(client->Execute(id, "\2" + types + Bytes("\5\0\0\0")), "p p: 000805000000, status 2");
  // The types of the last execution hold.
  EXPECT_EQ(client->Execute(id, Bytes("\0\0\6\0\0\0\7\0\0\0")),
            "p p: 00000600000007000000, status 2");
  // 2.0 is as good as 2; 2.5 is not, and stays what it is.
  EXPECT_EQ(client->Execute(id, Bytes("\2\1\5\0\3\0\0\0\0\0\0\0\0\x40")),
            "p p: 000802000000, status 2");
  EXPECT_EQ(client->Execute(id, Bytes("\2\1\5\0\3\0\0\0\0\0\0\0\4\x40")),
            "p p: 00080000000000000440, status 2");
  EXPECT_EQ(client->Execute(id, Bytes("\2\1\xfd\0\3\0\3abc")), "p p: 000803616263, status 2");
}

TEST(Prepared, LongValuesComeInPieces) {
  TestServer server;
  auto client = server.Login();
  const uint32_t id = client->Prepare("echo ?");
  const std::string head = Bytes("\x18\1\0\0\0\0\0");
  ASSERT_EQ(id, 1u);
  client->Send(head + "ab");
  client->Send(head + "c");
  const std::string types = Bytes("\0\1\xfd\0");
  EXPECT_EQ(client->Execute(id, types), "p: 000003616263, status 2");
  // They are used up.
  EXPECT_EQ(client->Execute(id, types + Bytes("\1x")), "p: 00000178, status 2");
  client->Send(head + "ab");
  EXPECT_EQ(client->Say(Command::kStmtReset, Bytes("\1\0\0\0")), "ok status 2");
  EXPECT_EQ(client->Execute(id, types + Bytes("\1x")), "p: 00000178, status 2");
}

TEST(Prepared, StatementsWithoutRowsAndErrors) {
  TestServer server;
  auto client = server.Login();
  EXPECT_EQ(client->Execute(client->Prepare("insert 1"), ""), "ok 1 rows, id 7, status 2");
  EXPECT_EQ(client->Execute(client->Prepare("fail"), ""),
            "n: 000001000000 1365 22012 Division by 0");
  std::string answer;
  EXPECT_EQ(client->Prepare("syntax", &answer), 0u);
  EXPECT_TRUE(answer.ends_with("near 'syntax' at line 1")) << answer;
  EXPECT_EQ(client->Execute(99, ""),
            "1243 HY000 Unknown prepared statement handler (99) given to mysqld_stmt_execute");
  client->Send(Bytes("\x19\1\0\0\0"));  // Closed, without an answer.
  EXPECT_EQ(client->Execute(1, ""),
            "1243 HY000 Unknown prepared statement handler (1) given to mysqld_stmt_execute");
}

TEST(Prepared, MalformedValuesAreRefusedAndTheConnectionGoesOn) {
  TestServer server;
  auto client = server.Login();
  const uint32_t id = client->Prepare("echo ?");
  constexpr const char* kMalformed = "1835 HY000 Malformed communication packet.";
  EXPECT_EQ(client->Execute(id, ""), kMalformed);
  EXPECT_EQ(client->Execute(id, Bytes("\0\1\3\0\1\2")), kMalformed);
  EXPECT_EQ(client->Execute(id, Bytes("\0\1\x7f\0\1\2\3\4")), kMalformed);
  EXPECT_EQ(client->Execute(id, Bytes("\0\1\xfd\0\x09short")), kMalformed);
  EXPECT_EQ(client->Execute(client->Prepare("echo ? ?"), Bytes("\0\0")),
            "1210 HY000 Incorrect arguments to mysqld_stmt_execute");
  EXPECT_EQ(client->Ask("series 1"), "n: 1, status 2");
}

TEST(Prepared, TooManyPlaceholdersAreRefused) {
  TestServer server;
  auto client = server.Login();
  std::string answer;
  EXPECT_EQ(client->Prepare("echo " + std::string(100'000, '?'), &answer), 0u);
  EXPECT_EQ(answer, "1390 HY000 Prepared statement contains too many placeholders");
}

// --- files of clients

TEST(LoadData, TheClientSendsTheFileThatItIsAskedFor) {
  TestServer server({.trusts = true, .takes_local_files = true, .linger_us = 1000});
  auto client = server.Login(kUsualCapabilities | kLocalFiles);
  client->Send("\3copy local infile 'a.csv'");
  EXPECT_EQ(client->Receive(),
            "\xfb"
            "a.csv");
  client->Continue("1\n");
  client->Continue("2\n");
  client->Continue("");
  uint16_t status = 0;
  EXPECT_EQ(DescribeOk(client->Receive(), &status),
            "ok 4 rows, status 2, Records: 4  Deleted: 0  Skipped: 0  Warnings: 0");
  // After an error, the rest is read and forgotten.
  client->Send("\3copy local infile 'a.csv'");
  EXPECT_EQ(client->Receive(),
            "\xfb"
            "a.csv");
  client->Continue("bad\n");
  client->Continue("more\n");
  client->Continue("");
  EXPECT_EQ(DescribeError(client->Receive()), "1261 01000 bad line");
  EXPECT_EQ(client->Ask("series 1"), "n: 1, status 2");
}

TEST(LoadData, IsRefusedUnlessBothSidesAllowIt) {
  TestServer server;
  EXPECT_EQ(server.Login(kUsualCapabilities | kLocalFiles)->Ask("copyin"),
            "3948 42000 Loading local data is disabled; this must be enabled on both the client "
            "and server sides");
}

// --- ends

TEST(End, WrongNumbersAndLengthsEndTheConnection) {
  TestServer server;
  auto client = server.Login();
  client->SendBytes(Bytes("\1\0\0\5\x0e"));
  client->ExpectAnswer();
  EXPECT_EQ(DescribeError(client->Receive()), "1156 08S01 Got packets out of order");
  EXPECT_TRUE(client->AtEnd());
}

TEST(End, BrokenLettersAreRefused) {
  TestServer server;
  auto client = server.Login();
  EXPECT_TRUE(client->Ask("series \xff").starts_with("1300 HY000 "));
  EXPECT_EQ(client->Ask("series 1"), "n: 1, status 2");
  EXPECT_EQ(client->Say(static_cast<Command>(0), ""), "1047 08S01 Unknown command");
}

TEST(End, AClientThatVanishesTakesItsSessionAlong) {
  TestServer server;
  auto client = server.Login();
  client->SendBytes(Bytes("\x50\0\0\0\3half"));
  client->Close();
  EXPECT_TRUE(server.runner.WaitUntilEmpty(sys::SystemClock().MonotonicMicros() +
                                           20 * sys::kMicrosPerSecond));
}

TEST(End, ARunningStatementIsCanceled) {
  TestServer server;
  auto client = server.Login();
  client->Send("\3wait");
  server.engine.newest()->AwaitWaiting();
  server.engine.newest()->Cancel();
  EXPECT_EQ(DescribeError(client->Receive()), "1317 70100 Query execution was interrupted");
  EXPECT_EQ(client->Ask("series 1"), "n: 1, status 2");
}

TEST(End, IdleClientsHearWhyWithTheirNextCommand) {
  TestServer server;
  auto client = server.Login();
  FakeSession* const session = server.engine.newest();
  client->Send("\3wait");
  session->AwaitWaiting();
  session->SetIdleLimit(1000);  // Not before: time runs while the statement is on its way.
  session->Cancel();
  EXPECT_EQ(DescribeError(client->Receive()), "1317 70100 Query execution was interrupted");
  client->ExpectAnswer();
  EXPECT_TRUE(DescribeError(client->Receive()).starts_with("4031 HY000 The client was"));
  EXPECT_TRUE(client->AtEnd());
}

TEST(End, ClientsMaySetHowLongTheyStayIdle) {
  TestServer server;
  auto client = server.Login();
  EXPECT_EQ(client->Ask("let mysql.wait_timeout 1"), "ok status 2");
  client->ExpectAnswer();
  EXPECT_TRUE(DescribeError(client->Receive()).starts_with("4031 HY000 The client was"));
  EXPECT_TRUE(client->AtEnd());
}

TEST(End, AServerThatStopsSaysSo) {
  TestServer server;
  auto client = server.Login();
  server.runner.AskAllToEnd(Error(ErrorCode::kAdminShutdown).Message("stop"));
  EXPECT_TRUE(server.runner.WaitUntilEmpty(sys::SystemClock().MonotonicMicros() +
                                           20 * sys::kMicrosPerSecond));
  client->ExpectAnswer();
  EXPECT_EQ(DescribeError(client->Receive()), "1053 08S01 Server shutdown in progress");
}

}  // namespace
}  // namespace helios::protocol::mysql
