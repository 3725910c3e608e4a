#include "cluster/membership/bootstrap.h"

#include <gtest/gtest.h>

#include <atomic>
#include <memory>
#include <string>
#include <vector>

#include "cluster/membership/timing.h"
#include "common/rpc/acceptor.h"
#include "common/rpc/testing/free_address.h"
#include "common/sys/clock.h"
#include "common/sys/mutex.h"
#include "common/sys/testing/temporary_directory.h"

namespace helios::cluster {
namespace {

// A member that takes its membership, and whose first answer to that is lost.
class SlowMember {
 public:
  SlowMember()
      : acceptor_(rpc::Acceptor::Open(address_, nullptr, [this](rpc::Channel& channel) {
                    Serve(channel);
                  }).value()) {}

  // The founder sorts first.
  std::vector<std::string> members() const { return {kFounder, address_}; }
  std::vector<std::string> told_names() const {
    const sys::MutexLock lock(mutex_);
    return told_names_;
  }

  static constexpr const char* kFounder = "0.founder:1";

 private:
  void Serve(rpc::Channel& channel) {
    const Result<rpc::Frame> question = channel.Read(DeadlineAfter(60 * sys::kMicrosPerSecond));
    if (!question.ok()) return;
    const sys::MutexLock lock(mutex_);
    if (question->kind == static_cast<uint8_t>(FrameKind::kBootstrapView)) {
      BootstrapView view{.members = members(), .self = address_};
      view.has_data = !told_names_.empty();
      if (view.has_data) view.group = told_names_.front();
      return Answer(channel, FrameKind::kBootstrapView, Encode(view));
    }
    told_names_.push_back(Membership::Decode(question->body).value().group);
    if (told_names_.size() > 1) Answer(channel, FrameKind::kDone, "");
  }

  const std::string address_ = rpc::FreeAddress();
  mutable sys::Mutex mutex_;
  std::vector<std::string> told_names_;
  const std::unique_ptr<rpc::Acceptor> acceptor_;
};

TEST(Bootstrap, AFounderWhoseWordIsNotAnsweredRepeatsTheSameName) {
  const sys::TemporaryDirectory directory;
  SlowMember member;
  Bootstrap founder({.members = member.members(), .self = SlowMember::kFounder}, directory.path(),
                    nullptr);
  const std::atomic<bool> stop{false};
  const Result<Membership> founded = founder.Run(stop);
  ASSERT_TRUE(founded.ok()) << founded.status().ToString();
  EXPECT_EQ(member.told_names(), std::vector<std::string>(2, founded->group));
}

}  // namespace
}  // namespace helios::cluster
