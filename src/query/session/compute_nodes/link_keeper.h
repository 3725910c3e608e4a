#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <set>

#include "cluster/sessions/link.h"
#include "query/session/compute_nodes/calls.h"

namespace helios::compute {

struct EngineCore;

template <typename Call>
Result<typename Call::Reply> CallCoordinator(sessions::Link& link, Call call,
                                             const std::atomic<bool>* canceled = nullptr) {
  HELIOS_TRY(const std::string reply,
             link.Call(sessions::Encode(coordinator_call::Any(std::move(call))), canceled));
  return sessions::Decode<typename Call::Reply>(reply);
}

// Keeps a compute node joined to whichever server leads the metadata group
// (docs/adr/0100-switchover.md).
//
// - After a switchover it reclaims what the sessions hold, and they notice nothing.
// - After any other loss it ends the sessions that held something, and then takes new leases.
// - If that takes more than sessions::kRejoinUs, it gives the engine up.
//
// Thread safety: all calls, from any thread.
class LinkKeeper {
 public:
  using LinkPtr = std::shared_ptr<sessions::Link>;  // Shared with the calls that use it.

  // What the sessions hold beside their advisory locks.
  struct Holdings {
    std::multiset<Oid> databases;
    std::set<int32_t> busy;  // As SessionCoordinator::NoteBusy says.
    // Neither can be reclaimed: advisory locks on their way to a prepared transaction, and claims
    // on databases.
    std::set<int32_t> preparing;
    size_t claim_count = 0;
  };

  explicit LinkKeeper(EngineCore& core) : core_(core) {}
  ~LinkKeeper();
  Status Start();

  uint32_t server() const { return server_; }
  // Waits during a switchover. The link may be lost.
  LinkPtr Current();
  void NoteBusy(int32_t process_id);
  // Changes the holdings, or the engine's advisory locks. Returns the link that has to be told;
  // later ones learn it by themselves.
  LinkPtr Change(const std::function<void(Holdings&)>& change);

  // Makes a call, again if a switchover cuts it off. `keep` notes what a link has granted, before
  // anybody reclaims.
  template <typename Call, typename Keep>
  Result<typename Call::Reply> Take(const Call& call, const std::atomic<bool>* canceled,
                                    const Keep& keep) {
    while (true) {
      const LinkPtr link = Current();
      Result<typename Call::Reply> reply = CallCoordinator(*link, call, canceled);
      const sys::MutexLock lock(mutex_);
      if (is_lost_) return sessions::Lost();
      if (link != link_ || (link->has_successor() && reply.status().Is(ErrorCode::kAdminShutdown)))
        continue;
      if (reply.ok()) keep(holdings_, link, *reply);
      return reply;
    }
  }
  template <typename Call>
  Result<typename Call::Reply> Ask(const Call& call) {
    return Take(call, nullptr, [](auto&&...) {});
  }

 private:
  Result<LinkPtr> Join();
  void Run();
  // Calls `attempt` until it succeeds, or fails with F0000.
  Status Persist(int64_t deadline_us, const std::function<Status()>& attempt);
  Status Rejoin(bool is_switchover);
  Status Recover(const Status& cause, int64_t deadline_us);
  Status EndHolders();

  EngineCore& core_;
  std::atomic<uint32_t> server_{0};
  std::atomic<bool> is_stopping_{false};
  sessions::Welcome name_;  // Of the newest link; the thread's.
  sys::Mutex start_mutex_;  // Questions wait for it: answers name this server.
  sys::Mutex mutex_;
  sys::CondVar changed_;
  Holdings holdings_ HELIOS_GUARDED_BY(mutex_);
  bool is_lost_ HELIOS_GUARDED_BY(mutex_) = false;  // What the sessions held is gone.
  bool has_given_up_ HELIOS_GUARDED_BY(mutex_) = false;
  LinkPtr link_;  // Only the thread changes it, under the mutex.
  sys::Thread thread_;
};

}  // namespace helios::compute
