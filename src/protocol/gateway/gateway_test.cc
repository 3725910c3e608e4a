#include "protocol/gateway/gateway.h"

#include <gtest/gtest.h>

#include <atomic>

#include "protocol/testing/fake_engine.h"

namespace helios::protocol::gateway {
namespace {

constexpr int64_t kPatienceUs = 60 * sys::kMicrosPerSecond;

Identity Proved(std::string user, std::string token = "") {
  const Oid role = FakeEngine::RoleOf(user);
  return {std::move(user), std::move(token), LoginMethods(LoginMethod::kStored), false, role};
}

class GatewayTest : public ::testing::Test {
 protected:
  void Start(Gateway::Options options = {}) {
    gateway_ = std::make_unique<Gateway>(engine_, spill_, clock_, std::move(options));
  }
  SessionPtr Open(std::string user = "ann") {
    return gateway_->OpenSession(Proved(std::move(user)), {}).value();
  }
  static QueryPtr Begin(const SessionPtr& session, std::string sql,
                        HeldSession::QueryOptions options = {}) {
    auto work = [sql = std::move(sql)](QueryRun& run) -> Status {
      HELIOS_TRY(ResultPtr result, run.Execute(sql));
      run.Keep(std::move(result));
      return Status::Ok();
    };
    return session->Start(std::move(work), std::move(options)).value();
  }
  static QueryPtr Run(const SessionPtr& session, std::string sql) {
    QueryPtr query = Begin(session, std::move(sql));
    EXPECT_TRUE(query->Wait(kPatienceUs));
    return query;
  }
  bool IsKept(const QueryPtr& query) {
    return gateway_->queries().Find(query->id(), query->role()) != nullptr;
  }
  // A session is busy a moment longer than its query, so time passes until the condition holds.
  void PassTimeUntil(const std::function<bool()>& condition) {
    while (!condition()) {
      clock_.Advance(sys::kMicrosPerSecond);
      gateway_->Watch();
    }
  }

  FakeEngine engine_;
  exec::MemorySpillArea spill_;
  sys::ManualClock clock_;
  std::unique_ptr<Gateway> gateway_;
};

TEST_F(GatewayTest, ALargeResultComesWholeFromItsFile) {
  Start();
  const QueryPtr query = Run(Open(), "series 3000000");
  const StoredResult& result = *query->results().at(0);
  EXPECT_GT(gateway_->queries().used().disk_bytes, 12'000'000U);
  int32_t expected = 1;
  for (size_t index = 0; index < result.pages().size(); ++index) {
    const Page page = result.ReadPage(index).value();
    for (size_t row = 0; row < page.row_count; ++row) {
      if (page.columns[0].At<int32_t>(row) != expected++) FAIL() << expected;
    }
  }
  EXPECT_EQ(expected, 3'000'001);
  gateway_->queries().Forget(*query);
  EXPECT_EQ(gateway_->queries().used().disk_bytes, 0U);
  EXPECT_EQ(gateway_->queries().used().memory_bytes, 0U);
}

TEST_F(GatewayTest, TheUserWithMostResultsLosesTheOldest) {
  Start({.queries = {.room = {.memory_bytes = 64 << 20, .disk_bytes = 8'000'000}}});
  const QueryPtr modest = Run(Open("bob"), "series 400000");
  const SessionPtr greedy = Open();
  const QueryPtr first = Run(greedy, "series 700000");
  const QueryPtr second = Run(greedy, "series 700000");
  const QueryPtr third = Run(greedy, "series 700000");
  EXPECT_FALSE(IsKept(first));
  EXPECT_TRUE(IsKept(second) && IsKept(third) && IsKept(modest));

  EXPECT_TRUE(Run(greedy, "series 5000000")->status().Is(ErrorCode::kConfigurationLimitExceeded));
  EXPECT_LT(gateway_->queries().used().disk_bytes, 2'000'000U);
}

TEST_F(GatewayTest, AQueryIsFoundByItsUserOrItsSecretUntilItIsOld) {
  Start({.queries = {.unused_us_max = 5 * sys::kMicrosPerSecond}});
  const QueryPtr query = Run(Open(), "series 1");
  EXPECT_EQ(gateway_->queries().Find(query->id(), Proved("bob").role), nullptr);
  EXPECT_EQ(gateway_->queries().FindBySecret(query->id(), ""), nullptr);
  EXPECT_EQ(gateway_->queries().FindBySecret(query->id(), query->secret()), query);
  clock_.Advance(6 * sys::kMicrosPerSecond);
  gateway_->Watch();
  EXPECT_FALSE(IsKept(query));
}

TEST_F(GatewayTest, ARepeatedRequestRunsOnce) {
  Start();
  const SessionPtr session = Open();
  const QueryPtr first = Begin(session, "insert 1", {.request_id = "r"});
  EXPECT_EQ(Begin(session, "insert 1", {.request_id = "r"}), first);
  EXPECT_NE(Begin(session, "insert 1"), Begin(session, "insert 1"));
}

TEST_F(GatewayTest, CancelReachesRunningAndQueuedQueries) {
  Start();
  const SessionPtr session = Open();
  const QueryPtr running = Begin(session, "wait");
  const QueryPtr queued = Begin(session, "insert 1");
  queued->Cancel();
  EXPECT_EQ(queued->state(), Query::State::kFailed);
  running->Cancel();
  ASSERT_TRUE(running->Wait(kPatienceUs));
  EXPECT_TRUE(running->status().Is(ErrorCode::kQueryCanceled));
  EXPECT_TRUE(Run(session, "series 1")->status().ok());
}

TEST_F(GatewayTest, AQueryEndsAtItsDeadline) {
  Start();
  const QueryPtr query = Begin(Open(), "wait", {.timeout_us = 3 * sys::kMicrosPerSecond});
  PassTimeUntil([&] { return query->Wait(1000); });
  EXPECT_TRUE(query->status().info().message.ends_with("statement timeout"));
}

TEST_F(GatewayTest, AnIdleTransactionEndsLongBeforeAnIdleSession) {
  Start({.idle_us_max = INT64_MAX, .idle_in_transaction_us_max = sys::kMicrosPerSecond});
  const SessionPtr idle = Open();
  const SessionPtr locking = Open();
  Run(locking, "begin");
  PassTimeUntil([&] { return gateway_->session_count() == 1; });
  EXPECT_TRUE(
      gateway_->FindSession(locking->key()).status().Is(ErrorCode::kIdleInTransactionTimeout));
  EXPECT_TRUE(gateway_->FindSession(idle->key()).ok());
}

TEST_F(GatewayTest, AtTheBoundTheUserWithMostSessionsLosesTheIdlest) {
  Start({.session_count_max = 3});
  std::vector<SessionPtr> sessions;
  for (const char* user : {"bob", "ann", "ann", "eve"}) {
    sessions.push_back(Open(user));
    clock_.Advance(1);
  }
  for (size_t index = 0; index < sessions.size(); ++index) {
    EXPECT_EQ(gateway_->FindSession(sessions[index]->key()).ok(), index != 1) << index;
  }
}

TEST_F(GatewayTest, ASessionEndsWhenItsTokenHoldsNoMore) {
  Start();
  const SessionPtr session = gateway_->OpenSession(Proved("ann", "revoked"), {}).value();
  EXPECT_TRUE(gateway_->FindSession(session->key()).status().Is(ErrorCode::kInvalidPassword));
  EXPECT_EQ(gateway_->session_count(), 0U);
}

TEST_F(GatewayTest, EndSessionsReturnsWhenAllAreGone) {
  Start();
  const SessionPtr session = Open();
  const QueryPtr query = Begin(session, "wait");
  gateway_->EndSessions(Error(ErrorCode::kAdminShutdown).Message("bye"), 0);
  EXPECT_EQ(gateway_->session_count(), 0U);
  EXPECT_TRUE(query->status().Is(ErrorCode::kAdminShutdown));
  EXPECT_FALSE(session->Start([](QueryRun&) { return Status::Ok(); }, {}).ok());
}

TEST_F(GatewayTest, ALentSessionServesItsUserAgainButNoOtherOne) {
  Start();
  const auto borrow = [&](std::string user) {
    int32_t process_id = 0;
    const BorrowedWork work = [&](compute::Session& session, std::unique_ptr<SessionCache>&) {
      process_id = session.process_id();
      return Status::Ok();
    };
    EXPECT_TRUE(gateway_->Borrow(Proved(std::move(user)), {}, work).ok());
    return process_id;
  };
  const int32_t first = borrow("ann");
  EXPECT_NE(borrow("bob"), first);
  EXPECT_EQ(borrow("ann"), first);
}

TEST_F(GatewayTest, OnlyAServerThatTrustsTakesAWrongPassword) {
  engine_.AddUser("ann", "right");
  const Logins strict(engine_, {});
  EXPECT_EQ(strict.ByPassword({}, "ann", "right").value().user, "ann");
  EXPECT_FALSE(strict.ByPassword({}, "ann", "wrong").ok());
  EXPECT_FALSE(strict.ByPassword({}, "nobody", "").ok());
  EXPECT_FALSE(strict.ByToken({}, "").ok());
  EXPECT_EQ(Logins(engine_, {.trusts = true}).ByToken({}, "any").value().user, "helios");
}

// The texts of a numeric column as clients get them, and its scale or -1 for a text.
std::pair<std::string, int32_t> AsOneColumn(const SessionPtr& session,
                                            const std::vector<QueryRun::TextRow>& rows) {
  std::pair<std::string, int32_t> shown;
  const Work work = [&](QueryRun& run) -> Status {
    const std::pair<std::string, Oid> fields[] = {{"n", type_oid::kNumeric}};
    HELIOS_TRY(const ResultPtr result, run.MakeResult(fields, rows));
    const Column& column = result->columns()[0];
    const Page page = Slice(result->columns(), result->ReadPage(0).value(), 0, rows.size());
    for (size_t row = 0; row < page.row_count; ++row) {
      if (!page.columns[0].IsNull(row)) AppendText(column, page.columns[0], row, &shown.first);
      shown.first += ';';
    }
    shown.second = column.type == WireType::kDecimal ? column.scale : -1;
    return Status::Ok();
  };
  EXPECT_TRUE(session->Start(work, {}).value()->Wait(kPatienceUs));
  return shown;
}

TEST_F(GatewayTest, NumericsShareTheLargestScaleThatFits) {
  Start();
  const SessionPtr session = Open();
  using Shown = std::pair<std::string, int32_t>;
  EXPECT_EQ(AsOneColumn(session, {{"1"}, {std::nullopt}, {"-0.125"}}), Shown("1.000;;-0.125;", 3));
  const std::string large(36, '9');
  EXPECT_EQ(AsOneColumn(session, {{large + ".999"}, {"0.125"}}),
            Shown("1" + std::string(36, '0') + ".0;0.1;", 1));
  EXPECT_EQ(AsOneColumn(session, {{"1.5"}, {"NaN"}}), Shown("1.5;NaN;", -1));
  EXPECT_EQ(AsOneColumn(session, {{large + "000"}}), Shown(large + "000;", -1));
}

}  // namespace
}  // namespace helios::protocol::gateway
