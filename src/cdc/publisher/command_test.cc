#include "cdc/publisher/command.h"

#include <gtest/gtest.h>

#include <string>

#include "cdc/publisher/stream_messages.h"
#include "common/catalog/table_routes.h"

namespace helios::publisher {
namespace {

Command ParsedCommand(std::string_view text) {
  Result<std::optional<Command>> command = ParseCommand(text);
  EXPECT_TRUE(command.ok() && command->has_value()) << text;
  return command.ok() ? command->value_or(Command()) : Command();
}

TEST(CommandTest, WhatIsNoCommandIsLeftToSql) {
  for (const char* text : {"", "SELECT 'unended", "SHOW wal_level", "identify_system"}) {
    const Result<std::optional<Command>> command = ParseCommand(text);
    ASSERT_TRUE(command.ok()) << text;
    EXPECT_FALSE(command->has_value()) << text;
  }
}

TEST(CommandTest, BothFormsOfCreateSlotMeanTheSame) {
  for (const std::string words : {"USE_SNAPSHOT", "( SNAPSHOT 'use', TWO_PHASE false );"}) {
    const Command command =
        ParsedCommand("CREATE_REPLICATION_SLOT Feed TEMPORARY LOGICAL \"pgoutput\" " + words);
    EXPECT_EQ(command.slot, "feed");
    EXPECT_EQ(command.plugin, "pgoutput");
    EXPECT_TRUE(command.is_temporary);
    EXPECT_EQ(command.snapshot, Command::Snapshot::kUse);
  }
}

TEST(CommandTest, OptionsKeepWhatIsQuoted) {
  const Command command =
      ParsedCommand(R"(START_REPLICATION SLOT s LOGICAL 1/A ("A-""b" 'it''s, (so)', flag, e ''))");
  EXPECT_EQ(command.start, 0x1'0000'000Au);
  ASSERT_EQ(command.options.size(), 3u);
  EXPECT_EQ(command.options[0].name, "A-\"b");
  EXPECT_EQ(command.options[0].value, "it's, (so)");
  EXPECT_EQ(command.options[1].value, std::nullopt);
  EXPECT_EQ(command.options[2].value, "");
}

TEST(CommandTest, MalformedCommandsAreSyntaxErrors) {
  for (const char* text :
       {"IDENTIFY_SYSTEM now", "DROP_REPLICATION_SLOT", "DROP_REPLICATION_SLOT \"s",
        "CREATE_REPLICATION_SLOT s",
        "CREATE_REPLICATION_SLOT s LOGICAL p USE_SNAPSHOT USE_SNAPSHOT",
        "START_REPLICATION SLOT s LOGICAL", "START_REPLICATION SLOT s LOGICAL 0/G",
        "START_REPLICATION SLOT s LOGICAL 0/0 ()", "START_REPLICATION SLOT s LOGICAL 0/0 (a 'b'"}) {
    EXPECT_TRUE(ParseCommand(text).status().Is(ErrorCode::kSyntaxError)) << text;
  }
}

TEST(StreamMessagesTest, AStatusUpdateNeedsAllOfItsBytes) {
  std::string message(34, '\0');
  message[0] = 'r';
  message[8] = 3;
  message[16] = 2;
  message[24] = 1;
  message[33] = 1;
  const Result<std::optional<StatusUpdate>> status = DecodeReply(message);
  ASSERT_TRUE(status.ok() && status->has_value());
  EXPECT_EQ((*status)->written, 3u);
  EXPECT_EQ((*status)->flushed, 2u);
  EXPECT_EQ((*status)->applied, 1u);
  EXPECT_TRUE((*status)->wants_reply);
  for (size_t size = 0; size < message.size(); ++size) {
    EXPECT_TRUE(DecodeReply(message.substr(0, size)).status().Is(ErrorCode::kProtocolViolation));
  }
}

TEST(StreamMessagesTest, AKeepaliveHasPositionTimeAndWish) {
  EXPECT_EQ(EncodeKeepalive(0x0102, 3, true),
            std::string("k\0\0\0\0\0\0\1\2\0\0\0\0\0\0\0\3\1", 18));
}

TEST(TableRoutesTest, ARouteNeedsAllOfItsBytes) {
  const std::string bytes("\1p\17\0\1\2id\5a > 1", 14);
  const Result<std::vector<catalog::TableRoute>> routes = catalog::DecodeTableRoutes(bytes);
  ASSERT_TRUE(routes.ok() && routes->size() == 1);
  EXPECT_EQ(routes->front().columns, std::vector<std::string>{"id"});
  EXPECT_EQ(routes->front().filter_sql, "a > 1");
  for (size_t size = 1; size < bytes.size(); ++size) {
    EXPECT_FALSE(catalog::DecodeTableRoutes(bytes.substr(0, size)).ok()) << size;
  }
}

}  // namespace
}  // namespace helios::publisher
