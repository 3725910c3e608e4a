#include <gtest/gtest.h>

#include "common/base/codec.h"
#include "common/sys/crypto.h"
#include "common/sys/named_crypto.h"
#include "protocol/mysql/internal/test_client.h"
#include "protocol/mysql/password_proof.h"

namespace helios::protocol::mysql {
namespace {

std::string Xor(std::string left, std::string_view right) {
  for (size_t i = 0; i < left.size(); ++i) left[i] = static_cast<char>(left[i] ^ right[i]);
  return left;
}

// What clients send for a password, by each plugin.
std::string Sha2Proof(std::string_view password, const std::string& salt) {
  return Xor(sys::Sha256(password), sys::Sha256(Sha2Key(password) + salt));
}
std::string NativeProof(std::string_view password, const std::string& salt) {
  return Xor(*sys::Digest("sha1", password), *sys::Digest("sha1", salt + NativeKey(password)));
}

std::string Answered(TestClient& client) {
  uint16_t status = 0;
  const std::string packet = client.Receive();
  return packet.starts_with('\0') ? DescribeOk(packet, &status) : DescribeError(packet);
}

WireOptions WithPasswords() { return {.linger_us = 1000}; }

TEST(Login, APasswordThatWasSentOnceIsProvenFastLater) {
  TestServer server(WithPasswords());
  server.engine.AddUser("u", "secret");
  for (const bool is_known : {false, true, true}) {
    auto client = server.Connect(/*is_local=*/true);
    const std::string salt = client->ReceiveGreeting();
    client->SendLogin(kUsualCapabilities, "u", Sha2Proof("secret", salt));
    EXPECT_EQ(client->Receive(), is_known ? "\1\3" : "\1\4");
    if (!is_known) client->Continue(std::string("secret\0", 7));
    EXPECT_EQ(Answered(*client), "ok status 2");
    EXPECT_EQ(client->Ask("series 1"), "n: 1, status 2");
  }
  // With a new password, the old one is worth nothing.
  server.engine.AddUser("u", "other");
  auto client = server.Connect(/*is_local=*/true);
  client->SendLogin(kUsualCapabilities, "u", Sha2Proof("secret", client->ReceiveGreeting()));
  EXPECT_EQ(client->Receive(), "\1\4");
  client->Continue(std::string("secret\0", 7));
  EXPECT_EQ(Answered(*client),
            "1045 28000 Access denied for user 'u'@'localhost' (using password: YES)");
  EXPECT_TRUE(client->AtEnd());
}

TEST(Login, WrongMissingAndUnknownLookTheSame) {
  TestServer server(WithPasswords());
  server.engine.AddUser("u", "secret");
  for (const std::string user : {"u", "nobody"}) {
    const std::string denied =
        fmt::format("1045 28000 Access denied for user '{}'@'10.0.0.7' ", user);
    auto client = server.Connect();
    client->SendLogin(kUsualCapabilities, user, Sha2Proof("wrong", client->ReceiveGreeting()));
    EXPECT_EQ(client->Receive(), "\1\4");
    // Without TLS the password is encrypted: the client asks for a key, and gets one.
    client->Continue("\2");
    EXPECT_TRUE(client->Receive().starts_with("\1-----BEGIN PUBLIC KEY-----"));
    client->Continue(std::string(256, 'x'));
    EXPECT_EQ(Answered(*client), denied + "(using password: YES)");
    // A zero byte is no password.
    client = server.Connect();
    client->ReceiveGreeting();
    client->SendLogin(kUsualCapabilities, user, std::string(1, '\0'));
    EXPECT_EQ(Answered(*client), denied + "(using password: NO)");
  }
}

TEST(Login, OlderClientsAreAskedToSwitchUnlessTheirKindOfKeyIsKept) {
  TestServer server(WithPasswords());
  server.engine.AddUser("new", "secret");
  server.engine.AddUser("old", "secret", NativeKey("secret"));
  auto client = server.Connect(/*is_local=*/true);
  std::string salt = client->ReceiveGreeting();
  client->SendLogin(kUsualCapabilities, "new", NativeProof("secret", salt), kNativePassword);
  EXPECT_EQ(client->Receive(), fmt::format("\xfe{}{}{}{}", kCachingSha2, '\0', salt, '\0'));
  client->Continue(Sha2Proof("secret", salt));
  EXPECT_EQ(client->Receive(), "\1\4");
  client->Continue(std::string("secret\0", 7));
  EXPECT_EQ(Answered(*client), "ok status 2");

  client = server.Connect();
  salt = client->ReceiveGreeting();
  client->SendLogin(kUsualCapabilities, "old", NativeProof("secret", salt), kNativePassword);
  EXPECT_EQ(Answered(*client), "ok status 2");
  client = server.Connect();
  salt = client->ReceiveGreeting();
  client->SendLogin(kUsualCapabilities, "old", NativeProof("wrong", salt), kNativePassword);
  EXPECT_TRUE(Answered(*client).starts_with("1045 28000 "));
}

TEST(Login, WhereEverybodyIsTrustedAProofIsAcceptedAsItIs) {
  TestServer server;
  auto client = server.Connect();
  client->SendLogin(kUsualCapabilities, "u", Sha2Proof("any", client->ReceiveGreeting()));
  EXPECT_EQ(client->Receive(), "\1\3");
  EXPECT_EQ(Answered(*client), "ok status 2");
  client = server.Connect();
  client->ReceiveGreeting();
  client->SendLogin(kUsualCapabilities, "u", "any", kNativePassword);
  EXPECT_EQ(Answered(*client), "ok status 2");
}

TEST(Login, ADatabaseMayBeNamedAndMustExist) {
  TestServer server;
  auto client = server.Connect();
  client->ReceiveGreeting();
  client->SendLogin(kUsualCapabilities, "u", "", kCachingSha2, "shop");
  EXPECT_EQ(Answered(*client), "ok status 2");
  EXPECT_EQ(server.engine.newest()->GetSetting("search_path"), "shop");
  client = server.Connect();
  client->ReceiveGreeting();
  client->SendLogin(kUsualCapabilities, "u", "", kCachingSha2, "missing");
  EXPECT_EQ(Answered(*client), "1049 42000 Unknown database 'missing'");
  EXPECT_TRUE(client->AtEnd());
}

TEST(Login, TheGreetingNamesTheSession) {
  TestServer server;
  auto client = server.Connect();
  const std::string greeting = client->Receive();
  const size_t version_end = greeting.find('\0');
  const auto id = LoadLittleEndian<int32_t>(greeting.data() + version_end + 1);
  client->SendLogin(kUsualCapabilities, "u");
  EXPECT_EQ(Answered(*client), "ok status 2");
  EXPECT_EQ(server.engine.newest()->process_id(), id);
}

TEST(Login, AnotherUserMayTakeOver) {
  TestServer server(WithPasswords());
  server.engine.AddUser("a", "one");
  server.engine.AddUser("b", "two");
  auto client = server.Connect(/*is_local=*/true);
  const std::string salt = client->ReceiveGreeting();
  client->SendLogin(kUsualCapabilities, "a", Sha2Proof("one", salt));
  EXPECT_EQ(client->Receive(), "\1\4");
  client->Continue(std::string("one\0", 4));
  EXPECT_EQ(Answered(*client), "ok status 2");
  const std::string proof = Sha2Proof("two", salt);
  std::string change(
      "\x11"
      "b\0",
      3);
  change += static_cast<char>(proof.size()) + proof + std::string("\0\x2d\0", 3);
  client->Send(change + std::string(kCachingSha2) + '\0');
  EXPECT_EQ(client->Receive(), fmt::format("\xfe{}{}{}{}", kCachingSha2, '\0', salt, '\0'));
  client->Continue(proof);
  EXPECT_EQ(client->Receive(), "\1\4");
  client->Continue(std::string("two\0", 4));
  EXPECT_EQ(Answered(*client), "ok status 2");
  EXPECT_EQ(server.engine.options().user, "b");
}

TEST(Login, TheDeadlineEndsAClientThatSaysNothing) {
  TestServer server;
  auto client = server.Connect(/*is_local=*/false, /*login_timeout_us=*/1000);
  client->ReceiveGreeting();
  EXPECT_TRUE(client->AtEnd());
}

TEST(Login, EncryptionMayBeDemanded) {
  TestServer server({.trusts = true, .require_tls = true, .linger_us = 1000});
  auto client = server.Connect();
  client->ReceiveGreeting();
  client->SendLogin(kUsualCapabilities, "u");
  EXPECT_TRUE(Answered(*client).starts_with("3159 HY000 Connections using insecure transport"));
}

TEST(Login, MalformedLoginsAreAnswered) {
  TestServer server;
  auto client = server.Connect();
  client->ReceiveGreeting();
  client->Continue("nonsense");
  // The client has not said which errors it understands.
  EXPECT_TRUE(client->Receive().starts_with("\xff"));
  EXPECT_TRUE(client->AtEnd());
}

}  // namespace
}  // namespace helios::protocol::mysql
