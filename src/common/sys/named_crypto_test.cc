#include "common/sys/named_crypto.h"

#include <gtest/gtest.h>

#include "common/base/bounded_work.h"
#include "common/sys/crypto.h"

namespace helios::sys {
namespace {

constexpr char kBcryptSalt[] = "CCCCCCCCCCCCCCCCCCCCC.";

std::string Bcrypt(std::string_view cost) { return "$2a$" + std::string(cost) + "$" + kBcryptSalt; }

TEST(NamedCrypto, HmacOfShortAndLongKeys) {
  // RFC 2202, test cases 2 and 6.
  EXPECT_EQ(HexEncode(Hmac("md5", "Jefe", "what do ya want for nothing?").value()),
            "750c783e6ab0b503eaa86e310a5db738");
  EXPECT_EQ(HexEncode(Hmac("sha1", std::string(80, '\xaa'),
                           "Test Using Larger Than Block-Size Key - Hash Key First")
                          .value()),
            "aa4ae5e15272d00e95705637ce8a3b55ed402112");
  EXPECT_FALSE(Hmac("none", "key", "text").has_value());
}

TEST(NamedCrypto, LongBytesGiveWhatTheyGiveAtOnce) {
  const std::string bytes(5'000'000, 'x');
  EXPECT_EQ(Digest("sha256", bytes), Sha256(bytes));
  const CipherCall call{.cipher = "aes", .key = "key", .iv = ""};
  const std::optional<std::string> encrypted = Encrypt(call, bytes);
  ASSERT_TRUE(encrypted.has_value());
  EXPECT_EQ(encrypted->size(), bytes.size() / 16 * 16 + 16);
  EXPECT_EQ(Decrypt(call, *encrypted), bytes);
}

TEST(NamedCrypto, AThreadOfItsOwnGivesTheSameHash) {
  // The hash of a cost that is computed by the caller, and of one that is not.
  for (const std::string_view cost : {"04", "08"}) {
    const std::optional<std::string> hash = HashPassword("U*U", Bcrypt(cost));
    ASSERT_TRUE(hash.has_value());
    EXPECT_EQ(hash->size(), 60u);
    EXPECT_EQ(HashPassword("U*U", *hash), hash);
  }
  // From the tests of crypt_blowfish.
  EXPECT_EQ(HashPassword("U*U", Bcrypt("05")),
            "$2a$05$CCCCCCCCCCCCCCCCCCCCC.E5YPO9kmyuRGyh0XouQYb4YMJKvyOeW");
}

// It would take days.
TEST(NamedCrypto, ACostlyHashCanBeEnded) {
  std::atomic<bool> canceled = true;
  for (const std::string& setting : {Bcrypt("31"), std::string("$6$rounds=999999999$salt")}) {
    const Status status = RunBounded({.canceled = &canceled}, [&] {
      HashPassword("password", setting);
      return Status::Ok();
    });
    EXPECT_TRUE(status.Is(ErrorCode::kQueryCanceled)) << setting;
  }
}

}  // namespace
}  // namespace helios::sys
