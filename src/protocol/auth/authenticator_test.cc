#include "protocol/auth/authenticator.h"

#include <gtest/gtest.h>

#include "protocol/testing/fake_engine.h"

namespace helios::protocol {
namespace {

using enum LoginMethod;

class AuthenticatorTest : public ::testing::Test {
 protected:
  LoginMethod MethodFor(std::string user, std::string host, std::string database = "helios") {
    return authenticator_.MethodFor(
        {.user = std::move(user), .database = std::move(database), .client_host = std::move(host)});
  }

  FakeEngine engine_;
  LoginRules rules_;
  const Authenticator authenticator_{engine_, /*trusts=*/false, &rules_};
};

TEST_F(AuthenticatorTest, TheFirstRuleThatFitsDecides) {
  EXPECT_EQ(MethodFor("ann", "10.1.2.3"), kStored);
  rules_.Configure(
      {.rules = {{.databases = {"payroll"}, .method = kCertificate},
                 {.addresses = {*sys::AddressRange::Parse("10.0.0.0/9")}, .method = kReject},
                 {.roles = {"ann"}, .names_unix_sockets = true, .method = kTrust}}});
  EXPECT_EQ(MethodFor("ann", "10.1.2.3", "payroll"), kCertificate);
  EXPECT_EQ(MethodFor("ann", "10.127.2.3"), kReject);
  EXPECT_EQ(MethodFor("ann", "::ffff:10.1.2.3"), kReject);
  EXPECT_EQ(MethodFor("ann", "10.128.0.1"), kStored);
  EXPECT_EQ(MethodFor("ann", ""), kTrust);
  EXPECT_EQ(MethodFor("ann", "127.0.0.1"), kStored);
  EXPECT_EQ(MethodFor("bob", ""), kStored);
  const LoginMethods methods =
      authenticator_.MethodsFor({.user = "ann", .client_host = "10.1.2.3"});
  EXPECT_TRUE(methods.Has(kCertificate));
  EXPECT_FALSE(methods.Has(kStored));
}

TEST_F(AuthenticatorTest, TheFirstSuperuserNeedsNoDirectoryOnTheServersMachine) {
  rules_.Configure({.rules = {{.method = kLdap}}});
  EXPECT_EQ(MethodFor("helios", ""), kStored);
  EXPECT_EQ(MethodFor("helios", "::1"), kStored);
  EXPECT_EQ(MethodFor("helios", "10.1.2.3"), kLdap);
  EXPECT_EQ(MethodFor("ann", ""), kLdap);
  rules_.Configure({.rules = {{.roles = {"helios"}, .method = kLdap}}});
  EXPECT_EQ(MethodFor("helios", ""), kLdap);
}

TEST_F(AuthenticatorTest, NoSecretIsAskedForWhereOthersCouldListen) {
  rules_.Configure({.rules = {{.method = kLdap}}});
  const auto is_asked = [this](LoginMethod method, std::string host, std::string_view tls) {
    bool has_asked = false;
    const Status proved = authenticator_.Prove(
        method, {.user = "ann", .client_host = std::move(host), .encryption = {.version = tls}},
        [&has_asked]() -> Result<std::string> {
          has_asked = true;
          return std::string();
        });
    EXPECT_TRUE(
        proved.Is(has_asked ? ErrorCode::kInvalidPassword : ErrorCode::kInvalidAuthorization));
    return has_asked;
  };
  for (const LoginMethod method : {kLdap, kOidc}) {
    EXPECT_FALSE(is_asked(method, "10.1.2.3", ""));
    EXPECT_TRUE(is_asked(method, "10.1.2.3", "TLSv1.3"));
    EXPECT_TRUE(is_asked(method, "127.0.0.1", ""));
    EXPECT_TRUE(is_asked(method, "", ""));
  }
}

TEST(TokenProvider, KeysComeByHttpsOrFromLoopback) {
  for (const char* url : {"https://id.test/a", "http://localhost:1/a", "http://[::1]:1"}) {
    EXPECT_TRUE(TokenProvider::IsSafeUrl(url)) << url;
  }
  for (const char* url : {"http://id.test", "http://127.0.0.1:1@id.test",
                          "http://127.0.0.1.id.test", "file:///keys", "http://", ""}) {
    EXPECT_FALSE(TokenProvider::IsSafeUrl(url)) << url;
  }
}

TEST_F(AuthenticatorTest, AnUnknownUserLooksLikeAWrongPassword) {
  const Status unknown = authenticator_.CheckStoredPassword("ann", "wrong");
  engine_.AddUser("ann", "secret");
  EXPECT_TRUE(authenticator_.CheckStoredPassword("ann", "secret").ok());
  const Status wrong = authenticator_.CheckStoredPassword("ann", "wrong");
  ASSERT_TRUE(wrong.Is(ErrorCode::kInvalidPassword));
  ASSERT_TRUE(unknown.Is(ErrorCode::kInvalidPassword));
  EXPECT_EQ(unknown.info().message, wrong.info().message);
}

TEST(AddressRange, TakesNumbersAlone) {
  for (const char* text : {"", "db1", "10.0.0/8", "10.0.0.0/33", "10.0.0.0/", "::/129", "1"}) {
    EXPECT_FALSE(sys::AddressRange::Parse(text).has_value()) << text;
  }
  EXPECT_TRUE(sys::AddressRange::Parse("fe80::/10")->Contains("fe80::1%eth0"));
  EXPECT_FALSE(sys::AddressRange::Parse("0.0.0.0/0")->Contains("::1"));
  EXPECT_FALSE(sys::AddressRange::Parse("127.0.0.0/7")->IsLoopback());
}

}  // namespace
}  // namespace helios::protocol
