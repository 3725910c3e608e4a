#pragma once

#include <condition_variable>
#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "protocol/gateway/held_session.h"
#include "protocol/gateway/logins.h"
#include "protocol/gateway/query_table.h"
#include "protocol/http/router.h"

namespace helios::protocol::gateway {

// What the APIs over HTTP share: logins, sessions that outlive connections, and queries that
// outlive requests.
//
// Thread safety: all calls, from any thread. Lifetime: engine, spill area and clock outlive it.
class Gateway {
 public:
  struct Options {
    Logins::Options logins;
    QueryTable::Options queries;
    // At this bound, the user with most sessions loses the one that has been idle for longest.
    size_t session_count_max = 4096;
    size_t thread_count_max = 256;  // For queries. More of them wait for their turn.
    int64_t idle_us_max = 4 * 3600 * sys::kMicrosPerSecond;
    // A client that vanishes closes no connection that could tell, and its locks hold up others.
    int64_t idle_in_transaction_us_max = 900 * sys::kMicrosPerSecond;
    int64_t lent_idle_us_max = 10 * sys::kMicrosPerSecond;
  };
  Gateway(compute::Engine& engine, exec::SpillArea& spill, const sys::Clock& clock,
          Options options);
  ~Gateway();

  const Logins& logins() const { return logins_; }
  QueryTable& queries() { return queries_; }

  // The user of `options` becomes the identity's. `note`: a std::shared_ptr<Note>, for
  // HeldSession::note. Errors as of Logins::Admit and Engine::OpenSession.
  Result<SessionPtr> OpenSession(Identity identity, compute::SessionOptions options,
                                 std::any note = {});
  // 08006 when there is none, or the reason why it has just ended. 28P01 when its token does not
  // hold any more, which ends it.
  Result<SessionPtr> FindSession(std::string_view key);

  // For APIs without sessions: runs the work on this thread, in a session of this user and
  // database that earlier requests may have had. `options` count only for a new one. A session that
  // the work leaves in a transaction is closed. Errors: the work's, and those of OpenSession.
  Status Borrow(const Identity& identity, const compute::SessionOptions& options,
                const BorrowedWork& work);

  // Ends all sessions with this error, and returns when they are gone. Their queries may run on for
  // `grace_us`, and are then canceled. Requires: the engine opens no more sessions.
  void EndSessions(const Status& reason, int64_t grace_us);
  // Enforces all limits of time. A thread of the gateway calls it several times a second.
  void Watch();
  size_t session_count() const;

 private:
  // Gives a session that is busy for the caller.
  Result<SessionPtr> Open(Identity identity, compute::SessionOptions options, std::any note,
                          bool is_lent);
  Status MakeRoom();
  std::vector<SessionPtr> AllSessions() const;

  const sys::Clock& clock_;
  const Options options_;
  const Logins logins_;
  QueryTable queries_;
  sys::ElasticPool threads_;
  const HeldSession::Services services_;

  mutable std::mutex mutex_;  // Guards all below. Taken before a session's.
  std::condition_variable changed_;
  std::map<std::string, SessionPtr, std::less<>> sessions_;      // By key.
  std::multimap<std::pair<Oid, std::string>, SessionPtr> lent_;  // By role and database.
  bool is_stopping_ = false;
  sys::Thread watcher_;
};

}  // namespace helios::protocol::gateway
