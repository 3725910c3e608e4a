#pragma once

#include <any>
#include <deque>
#include <memory>
#include <mutex>
#include <string>

#include "common/sys/clock.h"
#include "common/sys/thread.h"
#include "protocol/gateway/logins.h"
#include "protocol/gateway/query_run.h"

namespace helios::protocol::gateway {

class QueryTable;

// What an API keeps with a session that Gateway::Borrow lends, such as prepared statements. It ends
// before the session.
struct SessionCache {
  virtual ~SessionCache() = default;
};
using BorrowedWork =
    std::function<Status(compute::Session& session, std::unique_ptr<SessionCache>& cache)>;

// A session that outlives connections. Its queries run one after the other, on threads of the
// gateway; an idle session has none.
//
// Thread safety: all calls, from any thread.
class HeldSession final : public compute::SessionObserver,
                          public std::enable_shared_from_this<HeldSession> {
 public:
  // All of it outlives the session.
  struct Services {
    compute::Engine& engine;
    const Logins& logins;
    QueryTable& queries;
    sys::ElasticPool& threads;
    const sys::Clock& clock;
  };
  HeldSession(const Services& services, Identity identity, compute::SessionOptions options,
              std::any note);
  ~HeldSession() override;

  // The 32 digits of a random UUID, by which the gateway finds it. Whoever knows them has the
  // session.
  const std::string& key() const { return key_; }
  const Identity& identity() const { return identity_; }
  // As Query::note.
  template <typename Note>
  Note* note() const {
    const auto* held = std::any_cast<std::shared_ptr<Note>>(&note_);
    return held == nullptr ? nullptr : held->get();
  }

  struct QueryOptions {
    // A request that repeats the id of one of the last gets that one's query, and runs nothing.
    std::string request_id;
    int64_t timeout_us = 0;  // From now; it then fails with 57014. 0: none.
    std::any note;           // A std::shared_ptr<Note>, for Query::note.
    size_t text_bytes = 0;   // What the work and the note keep of the request.
  };
  // Queues the work. 08006 when the session has ended or the repeated query is forgotten, 53400
  // when too many queries wait.
  Result<QueryPtr> Start(Work work, QueryOptions options);
  // Null: it is none of the last requests.
  QueryPtr FindRequest(std::string_view request_id) const;
  // Cancels its queries with this error and rolls back. Does not wait for a running query.
  void Close(const Status& reason);
  // The same once the queued queries have run.
  void CloseWhenIdle(const Status& reason);

  void OnNotification() override {}
  void OnTerminate(Status reason) override;

 private:
  friend class Gateway;
  friend class QueryRun;
  struct Waiting {
    QueryPtr query;
    Work work;
    int64_t deadline_us;
  };
  struct Facts {
    bool is_ended = false;  // It has no compute::Session any more.
    bool is_busy = false;
    bool is_in_transaction = false;
    int64_t used_us = 0;
  };

  // Errors as of Engine::OpenSession; the session before stays then. Requires: it is busy.
  Status Open(const compute::SessionOptions& options);
  void RunQueue();
  Status TakeTermination();
  // Requires: the mutex is held.
  void CloseLocked(const Status& reason);
  // Makes it busy for the calling thread; false: it is busy already, or closed.
  bool TryTake();
  Status RunBorrowed(const BorrowedWork& work);
  // Ends the busy time, and the session if it is closed. Drops the lock meanwhile.
  void Release(std::unique_lock<std::mutex>& lock);
  // OK, or why it is closed. It counts as a use.
  Status Touch();
  // Enforces deadlines and idle limits, and repeats cancellations that came between statements.
  void Watch(int64_t idle_us_max, int64_t idle_in_transaction_us_max);
  Facts facts() const;

  const Services services_;
  const std::string key_;
  const Identity identity_;
  const compute::SessionOptions options_;
  const std::any note_;
  bool is_lent_ = false;  // To one request after the other. Set before others see the session.

  // Of the thread that has made it busy.
  std::string database_;
  compute::SessionPolicy policy_ = options_.policy;
  std::unique_ptr<compute::Session> session_;
  std::unique_ptr<SessionCache> cache_;

  mutable std::mutex mutex_;  // Guards all below. Taken before a query's.
  Facts facts_{.is_busy = true};
  std::optional<compute::Session::IdleLimit> idle_limit_;
  Status end_reason_;  // OK: it is open.
  bool finishes_queue_ = false;
  std::deque<Waiting> queue_;  // The first one runs.
  compute::Session* borrowed_ = nullptr;
  std::deque<std::pair<std::string, std::weak_ptr<Query>>> requests_;

  // Apart from mutex_, since the engine calls OnTerminate under locks of its own.
  std::mutex termination_mutex_;
  Status termination_;
};
// Shared by the gateway, requests, and the thread that runs its queue.
using SessionPtr = std::shared_ptr<HeldSession>;

}  // namespace helios::protocol::gateway
