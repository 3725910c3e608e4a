// PREPARE TRANSACTION: the first phase of a two-phase commit
// (docs/adr/0043-prepared-transactions.md).
#include <algorithm>
#include <utility>
#include <vector>

#include "common/catalog/objects.h"
#include "query/session/catalog_store.h"
#include "query/session/changes/change_writer.h"
#include "query/session/compute_nodes/session_coordinator.h"
#include "query/session/foreign_links.h"
#include "query/session/transactions/prepared_transactions.h"
#include "query/session/transactions/transaction_block.h"
#include "storage_api/prepared.h"

namespace helios::compute {
namespace {

// With PostgreSQL's closing zero byte.
constexpr size_t kGidBytesMax = 200;

Status CannotPrepare(std::string_view reason) {
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("cannot PREPARE a transaction that has {}", reason);
}

Status CheckGid(const std::string& gid, int64_t count_max) {
  if (gid.size() >= kGidBytesMax) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("transaction identifier \"{}\" is too long", gid);
  }
  if (count_max > 0) return Status::Ok();
  return Error(ErrorCode::kObjectNotInPrerequisiteState)
      .Message("prepared transactions are disabled")
      .Hint(
          "Start the server with --max-prepared-transactions, or set max_prepared_transactions in "
          "the "
          "section [limits] of its configuration file.");
}

}  // namespace

Result<bool> TransactionBlock::Prepare(const std::string& gid) {
  if (has_failed()) {
    Rollback();
    return false;
  }
  if (!is_explicit()) {
    state_.SendNotice(Notice::Severity::kWarning, "25P01", "there is no transaction in progress");
    // Between the statements of one simple query, it prepares what they have done so far.
    if (!state_.has_txn() || !(state_.txn().ran_query || state_.txn().has_id())) return false;
  }
  if (Status status = PrepareWrites(gid); !status.ok()) {
    status = state_.cancellation().Explain(std::move(status));
    Rollback();
    return status;
  }
  Transaction& txn = state_.txn();
  txn.MarkFinished();
  // What SET has changed is the session's, and stays.
  if (txn.role_change.has_value()) state_.RestoreRoles(txn.role_change->lasting);
  portals_.CloseAtCommit();
  state_.settings().Commit();
  Finish();
  return true;
}

Result<bool> TransactionBlock::UsesTemporaryObjects() {
  Transaction& txn = state_.txn();
  const Oid schema = catalog_.temporary_schema();
  if (schema == kInvalidOid) return false;
  if (txn.catalog != nullptr) {
    const CatalogChanges changes = DiffSnapshots(*txn.base_catalog, *txn.catalog);
    const auto is_temporary = [schema](const std::shared_ptr<const catalog::Object>& object) {
      return object->schema == schema;
    };
    if (std::ranges::any_of(changes.put, is_temporary) ||
        std::ranges::any_of(changes.removed, is_temporary)) {
      return true;
    }
  }
  if (!txn.has_id()) return false;
  // Whoever reads or writes a table has locked it.
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog_.Current();
  const std::vector<hidb::LockState> locks = state_.storage().Locks(hidb::LockScope::kAll);
  return std::ranges::any_of(locks, [&](const hidb::LockState& lock) {
    if (lock.who.txn != txn.id() || lock.object == 0) return false;
    const catalog::Object* const object = snapshot->Find(lock.object);
    return object != nullptr && object->schema == schema;
  });
}

Status TransactionBlock::CheckPreparable() {
  Transaction& txn = state_.txn();
  HELIOS_TRY(const bool uses_temporary, UsesTemporaryObjects());
  if (uses_temporary) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("cannot PREPARE a transaction that has operated on temporary objects");
  }
  if (state_.foreign_links() != nullptr && state_.foreign_links()->has_transactions()) {
    return CannotPrepare("operated on postgres_fdw foreign tables");
  }
  if (txn.has_snapshot() && state_.core().exported_snapshots.IsExported(txn.lease())) {
    return CannotPrepare("exported snapshots");
  }
  return Status::Ok();
}

Status TransactionBlock::PrepareWrites(const std::string& gid) {
  Transaction& txn = state_.txn();
  if (!txn.deferred.empty()) {
    HELIOS_TRY(exec::ExecutionContext context, runner_.MakeExecutionContext({}));
    HELIOS_TRY(txn.deferred.Run(std::move(context), /*all=*/true));
  }
  HELIOS_TRY(
      portals_.HoldCursors([](Portal&) { return CannotPrepare("created a cursor WITH HOLD"); }));
  HELIOS_TRY(CheckPreparable());
  const int64_t count_max = state_.settings().Integer("max_prepared_transactions");
  HELIOS_TRY(CheckGid(gid, count_max));
  if (!txn.notifies.empty() || !txn.listens.empty()) {
    return CannotPrepare("executed LISTEN, UNLISTEN, or NOTIFY");
  }
  const bool has_ddl =
      txn.catalog != nullptr && !DiffSnapshots(*txn.base_catalog, *txn.catalog).empty();
  if (has_ddl || !txn.dropped_spaces.empty() || !txn.dropped_columns.empty()) {
    return CannotPrepare("changed the schema, or truncated a table");
  }

  SessionCoordinator& coordinator = *state_.core().coordinator;
  HELIOS_TRY(coordinator.CheckLease());
  PreparedNote note{.owner = state_.role(),
                    .database = state_.database_oid(),
                    .prepared_us = state_.NowMicros(),
                    .advisory_locks = {}};
  HELIOS_TRY(note.advisory_locks,
             state_.core().advisory_locks.HeldByTransaction(state_.process_id()));
  HELIOS_TRY(runner_.changes().Seal());
  hidb::PrepareRequest request;
  request.txn = txn.id();
  request.owner = SessionState::LockOwner(/*process_id=*/0, state_.database_oid());
  request.gid = gid;
  request.note = EncodeNote(note);
  request.writes = &txn.writes();
  request.count_max = static_cast<size_t>(count_max);
  if (txn.has_snapshot()) {
    request.reads = txn.reads();
    request.snapshot = txn.snapshot_timestamp();
  }
  // Before others can end it: they release these locks.
  HELIOS_TRY(coordinator.HandOver(state_.process_id(), request.txn));
  Status status = state_.storage().prepared().Prepare(request);
  if (!status.ok()) coordinator.ReleasePrepared(request.txn);
  return status;
}

}  // namespace helios::compute
