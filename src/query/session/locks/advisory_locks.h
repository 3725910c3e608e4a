#pragma once

#include <atomic>
#include <compare>
#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <vector>

#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/sys/mutex.h"
#include "query/session/locks/advisory_waits.h"

namespace helios::compute {

// Locks that applications give a meaning to: pg_advisory_lock and its kind. Held by a session, or
// by its transaction, and counted: a session's locks are given back as often as they were taken.
//
// Thread safety: all calls, from any thread.
class AdvisoryLocks {
 public:
  // One 8-byte key, or two of 4 bytes: the two spaces do not meet. Each database has its own.
  struct Key {
    Oid database = kInvalidOid;
    bool is_pair = false;
    uint64_t value = 0;
    auto operator<=>(const Key&) const = default;  // NOLINT(modernize-use-nullptr): a 0 is meant.
  };
  struct Request {
    Key key;
    bool shared = false;
    bool of_transaction = false;
    bool wait = true;
    int64_t timeout_us = 0;  // lock_timeout; 0: none.
    const std::atomic<bool>* canceled = nullptr;
    // Asked now and then by who waits: whether it waits for itself, through locks of any kind.
    std::function<bool()> is_in_circle;
  };
  // False only when the lock is taken and the request does not wait. 57014, 55P03, 40P01.
  Result<bool> Lock(int32_t process_id, const Request& request);
  // Gives back one of the session's own; false: there is none.
  bool Unlock(int32_t process_id, const Key& key, bool shared);
  // The same for all of them.
  bool UnlockSession(int32_t process_id);
  // All locks of the processes that `is_gone` chooses, also those of their transactions.
  void ReleaseIf(const std::function<bool(int32_t process_id)>& is_gone);
  // How many its transaction holds, and the release of those that came after a mark: for
  // savepoints. 0: of all, at the transaction's end.
  size_t Mark(int32_t process_id);
  void ReleaseTransactionTo(int32_t process_id, size_t mark);

  struct Grant {
    Key key;
    bool shared;
  };
  // --- of prepared transactions, which have no process (prepared_locks.cc)
  // Those of the process's transaction. 0A000 when the session itself holds one of them too.
  Result<std::vector<Grant>> HeldByTransaction(int32_t process_id);
  // The transaction keeps its locks, and the process has them no more.
  void HandOver(int32_t process_id, TxnId prepared);
  // Takes them for a transaction that was prepared before the start.
  void Restore(TxnId prepared, const std::vector<Grant>& grants);
  void ReleasePrepared(TxnId prepared);
  // Those that hold any.
  std::vector<TxnId> ListPrepared();

  // For pg_locks, and for the search for deadlocks. The process ids of prepared transactions are
  // negative, and 0 where they are in the way of others.
  struct State {
    int32_t process_id;
    Key key;
    bool shared;
    bool granted;
  };
  std::vector<State> List();
  // What the processes would have to ask for, in this order, to hold the same elsewhere.
  std::vector<std::pair<int32_t, Request>> ListAsRequests();
  WaitGraph Waits();

 private:
  struct Holds {
    uint32_t session_shared = 0;
    uint32_t session_exclusive = 0;
    bool txn_shared = false;
    bool txn_exclusive = false;
    bool exclusive() const { return session_exclusive > 0 || txn_exclusive; }
    bool any() const { return exclusive() || session_shared > 0 || txn_shared; }
  };
  using Holders = std::map<int32_t, Holds>;

  // All of these with the mutex held.
  std::vector<int32_t> BlockersOf(int32_t process_id, const Key& key, bool shared) const;
  bool IsFree(int32_t process_id, const Key& key, bool shared) const {
    return BlockersOf(process_id, key, shared).empty();
  }
  // The process id that stands for a prepared transaction from now on.
  int32_t AddPrepared(TxnId prepared);
  void DropIfUnused(std::map<Key, Holders>::iterator lock, int32_t process_id);
  // Returns with the mutex held, as it was called, when the lock is free or the wait has failed.
  Status AwaitFree(int32_t process_id, const Request& request, std::unique_lock<sys::Mutex>& lock);

  // Lock order: before all others. One at a time looks for a circle, and leaves it when it finds
  // one, so that no other of it fails too.
  sys::Mutex search_mutex_;
  sys::Mutex mutex_;
  sys::CondVar released_;
  std::map<Key, Holders> locks_;
  std::map<int32_t, std::vector<Grant>> grants_;  // Of transactions, in their order.
  std::atomic<bool> is_used_{false};  // Whether there ever was a lock: most applications take none.
  std::map<uint64_t, int32_t> prepared_;  // By transaction: its process id.
  int32_t last_prepared_id_ = 0;
  std::map<int32_t, Grant> waits_;  // What each waiting process waits for.
};

}  // namespace helios::compute
