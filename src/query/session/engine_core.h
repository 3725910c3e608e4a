#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/memory.h"
#include "common/sys/clock.h"
#include "common/sys/encryption.h"
#include "common/sys/mutex.h"
#include "query/exec/progress.h"
#include "query/exec/worker_pool.h"
#include "query/session/access/relation_usage.h"
#include "query/session/access/role_limits.h"
#include "query/session/catalog_store.h"
#include "query/session/database_uses.h"
#include "query/session/deadline_watch.h"
#include "query/session/engine_options.h"
#include "query/session/index_builds.h"
#include "query/session/locks/advisory_locks.h"
#include "query/session/locks/lock_wait_watch.h"
#include "query/session/notification_order.h"
#include "query/session/queries/long_work.h"
#include "query/session/schema_services.h"
#include "query/session/session.h"
#include "query/session/transactions/exported_snapshots.h"

namespace helios::compute {

class SessionCoordinator;
class SessionState;
class StatementStatistics;
class SubscriptionBoard;
struct SenderProgress;

// What pg_stat_activity shows of a session; guarded by SessionRegistry's lock.
struct Activity {
  int32_t process_id = 0;
  Oid role = kInvalidOid;
  std::string user;
  Oid database_oid = kInvalidOid;
  std::string database;     // As the client named it.
  std::string client_host;  // Empty: no TCP connection.
  uint16_t client_port = 0;
  sys::Encryption encryption;
  std::string application_name;
  int64_t start_us = 0;        // Unix microseconds, like those below.
  int64_t transaction_us = 0;  // 0: no transaction.
  int64_t query_us = 0;
  int64_t state_us = 0;
  std::string state;  // "active", "idle", "idle in transaction", ...
  std::string query;
  // Of the plan that runs, which shares it. Null: none does, or it is that of a point statement.
  std::shared_ptr<const exec::Progress> progress;
  // Shared with a replication connection. Null: the session is none.
  std::shared_ptr<const SenderProgress> sender;
};

// The sessions of this engine: for cancel requests, notifications and pg_stat_activity.
//
// Thread safety: all calls, from any thread.
class SessionRegistry {
 public:
  // Process ids have the number of this server. Requires: none was given yet.
  void SetServer(uint32_t server);
  // Gives the session its secret key and its process id, which is `wanted` unless that is 0 or
  // taken. 53300 when there are too many.
  Status Add(SessionState* session, size_t session_count_max, int32_t wanted = 0);
  // A process id that Add gives to nobody else.
  int32_t Reserve();
  void Remove(SessionState* session);

  void Cancel(int32_t process_id, uint32_t secret_key);
  // pg_cancel_backend, pg_terminate_backend; false: there is no such session. `allowed` decides by
  // role.
  bool CancelByPid(int32_t process_id);
  bool TerminateByPid(int32_t process_id);
  // The same for all sessions of a database but one.
  void TerminateIn(Oid database, int32_t except);
  // Ends the sessions that `is_meant` chooses. It must not call the registry.
  void TerminateIf(const std::function<bool(SessionState&)>& is_meant, const Status& reason);
  // The role of a session, or kInvalidOid.
  Oid RoleOf(int32_t process_id);
  std::vector<Activity> Activities();

  // Hands a transaction's notifications, in order, to every session of its database that listens.
  void Deliver(Oid database, const std::vector<Notification>& notifications);

 private:
  // Requires: the mutex is held.
  int32_t NextProcessId();

  sys::Mutex mutex_;
  std::map<int32_t, SessionState*> sessions_;
  uint32_t server_ = 0;
  uint32_t process_count_ = 0;  // Ids that were tried so far.
};

// What all sessions of this server share. Built once; the parts are safe from any thread. What
// concerns the sessions of other compute nodes too goes through `coordinator`, or
// servers/all_servers.h.
struct EngineCore {
  // `schemas_in` outlives it.
  EngineCore(const EngineOptions& options_in, const SchemaServices& schemas_in);
  ~EngineCore();

  const EngineOptions options;
  const SchemaServices& schemas;
  hidb::StorageService& storage;
  const sys::Clock& clock;
  MemoryTracker memory;
  CatalogStore catalog;
  exec::WorkerPool workers;
  RoleShares role_shares;
  LongWork long_work;
  SessionRegistry sessions;
  NotificationOrder notifications;
  DatabaseUses databases;
  AdvisoryLocks advisory_locks;
  DeadlineWatch deadlines;
  IndexBuilds index_builds;
  ExportedSnapshots exported_snapshots;
  const int64_t start_unix_us;

  std::atomic<uint64_t> statements{0};  // Begun since the start.
  RelationUsage usage;
  const std::unique_ptr<StatementStatistics> statement_statistics;
  const std::unique_ptr<SubscriptionBoard> subscriptions;

  const std::unique_ptr<SessionCoordinator> coordinator;  // Uses all of the above.
  LockWaitWatch lock_waits{*this};                        // Looks at all of the above.
};

}  // namespace helios::compute
