#include "cdc/subscriber/messages.h"

#include <gtest/gtest.h>

#include <string>
#include <variant>

namespace helios::subscriber {
namespace {

using namespace std::string_literals;

std::string Lsn(char low) { return std::string(7, '\0') + low; }

// Each has a length that its content fixes.
std::vector<std::string> SampleMessages() {
  return {"B" + Lsn(5) + Lsn(0) + "\0\0\0\7"s,
          "C\0"s + Lsn(5) + Lsn(6) + Lsn(9),
          "R\0\0\0\1s\0t\0f\0\1\1id\0\0\0\0\27\377\377\377\377"s,
          "I\0\0\0\1N\0\1t\0\0\0\1x"s,
          "U\0\0\0\1K\0\2t\0\0\0\1xnN\0\2b\0\0\0\2yzu"s,
          "D\0\0\0\1O\0\1n"s,
          "T\0\0\0\2\2\0\0\0\1\0\0\0\3"s,
          "S\0\0\0\7\1"s,
          "E",
          "c\0\0\0\7\0"s + Lsn(5) + Lsn(6) + Lsn(9),
          "A\0\0\0\7\0\0\0\10"s};
}

TEST(Messages, FieldsAreReadInTheirOrder) {
  const std::vector<std::string> samples = SampleMessages();
  const auto decode = [&](size_t index) { return DecodeMessage(samples[index], false)->body; };
  EXPECT_EQ(std::get<BeginMessage>(decode(0)).commit_lsn, 5u);
  EXPECT_EQ(std::get<BeginMessage>(decode(0)).xid, 7u);
  EXPECT_EQ(std::get<CommitMessage>(decode(1)).end_lsn, 6u);
  const auto relation = std::get<RelationMessage>(decode(2));
  EXPECT_EQ(relation.schema + "." + relation.name + "." + relation.columns.at(0).name, "s.t.id");
  EXPECT_TRUE(relation.is_identity_full);
  const auto update = std::get<RowMessage>(decode(4));
  EXPECT_EQ(update.old_row, (std::vector<Field>{{Field::Kind::kText, "x"}, {}}));
  EXPECT_EQ(update.new_row,
            (std::vector<Field>{{Field::Kind::kBinary, "yz"}, {Field::Kind::kUnchanged, ""}}));
  EXPECT_EQ(std::get<TruncateMessage>(decode(6)).relations, (std::vector<uint32_t>{1, 3}));
  EXPECT_TRUE(std::get<TruncateMessage>(decode(6)).restarts_identity);
  EXPECT_EQ(std::get<PiecesCommitMessage>(decode(9)).commit.commit_us, 9);
  EXPECT_EQ(std::get<PiecesAbortMessage>(decode(10)).aborted_xid, 8u);
}

TEST(Messages, EachWrongLengthIsRefused) {
  for (const std::string& bytes : SampleMessages()) {
    EXPECT_TRUE(DecodeMessage(bytes, false).ok()) << bytes[0];
    EXPECT_FALSE(DecodeMessage(bytes + "x", false).ok()) << bytes[0];
    for (size_t size = 0; size < bytes.size(); ++size) {
      const Status status = DecodeMessage(bytes.substr(0, size), false).status();
      EXPECT_TRUE(status.Is(ErrorCode::kProtocolViolation)) << bytes[0] << size;
    }
  }
}

TEST(Messages, GarbageIsRefused) {
  for (const std::string& bytes :
       {"?"s, "I\0\0\0\1N\0\1t\377\377\377\377x"s, "I\0\0\0\1N\0\1?"s, "I\0\0\0\1K\0\0N\0\0"s,
        "D\0\0\0\1N\0\0"s, "T\377\377\377\377\0"s, "R\0\0\0\1\377\0t\0d\0\0"s}) {
    EXPECT_FALSE(DecodeMessage(bytes, false).ok()) << testing::PrintToString(bytes);
  }
}

TEST(Messages, AChangeInAPieceNamesItsTransaction) {
  const std::string bytes = "I\0\0\0\11\0\0\0\1N\0\0"s;
  EXPECT_EQ(DecodeMessage(bytes, true)->xid, 9u);
}

TEST(Messages, FramesGoBothWays) {
  const std::string data = "w" + Lsn(1) + Lsn(2) + Lsn(3) + "E";
  EXPECT_EQ(DecodeFrame(data)->message, "E");
  const std::string keepalive = "k" + Lsn(4) + Lsn(3) + "\1";
  EXPECT_EQ(DecodeFrame(keepalive)->lsn, 4u);
  EXPECT_TRUE(DecodeFrame(keepalive)->wants_reply);
  EXPECT_FALSE(DecodeFrame(keepalive + "x").ok());
  EXPECT_FALSE(DecodeFrame(data.substr(0, 20)).ok());
  EXPECT_EQ(EncodeFeedback({3, 2, 1, true}), "r" + Lsn(3) + Lsn(2) + Lsn(2) + Lsn(1) + "\1");
}

}  // namespace
}  // namespace helios::subscriber
