#include "query/session/transactions/savepoints.h"

#include <utility>

#include "query/session/compute_nodes/session_coordinator.h"
#include "query/session/foreign_links.h"

namespace helios::compute {

void AddSavepoint(SessionState& state, std::string name) {
  Transaction& txn = state.txn();
  txn.AddSavepoint(std::move(name), state.settings().Mark(),
                   state.core().advisory_locks.Mark(state.process_id()));
  txn.savepoints.back().roles = state.roles();
}

void ReleaseSavepoint(SessionState& state, size_t index) {
  Transaction& txn = state.txn();
  const bool read_only = txn.savepoints[index].read_only;
  if (read_only != txn.read_only) {
    txn.read_only = read_only;
    state.settings().SetInternal("transaction_read_only", read_only ? "on" : "off", /*local=*/true);
  }
  if (ForeignLinks* const links = state.foreign_links()) links->ReleaseSavepoint(index);
  txn.savepoints.resize(index);
}

void RollbackToSavepoint(SessionState& state, Portals& portals, size_t index, bool keeps_locks) {
  Transaction& txn = state.txn();
  const Transaction::Savepoint& savepoint = txn.savepoints[index];
  portals.CloseSince(savepoint.first_command);
  state.settings().RollbackTo(savepoint.settings_mark);
  state.RestoreRoles(savepoint.roles);
  if (!keeps_locks) {
    state.core().coordinator->ReleaseTransactionTo(state.process_id(),
                                                   savepoint.advisory_lock_mark);
  }
  if (ForeignLinks* const links = state.foreign_links()) links->RollbackToSavepoint(index);
  txn.RollbackToSavepoint(index, keeps_locks);
  txn.read_only = state.settings().Bool("transaction_read_only") || state.storage().is_follower();
}

}  // namespace helios::compute
