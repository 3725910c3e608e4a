#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "tools/importer/internal/addresses.h"
#include "tools/importer/internal/console.h"
#include "tools/importer/internal/listings.h"

namespace helios::importer {
namespace {

using testing::ElementsAre;
using testing::FieldsAre;

TEST(Listings, EntriesAreReadAndCommentsAreNot) {
  EXPECT_THAT(ReadDumpEntries(";\n; TOC Entries: 2\n3; 3079 16493 EXTENSION - hstore \n"
                              "7; 1\n99999999999999999999; 0 0 X\n12; 0 0 TABLE a b; 1 c"),
              ElementsAre(FieldsAre(3, 3079, 16493, "EXTENSION - hstore"),
                          FieldsAre(12, 0, 0, "TABLE a b; 1 c")));
}

TEST(Listings, ARefusalHasItsFirstReasonAndNotItsStatement) {
  EXPECT_THAT(ReadRefusals("pg_restore: error: connection failed\n"
                           "pg_restore: from TOC entry 34; 0 0 USER MAPPING m\n"
                           "pg_restore: error: could not execute query: ERROR:  no such server\n"
                           "Command was: CREATE USER MAPPING OPTIONS (password 'x');\n"
                           "pg_restore: error: could not execute query: ERROR:  no such mapping\n"),
              ElementsAre(FieldsAre(0, "connection failed"), FieldsAre(34, "no such server")));
}

TEST(Listings, VersionsAreRead) {
  EXPECT_EQ(ReadMajorVersion("pg_dump (PostgreSQL) 15.4 (Debian 15.4-1)\n"), 15);
  EXPECT_EQ(ReadMajorVersion("pg_dump (PostgreSQL) 18beta1"), 18);
  EXPECT_EQ(ReadMajorVersion("pg_dump (PostgreSQL) "), 0);
  EXPECT_EQ(ReadMajorVersion(""), 0);
}

TEST(Listings, OnlyTheSchemaCountsForItsHash) {
  const uint64_t hash = HashSchemaScript("\\restrict a\nCREATE TABLE t ();\n");
  EXPECT_EQ(hash, HashSchemaScript("-- 15.4\n\\restrict b\nCREATE TABLE t ();\n\n"
                                   "ALTER TABLE ONLY t REPLICA IDENTITY FULL;\n"));
  EXPECT_NE(hash, HashSchemaScript("CREATE TABLE u ();\n"));
}

TEST(Listings, NamesKeepWhatIsInQuotes) {
  EXPECT_THAT(ReadNameList(R"("$user", Public,"A, ""b""")"),
              ElementsAre("$user", "public", "A, \"b\""));
  EXPECT_THAT(ReadNameList("\"\""), ElementsAre(""));
}

TEST(Console, ABarFitsItsLine) {
  EXPECT_EQ(ProgressLine("Copying", 0.5, "a", 80), "Copying [##########..........]  50%  a");
  EXPECT_EQ(ProgressLine("Copying", 7, "a", 12), "Copying [##");
  EXPECT_EQ(ProgressLine("Copying", 0.5, "a", 0), "Copying: 50%, a");
  EXPECT_EQ(ProgressLine("Following", std::nullopt, "a", 80), "Following: a");
}

TEST(Addresses, OnlyAServerGetsThePassword) {
  const pgclient::Options options = {
      {"host", "a"}, {"hostaddr", "127.0.0.1"}, {"password", "x"}, {"sslkey", "key"}};
  EXPECT_EQ(ConninfoForProgram(options), "host='a' hostaddr='127.0.0.1' sslkey='key'");
  EXPECT_EQ(ConninfoForServer(options, "host=b").value(), "password='x' host='b'");
}

}  // namespace
}  // namespace helios::importer
