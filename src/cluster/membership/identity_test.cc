#include "cluster/membership/identity.h"

#include <gtest/gtest.h>

namespace helios::cluster {
namespace {

const Membership kStored = {
    .group = "abc", .self = 2, .members = {{1, "a:1", false}, {2, "b:2", false}, {3, "c:3", true}}};

TEST(CheckOptions, TakesTheSameMembersInAnyOrder) {
  EXPECT_TRUE(CheckOptions({}, kStored).ok());
  EXPECT_TRUE(CheckOptions({.members = {"c:3", "a:1", "b:2"}, .witness = "c:3"}, kStored).ok());
}

TEST(CheckOptions, RefusesAnotherGroup) {
  EXPECT_TRUE(CheckOptions({.members = {"a:1", "b:2", "c:3"}, .witness = "a:1"}, kStored)
                  .Is(ErrorCode::kConfigFileError));
  EXPECT_TRUE(CheckOptions({.members = {"a:1", "b:2", "d:4"}, .witness = "d:4"}, kStored)
                  .Is(ErrorCode::kConfigFileError));
}

// Goal: nobody has to edit the options of a server because another member was replaced.
TEST(CheckOptions, TakesTheFoundingMembersOfAGroupThatHasChanged) {
  const Membership changed = kStored.Without("a:1").With("d:4", /*is_witness=*/false);
  EXPECT_TRUE(CheckOptions({.members = {"a:1", "b:2", "c:3"}, .witness = "c:3"}, changed).ok());
  EXPECT_FALSE(CheckOptions({.members = {"x:1", "y:2", "z:3"}, .witness = "z:3"}, changed).ok());
}

TEST(FindOwnAddress, BelievesTheOptions) {
  const GroupOptions options{.members = {"a:1", "b:2", "c:3"}, .self = "b:2"};
  EXPECT_EQ(*FindOwnAddress(options), "b:2");

  GroupOptions other_port = options;
  other_port.port = 9;
  EXPECT_FALSE(FindOwnAddress(other_port).ok());

  GroupOptions stranger = options;
  stranger.self = "d:4";
  EXPECT_FALSE(FindOwnAddress(stranger).ok());
}

}  // namespace
}  // namespace helios::cluster
