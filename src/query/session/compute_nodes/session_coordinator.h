#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/ids.h"
#include "common/base/status.h"
#include "query/session/database_uses.h"
#include "query/session/locks/advisory_locks.h"
#include "query/session/locks/advisory_waits.h"
#include "query/session/session.h"
#include "storage_api/storage_service.h"

namespace helios::compute {

struct EngineCore;

// Keeps new sessions of all servers out of a database while it lives.
class DatabaseClaim {
 public:
  virtual ~DatabaseClaim() = default;
  // As DatabaseUses::Claim::CountOthers.
  virtual Result<size_t> CountOthers(size_t own_count, const std::atomic<bool>& canceled) = 0;
};

// The commit of a transaction that notifies: made right before it. Later commits that notify wait
// for its end. If it ends without a call, the transaction has not committed.
class NotifyingCommit {
 public:
  virtual ~NotifyingCommit() = default;
  // The transaction has committed at `timestamp`; 0: it wrote nothing. Returns when the listeners
  // of all servers have the notifications. Requires: it holds no locks any more.
  virtual void Deliver(Timestamp timestamp) = 0;
  // Nobody knows whether it has committed. Ends the sessions that listen to its channels: their
  // clients must not believe that nothing has happened.
  virtual void Doubt() = 0;
};

// What exists once for all sessions of a cluster (docs/adr/0069-a-hub-for-sessions.md). It lies in
// the engine of the server that leads group 0. The engines of other compute nodes reach it over the
// network, and their calls fail with 57P01 once they have lost it. A call without a result needs no
// error then: the coordinator takes back all that they held.
//
// Thread safety: all calls, from any thread; those for one process one at a time.
class SessionCoordinator {
 public:
  virtual ~SessionCoordinator() = default;

  // Before the first session. Errors as of sessions::Link::Join.
  virtual Status Start() = 0;
  // The number of this server.
  virtual uint32_t server() const = 0;
  // OK: the sessions of this server still hold what they have taken.
  virtual Status CheckLease() const = 0;
  // Between these two, the session has a transaction or temporary tables, and cannot outlive a
  // failover of the metadata group. NoteBusy waits while this server looks for the next leader.
  virtual void NoteBusy(int32_t /*process_id*/) {}
  virtual void NoteIdle(int32_t /*process_id*/) {}

  // --- advisory locks, as of AdvisoryLocks. That of EngineCore knows what this server's sessions
  // hold, and may be read for marks and for HeldByTransaction.
  // Sets `is_in_circle` itself.
  virtual Result<bool> Lock(int32_t process_id, AdvisoryLocks::Request request) = 0;
  virtual bool Unlock(int32_t process_id, const AdvisoryLocks::Key& key, bool shared) = 0;
  virtual void UnlockSession(int32_t process_id) = 0;
  virtual void ReleaseTransactionTo(int32_t process_id, size_t mark) = 0;
  virtual Status HandOver(int32_t process_id, TxnId prepared) = 0;
  virtual void ReleasePrepared(TxnId prepared) = 0;
  virtual Result<std::vector<AdvisoryLocks::State>> ListLocks() = 0;
  virtual WaitGraph Waits() = 0;

  // --- databases, as of DatabaseUses
  virtual Status EnterDatabase(Oid database) = 0;
  virtual void LeaveDatabase(Oid database) = 0;
  // Waits for the claims that are in the way. 57014.
  virtual Result<std::unique_ptr<DatabaseClaim>> ClaimDatabase(
      Oid database, DatabaseUses::Purpose purpose, const std::atomic<bool>& canceled) = 0;

  // 54000 when the notifications are too many for one message.
  virtual Result<std::unique_ptr<NotifyingCommit>> BeginNotifying(
      Oid database, std::vector<Notification> notifications) = 0;
  // A lease of this server on a snapshot that another one keeps. Null: nobody keeps it any more.
  virtual Result<std::shared_ptr<hidb::SnapshotLease>> HoldSnapshot(Timestamp timestamp) = 0;

  // --- questions to the other servers: all_servers.h has them
  // True: there are no others.
  virtual bool is_alone() const = 0;
  // An answer for each other server, or for `only`: 08006 if it is silent.
  virtual Result<std::vector<Result<std::string>>> AskOthers(std::string question,
                                                             std::optional<uint32_t> only) = 0;
};

// The one that EngineOptions::coordinator of `core` asks for. Does not use `core` before Start.
std::unique_ptr<SessionCoordinator> MakeSessionCoordinator(EngineCore& core);

// The upper bits of a process id are the number of its server.
inline constexpr int kProcessIdBits = 22;
constexpr uint32_t ServerOfProcess(int32_t process_id) {
  return static_cast<uint32_t>(process_id) >> kProcessIdBits;
}

}  // namespace helios::compute
