#include "query/session/access/password.h"

#include <gtest/gtest.h>

#include "common/sys/crypto.h"

namespace helios::compute {
namespace {

TEST(Password, TheKeyForMySqlsOlderClientsIsKeptOnRequest) {
  const auto plain = ParseScramVerifier(MakeScramVerifier("secret"));
  ASSERT_TRUE(plain.has_value());
  EXPECT_EQ(plain->native_key, "");
  const std::string stored = MakeScramVerifier("secret", /*with_native_key=*/true);
  const std::string text(WithoutOracleVerifier(stored));
  EXPECT_TRUE(text.ends_with(" *14E65567ABDB5135D0CFD9A70B3032C179A49EE7")) << text;
  const auto both = ParseScramVerifier(stored);
  ASSERT_TRUE(both.has_value());
  EXPECT_EQ(sys::HexEncode(both->native_key), "14e65567abdb5135d0cfd9a70b3032c179a49ee7");
  EXPECT_EQ(both->stored_key.size(), 32u);
  EXPECT_FALSE(ParseScramVerifier(text + "0").has_value());
  EXPECT_FALSE(ParseScramVerifier(text.substr(0, text.size() - 2) + "xx").has_value());
}

TEST(Password, TheVerifierForOraclesClientsIsKeptAndNotShown) {
  const std::string stored = MakeScramVerifier("secret");
  const auto oracle = ParseOracleVerifier(stored);
  ASSERT_TRUE(oracle.has_value());
  EXPECT_EQ(oracle->key, sys::O5logonVerifier::Make("secret", oracle->salt).key);
  EXPECT_FALSE(ParseOracleVerifier(WithoutOracleVerifier(stored)).has_value());
  EXPECT_TRUE(ParseScramVerifier(WithoutOracleVerifier(stored)).has_value());
  EXPECT_FALSE(ParseScramVerifier(stored + "00").has_value());
}

}  // namespace
}  // namespace helios::compute
