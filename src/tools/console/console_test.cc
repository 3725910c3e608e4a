#include "tools/console/console.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/types/json/json.h"
#include "protocol/testing/fake_engine.h"
#include "tools/console/internal/guard.h"
#include "tools/console/internal/transcript.h"

namespace helios::protocol::console {
namespace {

constexpr int64_t kLoginUs = 60 * sys::kMicrosPerSecond;

http::Request RequestTo(std::string method, const std::string& route, std::string body = {}) {
  return {.method = std::move(method),
          .path = "/console/api/" + route,
          .headers = {{"host", "localhost:8080"}, {"origin", "http://localhost:8080"}},
          .body = std::move(body),
          .client = {.host = "127.0.0.1"}};
}

class ConsoleTest : public ::testing::Test {
 protected:
  ConsoleTest() {
    engine_.AddUser("ann", "secret");
    console_.AddRoutes(&router_);
  }

  // The headers that a browser sends from then on.
  http::Headers LogIn() {
    const http::Response answer =
        router_.Handle(RequestTo("POST", "login", "user=ann&password=secret"));
    const std::string& cookie = answer.headers.at(0).second;
    const std::string_view token = JsonField(answer.body, "csrf_token").value_or("\"\"");
    return {{"cookie", "other=1; " + cookie.substr(0, cookie.find(';'))},
            {"x-csrf-token", JsonUnescape(token).value()}};
  }
  int StatusOf(const http::Headers& login, const std::string& route, std::string body = {}) {
    http::Request request = RequestTo("POST", route, std::move(body));
    request.headers.insert(request.headers.end(), login.begin(), login.end());
    return router_.Handle(request).status;
  }

  FakeEngine engine_;
  exec::MemorySpillArea spill_;
  sys::ManualClock clock_;
  gateway::Gateway gateway_{engine_, spill_, clock_, {}};
  Console console_{gateway_, engine_, clock_, {.login_us = kLoginUs}};
  http::Router router_;
};

TEST_F(ConsoleTest, ALoginEndsWithItsTimeAndTakesItsSessionsAlong) {
  const http::Headers login = LogIn();
  clock_.Advance(kLoginUs - 1);
  EXPECT_EQ(StatusOf(login, "editor/open"), 200);
  clock_.Advance(1);
  EXPECT_EQ(StatusOf(login, "editor/open"), 401);
  EXPECT_EQ(gateway_.session_count(), 0U);
}

TEST_F(ConsoleTest, LoginsAndTheirSessionsHaveBounds) {
  const http::Headers first = LogIn();
  for (int count = 0; count < 100; ++count) ASSERT_EQ(StatusOf(first, "editor/open"), 200);
  EXPECT_EQ(gateway_.session_count(), 16U);
  for (int count = 0; count < 64; ++count) {
    clock_.Advance(1);
    LogIn();
  }
  EXPECT_EQ(StatusOf(first, "editor/open"), 401);
  EXPECT_EQ(gateway_.session_count(), 64U);
}

TEST_F(ConsoleTest, AnotherMachineNeedsTlsEvenForTheRightPassword) {
  http::Request request = RequestTo("POST", "login", "user=ann&password=secret");
  request.client.host = "192.0.2.7";
  EXPECT_EQ(router_.Handle(request).status, 403);
  request.headers = {{"host", "db"}, {"origin", "https://db"}, {"x-forwarded-proto", "https"}};
  EXPECT_EQ(router_.Handle(request).status, 403);
  request.encryption.version = "TLSv1.3";
  EXPECT_EQ(router_.Handle(request).status, 200);
}

TEST(ConsoleGuardTest, OnlyTheSpellingMakesAHostLoopback) {
  for (const char* host : {"localhost", "localhost:80", "127.0.0.1:8080", "[::1]:8080"}) {
    EXPECT_TRUE(SpellsLoopback(host)) << host;
  }
  for (const char* host : {"", "localhost.example", "127.0.0.1.example:80", "[::1].example"}) {
    EXPECT_FALSE(SpellsLoopback(host)) << host;
  }
}

TEST(TranscriptTest, EventsKeepTheirNumbersWhenOldOnesAreForgotten) {
  Transcript transcript;
  for (const char* event : {"0", "1", "2", "3"}) transcript.Add(event);
  uint64_t next = 1;
  EXPECT_EQ(transcript.ReadFrom(&next), "[1,2,3]");
  transcript.Add("4");
  transcript.Add("5");
  transcript.Shrink(0);
  EXPECT_EQ(transcript.ReadFrom(&next), "[5]");
  EXPECT_EQ(next, 6U);
}

}  // namespace
}  // namespace helios::protocol::console
