#include "query/session/locks/kept_table_locks.h"

#include "query/session/compute_nodes/session_coordinator.h"
#include "query/session/engine_core.h"
#include "query/session/locks/advisory_locks.h"
#include "query/session/session_state.h"

namespace helios::compute {

namespace {

// A failover loses the locks. It ends the idle sessions that hold an advisory lock, so these share
// one.
constexpr AdvisoryLocks::Key kKeepsTables = {kInvalidOid, /*is_pair=*/false, 0};

}  // namespace

KeptTableLocks::KeptTableLocks(SessionState& state)
    : state_(state), txn_(state.storage().BeginTransaction(state.lock_owner())) {}

KeptTableLocks::~KeptTableLocks() {
  state_.storage().Abort(txn_);
  if (is_marked_)
    state_.core().coordinator->Unlock(state_.process_id(), kKeepsTables, /*shared=*/true);
}

Status KeptTableLocks::Add(Oid table, const std::string& name, bool is_exclusive) {
  if (!is_marked_) {
    AdvisoryLocks::Request request;
    request.key = kKeepsTables;
    request.shared = request.wait = true;
    request.canceled = &state_.canceled();
    HELIOS_TRY(is_marked_,
               state_.core().coordinator->Lock(state_.process_id(), std::move(request)));
  }
  return state_.storage().LockTable(
      txn_, table,
      is_exclusive ? hidb::TableLockMode::kAccessExclusive : hidb::TableLockMode::kShare,
      {.timeout_us = state_.settings().run().lock_timeout_us,
       .canceled = &state_.canceled(),
       .relation = name});
}

}  // namespace helios::compute
