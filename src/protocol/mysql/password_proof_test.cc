#include "protocol/mysql/password_proof.h"

#include <gtest/gtest.h>

#include "common/sys/crypto.h"

namespace helios::protocol::mysql {
namespace {

constexpr char kSalt[] = "0123456789abcdefghij";

std::string FromHex(std::string_view hex) {
  std::string bytes;
  for (size_t i = 0; i < hex.size(); i += 2) {
    bytes.push_back(static_cast<char>(std::stoi(std::string(hex.substr(i, 2)), nullptr, 16)));
  }
  return bytes;
}

// As PyMySQL answers for the password "secret" and this salt.
TEST(PasswordProof, KnowsWhatClientsSend) {
  const std::string sha2 =
      FromHex("7e4adda2f2d5ef09b4147518becb0cee2939376203650a8c2bb2815959364bd0");
  EXPECT_TRUE(ProvesSha2Key(sha2, kSalt, Sha2Key("secret")));
  EXPECT_FALSE(ProvesSha2Key(sha2, kSalt, Sha2Key("other")));
  EXPECT_FALSE(ProvesSha2Key(sha2, "other salt", Sha2Key("secret")));
  EXPECT_FALSE(ProvesSha2Key(sha2.substr(1), kSalt, Sha2Key("secret")));
  EXPECT_FALSE(ProvesSha2Key("", kSalt, Sha2Key("secret")));
  const std::string native = FromHex("f5cac3f3b3df2133feb57db682c71e6ed433a988");
  EXPECT_EQ(sys::HexEncode(NativeKey("secret")), "14e65567abdb5135d0cfd9a70b3032c179a49ee7");
  EXPECT_TRUE(ProvesNativeKey(native, kSalt, NativeKey("secret")));
  EXPECT_FALSE(ProvesNativeKey(native, kSalt, NativeKey("other")));
}

TEST(KnownKeys, ANewPasswordMakesTheOldKeyWorthless) {
  KnownKeys keys;
  EXPECT_EQ(keys.Find("u", "v"), std::nullopt);
  keys.Put("u", "v", "k");
  EXPECT_EQ(keys.Find("u", "v"), "k");
  EXPECT_EQ(keys.Find("u", "w"), std::nullopt);
  keys.Put("u", "w", "l");
  EXPECT_EQ(keys.Find("u", "w"), "l");
}

}  // namespace
}  // namespace helios::protocol::mysql
