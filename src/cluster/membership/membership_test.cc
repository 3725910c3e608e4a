#include "cluster/membership/membership.h"

#include <gtest/gtest.h>

#include "common/sys/testing/temporary_directory.h"

namespace helios::cluster {
namespace {

Membership Sample() {
  return {.group = "abc",
          .self = 2,
          .members = {{1, "a:1", false}, {2, "b:2", false}, {3, "c:3", true}},
          .last_id = 3,
          .began_with_data = true};
}

TEST(Membership, SurvivesARestart) {
  const sys::TemporaryDirectory directory;
  Membership membership;
  EXPECT_FALSE(*Membership::Load(directory.path(), &membership));
  ASSERT_TRUE(Sample().Store(directory.path()).ok());
  ASSERT_TRUE(*Membership::Load(directory.path(), &membership));
  EXPECT_EQ(membership.group, "abc");
  EXPECT_EQ(membership.own().address, "b:2");
  EXPECT_EQ(membership.members, Sample().members);
  EXPECT_TRUE(membership.began_with_data);
  EXPECT_EQ(membership.Ids(/*only_witnesses=*/true), (std::vector<raft::MemberId>{3}));
}

TEST(Membership, IdsAreNeverReused) {
  const Membership grown =
      Sample().With("d:4", /*is_witness=*/false).Without("d:4").With("e:5", /*is_witness=*/true);
  EXPECT_EQ(grown.FindByAddress("e:5")->id, 5u);
  EXPECT_EQ(grown.version, 4u);
}

TEST(Membership, DamageIsAnError) {
  const std::string text = Sample().Encode();
  EXPECT_FALSE(Membership::Decode("").ok());
  EXPECT_FALSE(Membership::Decode(text.substr(0, text.size() / 2)).ok());
  EXPECT_FALSE(Membership::Decode(text + "4 nonsense\n").ok());
}

}  // namespace
}  // namespace helios::cluster
