// Transactions of another server: their locks, their writes and their ends.
#include <algorithm>
#include <limits>
#include <utility>

#include "storage_api/index_fill.h"
#include "storage_api/internal/claim_codec.h"
#include "storage_api/internal/commit_codec.h"
#include "storage_api/internal/get_codec.h"
#include "storage_api/internal/lock_codec.h"
#include "storage_api/internal/served_call.h"
#include "storage_api/internal/state_codec.h"
#include "storage_api/internal/value_codec.h"
#include "storage_api/internal/write_codec.h"
#include "storage_api/prepared.h"
#include "storage_api/statements.h"

namespace helios::hidb {
namespace {

// Of calls that only a transaction can make.
Status CheckTransaction(const ServedCall& call) {
  return call.txn().valid() ? Status::Ok() : Malformed("request without a transaction");
}

// --- locks

Status ServeBegin(ServedCall& call) {
  const TxnId txn = call.storage.BeginTransaction(call.request.begin().owner());
  if (!txn.valid()) {
    return Error(ErrorCode::kProtocolViolation)
        .Message("transactions do not begin in this group, but join it");
  }
  call.held.AddTransaction(call.request.number(), txn);
  call.last.mutable_begun()->set_transaction(txn.value());
  call.last.mutable_begun()->set_term(call.term);
  return Status::Ok();
}

Status ServeStatement(ServedCall& call) {
  const messages::StatementRequest& from = call.request.begin_statement();
  StatementRequest request{.txn = call.txn(), .owner = from.owner()};
  HELIOS_TRY(request.horizon, ToEnum(from.horizon(), SnapshotHorizon::kStored));
  for (const messages::TableLockRequest& lock : from.locks()) {
    HELIOS_TRY(const TableLockMode mode, ToEnum(lock.mode(), TableLockMode::kAccessExclusive));
    HELIOS_TRY(LockOptions options, DecodeOptions(lock.options(), call.canceled.get()));
    request.locks.push_back({lock.object(), mode, std::move(options)});
  }
  HELIOS_TRY(call.held.BeginRequest(from.snapshot_number()));
  Result<BegunStatement> begun = call.storage.BeginStatement(request);
  if (begun.ok()) {
    messages::BegunStatement* const out = call.last.mutable_begun_statement();
    out->set_snapshot(begun->snapshot->timestamp());
    call.held.AddSnapshot(from.snapshot_number(), std::move(begun->snapshot));
    if (begun->txn != request.txn) {
      out->mutable_begun()->set_transaction(begun->txn.value());
      out->mutable_begun()->set_term(call.term);
      out->set_lock_mark(call.storage.LockMark(begun->txn));
      call.held.AddTransaction(call.request.number(), begun->txn);
    }
  }
  call.held.EndRequest(from.snapshot_number());
  return begun.status();
}

Status ServeLockRows(ServedCall& call) {
  const messages::LockRowsRequest& from = call.request.lock_rows();
  const std::vector<std::string> keys(from.keys().begin(), from.keys().end());
  HELIOS_TRY(const RowLockRequest request,
             DecodeRowLocks(from, call.txn(), keys, call.canceled.get()));
  HELIOS_TRY(const std::vector<RowLockOutcome> outcomes, call.storage.LockRows(request));
  EncodeOutcomes(outcomes, call.last.mutable_row_locks());
  return Status::Ok();
}

Status ServeLockAndGet(ServedCall& call) {
  const messages::LockAndGetRequest& from = call.request.lock_and_get();
  ReceivedGet received(call.memory);
  HELIOS_TRY(received.Decode(from.read(), call.held));
  const GetRequest& read = received.request();
  if (from.lock().space() != read.table->space) return Malformed("request");
  HELIOS_TRY(const RowLockRequest lock,
             DecodeRowLocks(from.lock(), call.txn(), read.row_keys, call.canceled.get()));
  LockedRows locked;
  HELIOS_TRY(call.storage.LockAndGet(lock, read, &locked));
  HELIOS_TRY(call.held.CheckView(read.view.timestamp));
  messages::LockedRows* const out = call.last.mutable_locked_rows();
  EncodeOutcomes(locked.outcomes, out->mutable_locks());
  EncodeFound(locked.rows, locked.found, out->mutable_rows());
  return Status::Ok();
}

Status ServeClaimKeys(ServedCall& call) {
  const messages::ClaimKeysRequest& from = call.request.claim_keys();
  ReceivedClaims received(call.memory);
  HELIOS_TRY(received.Decode(from));
  // Claims that only lock come without a moment: they read nothing.
  const bool reads = !std::ranges::all_of(received.claims(), &KeyClaim::only_locks);
  if (reads) HELIOS_TRY(call.held.CheckView(received.view().timestamp));
  HELIOS_TRY(RowLockRequest lock,
             DecodeRowLocks(from.lock(), call.txn(), /*keys=*/{}, call.canceled.get()));
  HELIOS_TRY(const TakenKeys taken,
             call.storage.ClaimKeys(std::move(lock), received.claims(), received.view()));
  if (reads) HELIOS_TRY(call.held.CheckView(received.view().timestamp));
  EncodeTaken(taken, call.last.mutable_taken_keys());
  return Status::Ok();
}

Status ServeTableLock(ServedCall& call) {
  const bool awaits = call.request.has_await_table_holders();
  const messages::TableLockRequest& from =
      awaits ? call.request.await_table_holders() : call.request.lock_table();
  HELIOS_TRY(const TableLockMode mode, ToEnum(from.mode(), TableLockMode::kAccessExclusive));
  HELIOS_TRY(const LockOptions options, DecodeOptions(from.options(), call.canceled.get()));
  return awaits ? call.storage.AwaitTableHolders(call.txn(), from.object(), mode, options)
                : call.storage.LockTable(call.txn(), from.object(), mode, options);
}

// --- writes and ends

Status ServeStage(ServedCall& call) {
  WriteSet writes(call.memory);
  HELIOS_TRY(DecodeOwnWrites(call.request.stage().writes(), call.txn(), call.held, &writes));
  if (writes.has_staged()) return Malformed("staged write");
  HELIOS_TRY(call.storage.StageWrites(call.txn(), &writes));
  const auto staged = writes.staged();
  if (staged == nullptr) return Status::Ok();
  call.held.NoteStaged(call.txn(), *staged);
  EncodeStaged(*staged, call.last.mutable_staged());
  return Status::Ok();
}

Status ServeTransactionCommit(ServedCall& call) {
  ReceivedCommit received(call.memory);
  HELIOS_TRY(received.Decode(call.request.commit(), call.txn(), call.held));
  HELIOS_TRY(const Timestamp timestamp, call.storage.Commit(received.request()));
  call.held.NoteCommit(received.request());
  call.held.ForgetTransaction(call.txn());
  call.last.mutable_committed()->set_timestamp(timestamp);
  return Status::Ok();
}

Status ServePrepare(ServedCall& call) {
  const messages::PrepareRequest& from = call.request.prepare();
  WriteSet writes(call.memory);
  HELIOS_TRY(DecodeOwnWrites(from.writes(), call.txn(), call.held, &writes));
  ReadSet reads;
  PrepareRequest request;
  request.txn = call.txn();
  request.owner = from.owner();
  request.gid = from.gid();
  request.note = from.note();
  request.writes = &writes;
  if (from.has_reads()) {
    HELIOS_TRY(DecodeReads(from.reads(), &reads));
    request.reads = &reads;
    request.snapshot = from.reads().snapshot();
  }
  request.count_max = from.count_max();
  request.branches.assign(from.branches().begin(), from.branches().end());
  HELIOS_TRY(call.storage.prepared().Prepare(request));
  // From now on it outlives its server.
  call.held.ForgetTransaction(call.txn());
  return Status::Ok();
}

Status ServeListPrepared(ServedCall& call) {
  HELIOS_TRY(const std::vector<PreparedTransaction> listed, call.storage.prepared().List());
  for (const PreparedTransaction& one : listed) {
    messages::PreparedTransactions::Transaction* const to =
        call.last.mutable_prepared()->add_transactions();
    to->set_transaction(one.txn.value());
    to->set_gid(one.gid);
    to->set_note(one.note);
    to->mutable_branches()->Add(one.branches.begin(), one.branches.end());
  }
  return Status::Ok();
}

Status ServeFillIndex(ServedCall& call) {
  const messages::FillIndexRequest& from = call.request.fill_index();
  std::vector<IndexEntry> entries;
  for (const messages::FillIndexRequest::Entry& entry : from.entries()) {
    if (entry.version() == 0) return Malformed("index entry");
    if (entry.slot() > std::numeric_limits<Slot>::max()) return Malformed("index entry");
    entries.push_back(
        {entry.key(), entry.value(), entry.version(), static_cast<Slot>(entry.slot())});
  }
  // The rows are read at a snapshot that keeps what hides the entries.
  if (IsBeginFill(entries)) HELIOS_TRY(call.held.CheckView(entries[0].version));
  return call.storage.FillIndex(from.index(), entries);
}

}  // namespace

Status ServeLock(ServedCall& call) {
  using messages::Request;
  switch (call.request.call_case()) {
    case Request::kBegin:
      return ServeBegin(call);
    case Request::kBeginStatement:
      return ServeStatement(call);
    case Request::kListLocks: {
      HELIOS_TRY(const LockScope scope,
                 ToEnum(call.request.list_locks().scope(), LockScope::kWaits));
      EncodeLocks(call.storage.Locks(scope), call.last.mutable_locks());
      return Status::Ok();
    }
    case Request::kListOpenTransactions: {
      const OpenTransactions open = call.storage.ListOpenTransactions();
      messages::OpenTransactions* const out = call.last.mutable_open_transactions();
      for (const TxnId txn : open.open) out->add_open(txn.value());
      out->set_next(open.next.value());
      return Status::Ok();
    }
    default:
      break;
  }
  HELIOS_TRY(CheckTransaction(call));
  switch (call.request.call_case()) {
    case Request::kLockRows:
      return ServeLockRows(call);
    case Request::kLockAndGet:
      return ServeLockAndGet(call);
    case Request::kClaimKeys:
      return ServeClaimKeys(call);
    case Request::kLockTable:
    case Request::kAwaitTableHolders:
      return ServeTableLock(call);
    case Request::kLockMark:
      return Status::Ok();  // Each answer has it.
    case Request::kReleaseLocks:
      call.storage.ReleaseLocks(call.txn(), call.request.release_locks().mark());
      return Status::Ok();
    default:
      return UnknownCall();
  }
}

Status ServeCommit(ServedCall& call) {
  using messages::Request;
  switch (call.request.call_case()) {
    case Request::kFillIndex:
      return ServeFillIndex(call);
    case Request::kListPrepared:
      return ServeListPrepared(call);
    case Request::kCommitPrepared:
      return call.storage.prepared().Commit(TxnId(call.request.commit_prepared().transaction()));
    case Request::kRollbackPrepared:
      return call.storage.prepared().Rollback(
          TxnId(call.request.rollback_prepared().transaction()));
    case Request::kOutcomeOf: {
      HELIOS_TRY(const TransactionOutcome outcome,
                 call.storage.OutcomeOf(TxnId(call.request.outcome_of().transaction())));
      call.last.mutable_outcome()->set_outcome(static_cast<uint32_t>(outcome));
      return Status::Ok();
    }
    default:
      break;
  }
  HELIOS_TRY(CheckTransaction(call));
  switch (call.request.call_case()) {
    case Request::kCommit:
      return ServeTransactionCommit(call);
    case Request::kAbort:
      call.held.Abort(call.txn());
      return Status::Ok();
    case Request::kStage:
      return ServeStage(call);
    case Request::kPrepare:
      return ServePrepare(call);
    case Request::kKeepOutcome:
      return call.storage.KeepOutcome(call.txn());
    default:
      return UnknownCall();
  }
}

}  // namespace helios::hidb
