// What tells of the group that this server belongs to, and of transactions that it may have seen.
#include "common/types/datetime/epoch.h"
#include "common/types/lsn.h"
#include "dialect/pg/functions/session_call.h"
#include "dialect/pg/functions/slot_functions.h"
#include "query/session/changes/positions.h"

namespace helios::compute {

namespace {

Status IsInRecovery(SessionCall& call) {
  return call.ReturnBool(call.state.storage().is_follower());
}

Status NotDuringRecovery(const SessionCall& call) {
  return Error(ErrorCode::kObjectNotInPrerequisiteState)
      .Message("recovery is in progress")
      .Hint("{}() cannot be executed during recovery.", call.name);
}

Status WrittenPosition(SessionCall& call) {
  if (call.state.storage().is_follower()) return NotDuringRecovery(call);
  HELIOS_TRY(const hidb::ReplicationState state, ReadPositions(call.state.core()));
  return call.ReturnText(EncodeLsn(state.written));
}

// PostgreSQL's NULL where there is nobody to receive from.
Status ReceivedPosition(SessionCall& call) {
  if (!call.state.storage().is_follower()) return call.ReturnNull();
  HELIOS_TRY(const hidb::ReplicationState state, ReadPositions(call.state.core()));
  return call.ReturnText(EncodeLsn(state.written));
}

Status ReplayedPosition(SessionCall& call) {
  if (!call.state.storage().is_follower()) return call.ReturnNull();
  HELIOS_TRY(const hidb::ReplicationState state, ReadPositions(call.state.core()));
  return call.ReturnText(EncodeLsn(state.applied));
}

Status ReplayedTime(SessionCall& call) {
  const hidb::ReplicationState state = call.state.storage().Replication();
  if (!call.state.storage().is_follower() || state.applied_commit_us == 0) {
    return call.ReturnNull();
  }
  return call.ReturnInt8(state.applied_commit_us - kSqlEpochUnixMicros);
}

Status CurrentTransactionId(SessionCall& call) {
  const TxnId txn = call.state.txn().id();
  HELIOS_TRY(call.state.storage().KeepOutcome(txn));
  return call.ReturnInt8(static_cast<int64_t>(txn.value()));
}

Status CurrentTransactionIdIfAssigned(SessionCall& call) {
  if (!call.state.txn().has_id()) return call.ReturnNull();
  return CurrentTransactionId(call);
}

// NULL for those whose number nobody was told, as for old ones in PostgreSQL.
Status StatusOfTransaction(SessionCall& call) {
  const TxnId asked(static_cast<uint64_t>(call.As<int64_t>(0)));
  hidb::StorageService& storage = call.state.storage();
  HELIOS_TRY(const hidb::TransactionOutcome outcome, storage.OutcomeOf(asked));
  switch (outcome) {
    case hidb::TransactionOutcome::kInProgress:
      return call.ReturnText("in progress");
    case hidb::TransactionOutcome::kCommitted:
      return call.ReturnText("committed");
    case hidb::TransactionOutcome::kAborted:
      return call.ReturnText("aborted");
    case hidb::TransactionOutcome::kUnknown:
      break;
  }
  if (!storage.is_follower() && asked >= storage.ListOpenTransactions().next) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("transaction ID {} is in the future", asked.value());
  }
  return call.ReturnNull();
}

}  // namespace

void AddReplicationFunctions(SessionFunctionTable* table) {
  table->insert({{"pg_is_in_recovery", IsInRecovery},
                 {"pg_current_wal_lsn", WrittenPosition},
                 {"pg_current_wal_insert_lsn", WrittenPosition},
                 {"pg_current_wal_flush_lsn", WrittenPosition},
                 {"pg_last_wal_receive_lsn", ReceivedPosition},
                 {"pg_last_wal_replay_lsn", ReplayedPosition},
                 {"pg_last_xact_replay_timestamp", ReplayedTime},
                 {"txid_current", CurrentTransactionId},
                 {"pg_current_xact_id", CurrentTransactionId},
                 {"txid_current_if_assigned", CurrentTransactionIdIfAssigned},
                 {"pg_current_xact_id_if_assigned", CurrentTransactionIdIfAssigned},
                 {"txid_status", StatusOfTransaction},
                 {"pg_xact_status", StatusOfTransaction}});
  AddSlotFunctions(table);
}

}  // namespace helios::compute
