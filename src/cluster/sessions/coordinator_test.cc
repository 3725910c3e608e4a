// Hosts and links over real connections.
#include <gtest/gtest.h>

#include <atomic>
#include <csignal>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cluster/sessions/codec.h"
#include "cluster/sessions/frames.h"
#include "cluster/sessions/host.h"
#include "cluster/sessions/link.h"
#include "common/base/canceled.h"
#include "common/rpc/acceptor.h"
#include "common/rpc/testing/free_address.h"
#include "common/sys/clock.h"
#include "common/sys/mutex.h"
#include "common/sys/thread.h"

namespace helios::sessions {
namespace {

constexpr int64_t kShortLeaseUs = 300'000;
// No test sees it end.
constexpr int64_t kLongLeaseUs = 600'000'000;

int64_t Soon() { return NowUs() + 20 * sys::kMicrosPerSecond; }

bool Eventually(const std::function<bool()>& holds) {
  sys::Mutex mutex;
  sys::CondVar never;
  sys::MutexLock lock(mutex);
  for (const int64_t deadline_us = Soon(); !holds() && NowUs() < deadline_us;) {
    (void)never.WaitUntil(lock, NowUs() + 1000);
  }
  return holds();
}

struct Counts {
  std::atomic<int> handlers{0};
  std::atomic<int> waiting{0};
  std::atomic<int> lost{0};
};

class TestHandler final : public Handler {
 public:
  TestHandler(Counts& counts, ServerNumber server) : counts_(counts), server_(server) {
    ++counts_.handlers;
  }
  ~TestHandler() override { --counts_.handlers; }

  Result<std::string> Call(std::string_view request, const std::atomic<bool>& canceled) override {
    if (request == "fail") return Error(ErrorCode::kDeadlockDetected).Message("m").Hint("H.");
    if (!request.starts_with("wait")) return fmt::format("{} from {}", request, server_);
    ++counts_.waiting;
    EXPECT_TRUE(Eventually([&] { return request == "wait" ? canceled.load() : expired_.load(); }));
    --counts_.waiting;
    return Canceled();
  }
  void Expire() override { expired_ = true; }

 private:
  Counts& counts_;
  const ServerNumber server_;
  std::atomic<bool> expired_{false};
};

class CoordinatorTest : public testing::Test {
 protected:
  CoordinatorTest() { std::signal(SIGPIPE, SIG_IGN); }
  ~CoordinatorTest() override {
    if (host_ != nullptr) host_->Close();
    acceptor_.reset();
  }

  void Listen(int64_t lease_us) {
    lease_us_ = lease_us;
    host_ = std::make_unique<Host>(lease_us);
    acceptor_ = Accept(address_, [this](const rpc::Frame& first, rpc::Channel& channel) {
      host_->Serve(first, channel);
    });
  }
  void OpenHost() {
    host_->Open(
        [this](ServerNumber server) { return std::make_unique<TestHandler>(counts_, server); });
  }
  void Start(int64_t lease_us = kLongLeaseUs) {
    Listen(lease_us);
    OpenHost();
  }
  static std::unique_ptr<rpc::Acceptor> Accept(
      const std::string& address, std::function<void(const rpc::Frame&, rpc::Channel&)> serve) {
    const auto handler = [serve = std::move(serve)](rpc::Channel& channel) {
      const auto first = channel.Read(Soon());
      if (first.ok()) serve(*first, channel);
    };
    return rpc::Acceptor::Open(address, nullptr, handler).value();
  }

  Link::Options Options() {
    return {.addresses = {address_},
            .answer = [](std::string_view question) { return "re " + std::string(question); },
            .on_lost = [this](const Status&) { ++counts_.lost; },
            .lease_us = lease_us_};
  }
  std::unique_ptr<Link> Join() { return Link::Join(Options()).value(); }

  // A connection of a member that does nothing by itself.
  Result<std::unique_ptr<rpc::Channel>> Greet(const Greeting& greeting, Welcome* welcome) {
    HELIOS_TRY(auto channel, rpc::Channel::Connect(address_, nullptr, Soon()));
    HELIOS_TRY(Write(*channel, FrameKind::kGreeting, Encode(greeting), Soon()));
    HELIOS_TRY(const Answer answer, Read<Answer>(*channel, FrameKind::kAnswer, Soon()));
    HELIOS_TRY(answer.status);
    HELIOS_TRY(*welcome, Decode<Welcome>(answer.body));
    return channel;
  }

  const std::string address_ = rpc::FreeAddress();
  int64_t lease_us_ = kLongLeaseUs;
  Counts counts_;
  std::unique_ptr<Host> host_;
  std::unique_ptr<rpc::Acceptor> acceptor_;
};

TEST_F(CoordinatorTest, CallsReachTheHandlerOfTheirServerAndBringErrorsBack) {
  Start();
  const auto one = Join();
  const auto two = Join();
  EXPECT_EQ(one->Call("a").value(), "a from 1");
  EXPECT_EQ(two->Call("b").value(), "b from 2");
  const Status failed = one->Call("fail").status();
  EXPECT_TRUE(failed.Is(ErrorCode::kDeadlockDetected));
  EXPECT_EQ(failed.info().hint, "H.");
  EXPECT_TRUE(one->CheckLease().ok());
}

TEST_F(CoordinatorTest, AGoodbyeFreesAtOnceAndTheNumberDoesNotComeBackSoon) {
  Start();
  EXPECT_EQ(Join()->server(), 1);
  EXPECT_TRUE(Eventually([&] { return !host_->has_members(); }));
  EXPECT_EQ(counts_.handlers, 0);
  EXPECT_EQ(counts_.lost, 0);
  EXPECT_EQ(Join()->server(), 2);
}

TEST_F(CoordinatorTest, ACallThatWaitsHoldsUpNoOtherAndCanBeCanceled) {
  Start();
  const auto link = Join();
  std::atomic<bool> canceled{false};
  Status outcome;
  sys::Thread caller("caller", [&] { outcome = link->Call("wait", &canceled).status(); });
  EXPECT_TRUE(Eventually([&] { return counts_.waiting == 1; }));
  EXPECT_TRUE(link->Call("a").ok());
  canceled = true;
  caller.Join();
  EXPECT_TRUE(outcome.Is(ErrorCode::kQueryCanceled));
  EXPECT_TRUE(link->Call("a").ok());
}

TEST_F(CoordinatorTest, QuestionsReachTheirAudienceInOrder) {
  Start();
  std::string heard;
  Link::Options options = Options();
  options.answer = [&heard](std::string_view question) { return heard += question; };
  const auto one = Link::Join(std::move(options)).value();
  const auto two = Join();
  std::string said;
  for (int index = 0; index < 1000; ++index) {
    said += std::to_string(index);
    host_->Ask(std::to_string(index));
  }
  host_->Ask("not for one", {.except = 1});
  host_->Ask("only for two", {.only = 2});
  const std::vector<Answer> answers = host_->Await(host_->Ask("!"));
  ASSERT_EQ(answers.size(), 2);
  EXPECT_EQ(answers[0].body, said + "!");
  EXPECT_EQ(answers[1].body, "re !");
  EXPECT_TRUE(host_->Await(host_->Ask("?", {.only = 3})).empty());
}

TEST_F(CoordinatorTest, ABrokenConnectionFreesNothingBeforeTheLeaseEnds) {
  Start(kShortLeaseUs);
  const int64_t before_us = NowUs();
  Welcome welcome;
  ASSERT_TRUE(Greet({}, &welcome).ok());
  EXPECT_TRUE(Eventually([&] { return counts_.handlers == 0; }));
  EXPECT_GE(NowUs() - before_us, kShortLeaseUs);
}

TEST_F(CoordinatorTest, NobodyWaitsForASilentMemberLongerThanItsLease) {
  Start(kShortLeaseUs);
  Welcome welcome;
  const auto lease = Greet({}, &welcome);
  ASSERT_TRUE(lease.ok());
  for (const Answer& answer : host_->Await(host_->Ask("?"))) {
    EXPECT_TRUE(answer.status.Is(ErrorCode::kConnectionFailure));
  }
  EXPECT_TRUE(Eventually([&] { return counts_.handlers == 0; }));
  EXPECT_TRUE(Greet({.line = kCallLine, .member = welcome}, &welcome)
                  .status()
                  .Is(ErrorCode::kConnectionFailure));
}

TEST_F(CoordinatorTest, AMemberGivesUpASilentCoordinatorBeforeItsLeaseEnds) {
  lease_us_ = 4 * kShortLeaseUs;
  std::atomic<int64_t> greeted_us{0};
  acceptor_ = Accept(address_, [&](const rpc::Frame& first, rpc::Channel& channel) {
    if (Decode<Greeting>(first.body)->line == kLeaseLine) greeted_us = NowUs();
    const Answer answer{.body = Encode(Welcome{.server = 1})};
    (void)Write(channel, FrameKind::kAnswer, Encode(answer), Soon()).ok();
    while (channel.Read(Soon()).ok()) {
    }
  });
  const auto link = Join();
  sys::Thread caller("caller",
                     [&] { EXPECT_TRUE(link->Call("a").status().Is(ErrorCode::kAdminShutdown)); });
  EXPECT_TRUE(Eventually([&] { return NowUs() >= greeted_us + lease_us_ * 9 / 10; }));
  EXPECT_FALSE(link->CheckLease().ok());
  EXPECT_TRUE(Eventually([&] { return counts_.lost == 1; }));
  caller.Join();
  acceptor_.reset();
}

TEST_F(CoordinatorTest, ClosingEndsAllCallsAndMembersAndLaterOnesJoinAnew) {
  Start();
  const auto link = Join();
  std::vector<sys::Thread> callers;
  for (const char* request : {"wait", "wait for the end"}) {
    callers.emplace_back("caller", [&link, request] {
      EXPECT_TRUE(link->Call(request).status().Is(ErrorCode::kAdminShutdown));
    });
  }
  EXPECT_TRUE(Eventually([&] { return counts_.waiting == 2; }));
  host_->Close();
  EXPECT_EQ(counts_.handlers, 0);
  EXPECT_TRUE(Eventually([&] { return counts_.lost == 1; }));
  EXPECT_TRUE(Link::Join(Options()).status().Is(ErrorCode::kCannotConnectNow));
  OpenHost();
  EXPECT_TRUE(Join()->Call("a").ok());
  EXPECT_TRUE(link->Call("a").status().Is(ErrorCode::kAdminShutdown));
}

TEST_F(CoordinatorTest, AMemberFollowsTheWayToTheLeader) {
  Start();
  const std::string follower = rpc::FreeAddress();
  const auto redirects = Accept(follower, [&](const rpc::Frame&, rpc::Channel& channel) {
    (void)Write(channel, FrameKind::kRedirect, address_, Soon()).ok();
  });
  Link::Options options = Options();
  options.addresses = {follower};
  EXPECT_EQ(Link::Join(std::move(options)).value()->Call("a").value(), "a from 1");
}

TEST_F(CoordinatorTest, OtherVersionsAndWrongTokensAreRefused) {
  Start();
  const auto link = Join();
  Welcome welcome;
  EXPECT_TRUE(Greet({.version = kVersion + 1}, &welcome).status().Is(ErrorCode::kConfigFileError));
  EXPECT_FALSE(Greet({.line = kCallLine, .member = {.server = link->server()}}, &welcome).ok());
  EXPECT_TRUE(Greet({.line = 7}, &welcome).status().Is(ErrorCode::kProtocolViolation));
  EXPECT_TRUE(link->Call("a").ok());
}

}  // namespace
}  // namespace helios::sessions
