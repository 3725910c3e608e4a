#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/base/check.h"
#include "common/catalog/snapshot.h"
#include "query/exec/deferred_checks.h"
#include "query/session/deadline_watch.h"
#include "query/session/space_places.h"
#include "storage_api/read_set.h"
#include "storage_api/storage_service.h"
#include "storage_api/write_set.h"

namespace helios::compute {

enum class Isolation : uint8_t { kReadCommitted, kRepeatableRead, kSerializable };

struct PendingNotify {
  std::string channel;
  std::string payload;
  auto operator<=>(const PendingNotify&) const = default;
};

// Everything that one transaction has in hand: its storage transaction, writes, snapshot, private
// catalog, savepoints. Destroying it without a commit aborts it.
//
// Thread safety: none; the session's thread.
class Transaction {
 public:
  // `owner`: as in SessionState::lock_owner.
  Transaction(hidb::StorageService& storage, uint64_t owner, MemoryTracker* memory,
              Isolation isolation, bool read_only, int64_t start_us);
  ~Transaction();

  Isolation isolation;
  bool read_only;
  bool deferrable = false;
  int64_t start_us;  // Microseconds since 2000-01-01 UTC: now().

  // Begins the storage transaction when first asked.
  TxnId id();
  bool has_id() const { return id_.valid(); }
  // Has it lock tables as another owner. Requires: it has no id yet.
  void set_owner(uint64_t owner) {
    HELIOS_CHECK(!has_id());
    owner_ = owner;
  }
  // For statements that lock rows: begins the storage transaction, and from here on snapshots of
  // READ COMMITTED show all that has released its locks.
  void BeginLocking();
  bool has_locked_rows() const { return locks_rows_; }
  // Whether others may wait for its end: it has locked rows, written, or changed the catalog.
  bool MayHoldUpOthers() const { return locks_rows_ || catalog != nullptr || !writes_.empty(); }
  // What is known of its locks on tables, so that its statements need not ask storage again and
  // again. False says nothing.
  bool HoldsTable(hidb::SpaceId object, hidb::TableLockMode mode) const;
  // Requires: only this object gives the lock back.
  void NoteTable(hidb::SpaceId object, hidb::TableLockMode mode);
  hidb::WriteSet& writes() { return writes_; }
  // Null below SERIALIZABLE: nobody asks what was read.
  hidb::ReadSet* reads() { return isolation == Isolation::kSerializable ? &reads_ : nullptr; }
  hidb::CommandId NextCommand() { return ++command_; }
  hidb::CommandId command() const { return command_; }
  // Where the number of the newest command is: statements write under it.
  const hidb::CommandId* newest_command() const { return &command_; }

  // The snapshot for the next statement: in READ COMMITTED a new one if anybody has committed since
  // the last, else the transaction's own.
  Result<Timestamp> TakeSnapshot();
  // Takes the locks of `request`, and in the same call what the next TakeSnapshot gives. Requires:
  // READ
  // COMMITTED, and DropEarlySnapshot before the statement ends.
  Status LockWithSnapshot(hidb::StatementRequest* request);
  void DropEarlySnapshot() { early_lease_.reset(); }
  // SessionPolicy::writes_see_newest: the level is READ COMMITTED, but queries share one snapshot.
  bool keeps_read_snapshot = false;
  bool is_block = false;  // It lasts beyond its first statement.
  // That one, which is taken when first asked for. Without such a level: TakeSnapshot's.
  Result<std::shared_ptr<hidb::SnapshotLease>> TakeReadSnapshot();
  // Of the snapshot that later statements will read too; nothing: there is none.
  std::optional<Timestamp> kept_timestamp() const;
  // Tables that were written on a later snapshot than that of the queries. Their indexes have the
  // entries of one moment in that snapshot, and the changes of another in the writes.
  std::vector<Oid> tables_written_later;
  // Reads from now on what another transaction reads. Requires: REPEATABLE READ or above, and no
  // snapshot yet.
  void AdoptSnapshot(std::shared_ptr<hidb::SnapshotLease> lease) {
    ListOpenTransactions();
    lease_ = std::move(lease);
  }
  bool has_snapshot() const { return lease_ != nullptr; }
  // Keeps the newest snapshot's versions: for executions that outlive their statement.
  std::shared_ptr<hidb::SnapshotLease> lease() const { return lease_; }
  Timestamp snapshot_timestamp() const { return lease_->timestamp(); }
  // Which transactions had not ended before the snapshots that are in use were taken; null: nobody
  // has looked. What an earlier list calls ended is in every later snapshot too, so that an old one
  // is right, if not the best.
  const hidb::OpenTransactions* open_transactions() const { return open_transactions_.get(); }
  // Makes a new list for the next statement's snapshot. Requires: no statement whose snapshot is
  // older will ask for one.
  void ListOpenTransactions();
  // While one lives, statements see all that is committed, whatever the isolation level: DDL that
  // reads the rows of a table which it has locked. A transaction that had no snapshot keeps this
  // one.
  class NewestScope {
   public:
    explicit NewestScope(Transaction& txn)
        : txn_(txn), lease_(std::exchange(txn.lease_, nullptr)) {}
    ~NewestScope() {
      if (lease_ != nullptr) txn_.lease_ = std::move(lease_);
    }
    NewestScope(const NewestScope&) = delete;

   private:
    Transaction& txn_;
    std::shared_ptr<hidb::SnapshotLease> lease_;
  };
  // Transactions of commands that must run before any query (SET TRANSACTION ISOLATION LEVEL).
  bool ran_query = false;

  // --- DDL. The private catalog, or null as long as nothing was changed.
  std::shared_ptr<const catalog::Snapshot> base_catalog;
  std::shared_ptr<const catalog::Snapshot> catalog;
  // Spaces that the commit frees.
  std::vector<hidb::SpaceId> dropped_spaces;
  std::vector<hidb::DroppedColumn> dropped_columns;
  NewPlaces new_places;  // Of tables and indexes that it has made.

  std::optional<Deadline> deadline;  // transaction_timeout

  // Who the session is, as (session role, current role): SET LOCAL ends with the transaction, all
  // of it with a rollback.
  using Roles = std::pair<Oid, Oid>;
  struct RoleChange {
    Roles before;
    Roles lasting;
  };
  std::optional<RoleChange> role_change;

  std::set<Oid> locked_sequences;  // By nextval, which need not ask storage again.

  exec::DeferredChecks deferred;
  std::vector<PendingNotify> notifies;
  std::set<PendingNotify> notified;  // The same, to be searched.
  // LISTEN and UNLISTEN take hold at commit: (channel, listen?); an empty channel is UNLISTEN *.
  std::vector<std::pair<std::string, bool>> listens;

  struct Savepoint {
    std::string name;
    std::optional<RoleChange> role_change;
    hidb::CommandId first_command;
    bool read_only;  // And again once it is released.
    std::shared_ptr<const catalog::Snapshot> base_catalog;
    std::shared_ptr<const catalog::Snapshot> catalog;
    size_t dropped_count;
    size_t dropped_column_count;
    size_t new_place_count;
    size_t notify_count;
    size_t listen_count;
    exec::DeferredChecks::Modes constraint_modes;
    uint64_t lock_mark;
    // Of what the session keeps.
    size_t settings_mark;
    size_t advisory_lock_mark;
    Roles roles = {};  // Set by who made it.
  };
  std::vector<Savepoint> savepoints;
  void AddSavepoint(std::string name, size_t settings_mark, size_t advisory_lock_mark);
  // The position of the newest savepoint of this name, or none.
  std::optional<size_t> FindSavepoint(std::string_view name) const;
  // Undoes what came after savepoint `index`, which stays, and gives back the locks unless
  // `keeps_locks`. The caller rolls its settings and advisory locks back.
  void RollbackToSavepoint(size_t index, bool keeps_locks);

  // After an error in a block: nobody need wait for what will be rolled back. Gives back the locks
  // taken since the newest savepoint, or, without one, ends the storage transaction: then only the
  // destructor may follow.
  void ReleaseFailed();

  // After a successful storage commit: nothing to abort any more.
  void MarkFinished() {
    finished_ = true;
    new_places.Keep();
  }

 private:
  void ReleaseLocksSince(const Savepoint& savepoint);

  hidb::StorageService& storage_;
  uint64_t owner_;
  TxnId id_;
  hidb::WriteSet writes_;
  hidb::ReadSet reads_;
  hidb::CommandId command_ = 0;
  std::shared_ptr<hidb::SnapshotLease> lease_;       // Shared with open cursors.
  std::shared_ptr<hidb::SnapshotLease> read_lease_;  // Likewise.
  std::unique_ptr<hidb::SnapshotLease> early_lease_;
  hidb::SnapshotHorizon early_horizon_ = hidb::SnapshotHorizon::kDurable;
  bool locks_rows_ = false;
  bool finished_ = false;
  // Those of the first tables. With many, a search here would take longer than asking.
  static constexpr size_t kKnownTablesMax = 16;
  std::vector<std::pair<hidb::SpaceId, hidb::TableLockMode>> tables_;
  std::unique_ptr<const hidb::OpenTransactions> open_transactions_;
};

}  // namespace helios::compute
