#include "cluster/membership/wire.h"

#include <gtest/gtest.h>

#include "cluster/membership/storage_frames.h"

namespace helios::cluster {
namespace {

TEST(Wire, MessagesComeBack) {
  const auto handshake = DecodeHandshake(
      Encode(Handshake{.group = "g", .from = 1, .to = 2, .instance = "i", .membership = "b"}));
  EXPECT_EQ(handshake->to, 2u);
  EXPECT_EQ(handshake->membership, "b");
  const auto view = DecodeView(Encode(BootstrapView{
      .members = {"a", "b"}, .witness = "b", .self = "a", .log_end = 9, .has_data = true}));
  EXPECT_EQ(view->members.size(), 2u);
  EXPECT_EQ(view->log_end, 9u);
  const auto message = DecodeMessage(
      Encode(raft::Message{.kind = raft::MessageKind::kAppend, .last_entry = 4, .bytes = "x"}));
  EXPECT_EQ(message->last_entry, 4u);
  EXPECT_EQ(message->bytes, "x");
  EXPECT_FALSE(DecodeMessage("\x09zzzzzzzzz").ok());
  EXPECT_FALSE(DecodeView("\xff").ok());
}

TEST(Wire, FramesBetweenGroupsComeBack) {
  const auto greeting =
      DecodeStorageGreeting(Encode(StorageGreeting{.cluster = "c", .group = 2, .sender = "s"}));
  EXPECT_EQ(greeting->cluster, "c");
  EXPECT_EQ(greeting->group, 2u);
  EXPECT_EQ(greeting->sender, "s");
  const auto question = DecodeClusterQuestion(
      Encode(ClusterQuestion{.cluster = "c", .group = 2, .data = "d", .members = {"a:1", "b:1"}}));
  EXPECT_EQ(question->data, "d");
  EXPECT_EQ(question->members.size(), 2u);
  const ClusterAnswer answer{.cluster = "c", .groups = {{2, {"a:1"}}, {3, {}}}};
  EXPECT_EQ(DecodeClusterAnswer(Encode(answer))->groups, answer.groups);
  EXPECT_FALSE(DecodeClusterAnswer("\x01"
                                   "c\x05")
                   .ok());
}

}  // namespace
}  // namespace helios::cluster
