#include "cluster/membership/admission.h"

#include <gtest/gtest.h>

#include "cluster/membership/cluster_file.h"

namespace helios::cluster {
namespace {

class AdmissionTest : public testing::Test {
 protected:
  // The error's text; empty: the group may take part.
  std::string Ask(const ClusterQuestion& question) {
    const auto answer = AdmitGroup(question, "c", groups_,
                                   [this](const ClusterQuestion& from) -> Result<std::string> {
                                     if (known_.empty() || known_ == from.lost) known_ = from.data;
                                     return known_;
                                   });
    if (answer.ok()) {
      EXPECT_EQ(answer->cluster, "c");
      return "";
    }
    EXPECT_TRUE(answer.status().Is(ErrorCode::kConfigFileError));
    hint_ = answer.status().info().hint;
    return answer.status().info().message;
  }

  const GroupAddresses groups_{{2, {"db4:1", "db5:1"}}};
  std::string known_;  // The data of g2.
  std::string hint_;
};

TEST_F(AdmissionTest, AGroupIsKnownByItsDataFromThenOn) {
  EXPECT_EQ(Ask({.group = 2, .data = "d", .members = {"db5:1"}}), "");
  EXPECT_EQ(Ask({.cluster = "c", .group = 2, .data = "d", .members = {"db5:1"}}), "");
  EXPECT_EQ(Ask({.group = 2, .data = "other", .members = {"db5:1"}}),
            "g2 comes with other data than it had");
  EXPECT_NE(hint_.find("--lost-data d."), std::string::npos) << hint_;
  EXPECT_EQ(Ask({.group = 2, .data = "other", .members = {"db5:1"}, .lost = "d"}), "");
  EXPECT_EQ(Ask({.group = 2, .data = "third", .members = {"db5:1"}, .lost = "d"}),
            "g2 comes with other data than it had");
}

TEST_F(AdmissionTest, OthersAreRefused) {
  EXPECT_EQ(Ask({.cluster = "x", .group = 2, .data = "d", .members = {"db5:1"}}),
            "the data of g2 belong to another cluster");
  EXPECT_EQ(Ask({.group = 3, .data = "d", .members = {"db5:1"}}),
            "the cluster has no data group g3");
  EXPECT_EQ(Ask({.group = 2, .data = "d", .members = {"db9:1"}}),
            "the cluster has another data group g2");
  EXPECT_EQ(known_, "");
}

TEST(ClusterFileTest, IsReadAsItWasWritten) {
  const ClusterFile file{.cluster = "c", .group = 2, .data = "d"};
  const auto read = ClusterFile::Decode(file.Encode());
  ASSERT_TRUE(read.ok()) << read.status().ToString();
  EXPECT_EQ(read->Encode(), file.Encode());
  for (const char* text : {"", "heliosdb cluster\nformat 2\n", "heliosdb cluster\nformat 1\n"}) {
    EXPECT_TRUE(ClusterFile::Decode(text).status().Is(ErrorCode::kDataCorrupted)) << text;
  }
  EXPECT_FALSE(ClusterFile::Decode(file.Encode() + "g4\n").ok());
}

}  // namespace
}  // namespace helios::cluster
