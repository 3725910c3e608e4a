#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/sessions/frames.h"
#include "common/base/status.h"
#include "common/base/thread_annotations.h"
#include "common/rpc/channel.h"
#include "common/sys/mutex.h"

namespace helios::sessions {

// All that one member holds at the coordinator. The destructor gives it back.
//
// Thread safety: Call and Expire from many threads at once. No call runs at the destructor.
class Handler {
 public:
  virtual ~Handler() = default;
  // May wait. `canceled` is set when the member asks for it, or is gone.
  virtual Result<std::string> Call(std::string_view request, const std::atomic<bool>& canceled) = 0;
  // The member's lease has ended. Lets go of whatever its calls wait for despite `canceled`.
  virtual void Expire() = 0;
};

// The coordinator's end: takes members, keeps their leases, serves their calls and asks them
// questions. It stays while engines are opened and closed.
//
// Thread safety: all calls, from any thread; Open and Close one at a time.
class Host {
 private:
  struct Member;
  struct Round;

 public:
  explicit Host(int64_t lease_us = kLeaseUs) : lease_us_(lease_us) {}
  // Requires: it is closed, and no Serve runs.
  ~Host();

  using MakeHandler = std::function<std::unique_ptr<Handler>(ServerNumber server)>;
  // From now on servers may join. `make_handler` must not call the host.
  void Open(MakeHandler make_handler);
  // Ends all memberships, without waiting for leases. No handler is left afterwards.
  void Close();

  // --- switchover
  // Tells the members that a successor follows, and closes. Returns what its Expect takes.
  std::string HandOver();
  // Before Open: these members may come back for what they held. Empty: none.
  void Expect(std::string_view members);
  // A member has taken it again. False: it was not expected, or is too late.
  bool NoteReclaimed(ServerNumber server);
  // Returns when no member can reclaim anything any more.
  void AwaitReclaims();

  // Serves a connection whose first frame is FrameKind::kGreeting, until it ends.
  void Serve(const rpc::Frame& first, rpc::Channel& channel);

  bool has_members() const { return member_count_.load(std::memory_order_relaxed) > 0; }

  // Who is asked.
  struct Audience {
    std::optional<ServerNumber> only;
    std::optional<ServerNumber> except;
  };
  // A question that is under way. It is asked even if nobody waits for the answers.
  using Asked = std::shared_ptr<Round>;
  // Does not wait. Each member gets its questions in the order of these calls.
  Asked Ask(std::string question, Audience audience = {});
  // An answer for each member that was asked: 08006 if it is gone, or was silent for a lease.
  std::vector<Answer> Await(const Asked& asked);

 private:
  Result<std::shared_ptr<Member>> Admit(const Welcome& earlier, rpc::Channel& channel);
  Result<std::shared_ptr<Member>> AddLine(const Greeting& greeting, rpc::Channel& channel);
  // Returns when the lease ends.
  int64_t ServeLease(Member& member, rpc::Channel& channel);
  Status ServeQuestions(Member& member, rpc::Channel& channel);
  Status ServeCalls(Member& member, rpc::Channel& channel);
  // Ends its connections, calls and questions. It keeps what it holds.
  void Disconnect(Member& member) HELIOS_REQUIRES(mutex_);
  void Remove(Member& member, int64_t lease_end_us);

  const int64_t lease_us_;
  sys::Mutex mutex_;  // Guards members and rounds too.
  sys::CondVar changed_;
  MakeHandler make_handler_ HELIOS_GUARDED_BY(mutex_);  // Null: it is closed.
  // Shared with the threads of their connections.
  std::map<ServerNumber, std::shared_ptr<Member>> members_ HELIOS_GUARDED_BY(mutex_);
  ServerNumber last_number_ HELIOS_GUARDED_BY(mutex_) = 0;
  std::map<ServerNumber, uint64_t> expected_ HELIOS_GUARDED_BY(mutex_);  // Their tokens.
  int64_t expected_until_us_ HELIOS_GUARDED_BY(mutex_) = 0;
  std::atomic<size_t> member_count_{0};
};

}  // namespace helios::sessions
