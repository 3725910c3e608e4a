// The locks of transactions on rows and tables, as the compute role asks for them.
#include <optional>
#include <utility>

#include "storage/node/internal/across_groups.h"
#include "storage/node/internal/row_reader.h"
#include "storage/node/internal/staged_registry.h"
#include "storage/node/node.h"
#include "storage/txn/lock_table.h"
#include "storage_api/key_claims.h"

namespace helios::storage {

TxnId Node::BeginTransaction(uint64_t owner) {
  // Transactions of data groups begin in group 0, and join them.
  return is_data_group() ? TxnId() : locks_->Begin(owner);
}

hidb::OpenTransactions Node::ListOpenTransactions() { return locks_->ListOpen(); }

Result<std::vector<hidb::RowLockOutcome>> Node::LockRows(const hidb::RowLockRequest& request) {
  std::optional<RemoteTxns::Call> call;
  if (is_data_group()) {
    HELIOS_TRY(call, across_groups_->Enter(request.txn));
  }
  std::vector<hidb::RowLockOutcome> outcomes(request.keys.size());
  for (size_t index = 0; index < request.keys.size(); ++index) {
    if (request.is_covered) break;
    HELIOS_TRY(const bool granted, locks_->LockRow(request.txn, request.space, request.keys[index],
                                                   request.mode, request.options));
    outcomes[index].skipped = !granted;
  }
  if (request.snapshot == kTimestampMax) return outcomes;
  if (is_data_group()) {
    // Weak locks do not exclude all changes of a row.
    const ReadArea area{.space = request.space, .keys = request.keys};
    HELIOS_TRY(across_groups_->FinishBranches({&area, 1}, 0));
  }
  HELIOS_TRY(const std::vector<Timestamp> newest,
             NewestCommitted(*store_, *row_cache_, request.space, request.keys, *staged_,
                             request.snapshot));
  for (size_t index = 0; index < outcomes.size(); ++index) {
    outcomes[index].changed = !outcomes[index].skipped && newest[index] > request.snapshot;
  }
  return outcomes;
}

Status Node::LockAndGet(const hidb::RowLockRequest& lock, const hidb::GetRequest& read,
                        hidb::LockedRows* out) {
  const size_t mark = locks_->Mark(lock.txn);
  HELIOS_TRY(out->outcomes, LockRows(lock));
  HELIOS_TRY(Get(read, &out->rows, &out->found));
  if (out->rows.row_count() > 0) return Status::Ok();
  ReleaseLocks(lock.txn, mark);
  // A remote transaction without locks may end unseen, and what has removed the rows must be
  // durable by then.
  return is_data_group() ? AwaitAllStored() : Status::Ok();
}

Result<hidb::TakenKeys> Node::ClaimKeys(hidb::RowLockRequest lock,
                                        std::span<const hidb::KeyClaim> claims,
                                        const hidb::ReadView& view) {
  return hidb::ClaimsInTurn(*this, view).Run(std::move(lock), claims);
}

Status Node::LockTable(TxnId txn, hidb::SpaceId object, hidb::TableLockMode mode,
                       const hidb::LockOptions& options) {
  std::optional<RemoteTxns::Call> call;
  if (is_data_group()) {
    HELIOS_TRY(call, across_groups_->Enter(txn));
  }
  return locks_->LockObject(txn, object, mode, options);
}

Status Node::AwaitTableHolders(TxnId txn, hidb::SpaceId object, hidb::TableLockMode mode,
                               const hidb::LockOptions& options) {
  return locks_->AwaitHolders(txn, object, mode, options);
}

std::vector<hidb::LockState> Node::Locks(hidb::LockScope scope) { return locks_->List(scope); }

uint64_t Node::LockMark(TxnId txn) { return locks_->Mark(txn); }

void Node::ReleaseLocks(TxnId txn, uint64_t mark) {
  if (!is_data_group()) return locks_->ReleaseTo(txn, mark);
  // Of one that has ended here, there is nothing to release. A prepared one keeps its locks.
  const Result<RemoteTxns::Call> call = across_groups_->Enter(txn);
  if (call.ok()) locks_->ReleaseTo(txn, mark);
}

}  // namespace helios::storage
