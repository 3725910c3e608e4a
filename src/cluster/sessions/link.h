#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cluster/sessions/frames.h"
#include "common/base/status.h"
#include "common/base/thread_annotations.h"
#include "common/rpc/channel.h"
#include "common/sys/mutex.h"
#include "common/sys/thread.h"
#include "common/sys/tls.h"

namespace helios::sessions {

// A member's end: keeps the lease, makes calls, and answers the coordinator's questions. A link
// that is lost stays so. It is lost with any of its connections, because nobody knows then what a
// call did.
//
// Thread safety: all calls, from any thread.
class Link {
 public:
  struct Options {
    std::vector<std::string> addresses;    // Of the servers of group 0.
    const sys::TlsContext* tls = nullptr;  // Outlives the link; null: in clear.
    // Answers a question. Called for one after the other, on a thread of the link.
    std::function<Result<std::string>(std::string_view question)> answer;
    // Called once, on a thread of the link, unless the destructor came first.
    std::function<void(const Status& cause)> on_lost;
    int64_t lease_us = kLeaseUs;  // The host's.
    Welcome earlier = {};         // Of a lost link: the member keeps its number if that is free.
  };
  // 08006, 57P03: no coordinator takes it now. F0000: the coordinator is of a release that speaks
  // otherwise.
  static Result<std::unique_ptr<Link>> Join(Options options);
  // The coordinator frees at once what the member held. Requires: no call runs.
  ~Link();
  // The same, beforehand: calls that run fail.
  void Leave();

  ServerNumber server() const { return name_.server; }
  const Welcome& name() const { return name_; }
  // Whether the coordinator has announced a switchover.
  bool has_successor() const { return has_successor_; }
  // OK: the coordinator keeps what the member holds, and will do so a little longer. Otherwise
  // 57P01.
  Status CheckLease() const;

  // Has the member's Handler answer. Waits for that, also after `canceled`, which may be null, was
  // passed on. 57P01 when the link is lost.
  Result<std::string> Call(std::string request, const std::atomic<bool>* canceled = nullptr);

 private:
  explicit Link(Options options) : options_(std::move(options)), name_(options_.earlier) {}
  Status FindCoordinator();
  // Null: the server does not lead, and `leader` has the address of one that may.
  Result<std::unique_ptr<rpc::Channel>> Greet(const std::string& address, Line line,
                                              Welcome* welcome, std::string* leader) const;
  Result<std::unique_ptr<rpc::Channel>> OpenLine(Line line);
  Result<std::unique_ptr<rpc::Channel>> TakeCallLine();
  Result<Answer> Exchange(rpc::Channel& channel, const sessions::Call& call,
                          const std::atomic<bool>* canceled);
  void KeepLease();
  Status GiveHeartbeats();
  Status AnswerQuestions();
  void Lose(const Status& cause);
  // The coordinator has answered what was sent at this moment.
  void Renew(int64_t sent_us);

  const Options options_;
  std::string address_;  // Of the coordinator. Set by Join, as are the next three.
  Welcome name_;
  std::unique_ptr<rpc::Channel> lease_line_;
  std::unique_ptr<rpc::Channel> question_line_;
  std::atomic<int64_t> valid_until_us_{0};  // 0: it is lost. Changed under the mutex.
  std::atomic<uint64_t> last_call_{0};
  std::atomic<bool> has_successor_{false};

  sys::Mutex mutex_;
  sys::CondVar changed_;
  Status loss_ HELIOS_GUARDED_BY(mutex_);
  bool is_leaving_ HELIOS_GUARDED_BY(mutex_) = false;
  std::vector<std::unique_ptr<rpc::Channel>> idle_ HELIOS_GUARDED_BY(mutex_);
  std::set<rpc::Channel*> busy_ HELIOS_GUARDED_BY(mutex_);
  std::set<uint64_t> canceled_ HELIOS_GUARDED_BY(mutex_);  // Calls, until they have their answers.
  sys::Thread lease_thread_;
  sys::Thread question_thread_;
};

}  // namespace helios::sessions
