#include "common/expr/saslprep.h"

#include <gtest/gtest.h>

namespace helios::expr {
namespace {

TEST(Saslprep, OnePasswordForAllWaysToTypeIt) {
  EXPECT_EQ(PreparePassword("plain \t text"), "plain \t text");
  EXPECT_EQ(PreparePassword("m²-kg"), "m2-kg");
  EXPECT_EQ(PreparePassword("cafe\u0301"), "caf\u00e9");
  EXPECT_EQ(PreparePassword("no\u00a0break"), "no break");
  EXPECT_EQ(PreparePassword("soft\u00adhyphen"), "softhyphen");
  EXPECT_EQ(PreparePassword("\ufdfa").size(), 33u);        // One character becomes 18.
  EXPECT_EQ(PreparePassword("\U0001f600"), "\U0001f600");  // Younger than Unicode 3.2.
}

TEST(Saslprep, ProhibitedOnesStayAsTheyAre) {
  for (const char* const password : {"m²\u0007", "\u00ad", "m²\xff", "\u0627a", "m²\u0378"}) {
    EXPECT_EQ(PreparePassword(password), password);
  }
}

}  // namespace
}  // namespace helios::expr
