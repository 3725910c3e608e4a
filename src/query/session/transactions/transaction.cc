#include "query/session/transactions/transaction.h"

#include <algorithm>

#include "storage_api/statements.h"

namespace helios::compute {

Transaction::Transaction(hidb::StorageService& storage, uint64_t owner, MemoryTracker* memory,
                         Isolation isolation_in, bool read_only_in, int64_t start_us_in)
    : isolation(isolation_in),
      read_only(read_only_in),
      start_us(start_us_in),
      deferred(memory),
      storage_(storage),
      owner_(owner),
      writes_(memory) {}

Transaction::~Transaction() {
  if (!finished_ && id_.valid()) storage_.Abort(id_);
}

TxnId Transaction::id() {
  if (!id_.valid()) id_ = storage_.BeginTransaction(owner_);
  return id_;
}

void Transaction::BeginLocking() {
  id();
  locks_rows_ = true;
}

bool Transaction::HoldsTable(hidb::SpaceId object, hidb::TableLockMode mode) const {
  return std::ranges::find(tables_, std::pair(object, mode)) != tables_.end();
}

void Transaction::NoteTable(hidb::SpaceId object, hidb::TableLockMode mode) {
  if (tables_.size() < kKnownTablesMax) tables_.emplace_back(object, mode);
}

void Transaction::ReleaseLocksSince(const Savepoint& savepoint) {
  storage_.ReleaseLocks(id_, savepoint.lock_mark);
  tables_.clear();  // Some of them may have come later.
  locked_sequences.clear();
}

void Transaction::ListOpenTransactions() {
  open_transactions_ =
      std::make_unique<const hidb::OpenTransactions>(storage_.ListOpenTransactions());
}

Status Transaction::LockWithSnapshot(hidb::StatementRequest* request) {
  request->txn = id_;
  request->owner = owner_;
  if (locks_rows_) request->horizon = hidb::SnapshotHorizon::kStored;
  HELIOS_TRY(hidb::BegunStatement begun, storage_.BeginStatement(*request));
  id_ = begun.txn;
  early_lease_ = std::move(begun.snapshot);
  early_horizon_ = request->horizon;
  return Status::Ok();
}

Result<Timestamp> Transaction::TakeSnapshot() {
  ran_query = true;
  if (isolation == Isolation::kSerializable && storage_.is_follower()) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("cannot use serializable mode in a hot standby")
        .Detail("\"default_transaction_isolation\" is set to \"serializable\".")
        .Hint(
            "You can use \"SET default_transaction_isolation = 'repeatable read'\" to change the "
            "default.");
  }
  const bool is_read_committed = isolation == Isolation::kReadCommitted;
  // A later statement may ask for those of this snapshot.
  if (!is_read_committed && open_transactions_ == nullptr) ListOpenTransactions();
  const auto horizon = is_read_committed && locks_rows_ ? hidb::SnapshotHorizon::kStored
                                                        : hidb::SnapshotHorizon::kDurable;
  if (early_lease_ != nullptr && early_horizon_ == horizon) {
    lease_ = std::move(early_lease_);
  } else if (lease_ == nullptr || (is_read_committed && !lease_->IsNewest(horizon))) {
    HELIOS_TRY(lease_, storage_.AcquireSnapshot(horizon));
  }
  return lease_->timestamp();
}

Result<std::shared_ptr<hidb::SnapshotLease>> Transaction::TakeReadSnapshot() {
  if (read_lease_ != nullptr) return read_lease_;
  HELIOS_TRY(TakeSnapshot().status());
  if (keeps_read_snapshot) read_lease_ = lease_;
  return lease_;
}

std::optional<Timestamp> Transaction::kept_timestamp() const {
  if (read_lease_ != nullptr) return read_lease_->timestamp();
  if (isolation == Isolation::kReadCommitted || lease_ == nullptr) return std::nullopt;
  return lease_->timestamp();
}

void Transaction::AddSavepoint(std::string name, size_t settings_mark, size_t advisory_lock_mark) {
  savepoints.push_back({.name = std::move(name),
                        .role_change = role_change,
                        .first_command = command_ + 1,
                        .read_only = read_only,
                        .base_catalog = base_catalog,
                        .catalog = catalog,
                        .dropped_count = dropped_spaces.size(),
                        .dropped_column_count = dropped_columns.size(),
                        .new_place_count = new_places.count(),
                        .notify_count = notifies.size(),
                        .listen_count = listens.size(),
                        .constraint_modes = deferred.modes(),
                        .lock_mark = id_.valid() ? storage_.LockMark(id_) : 0,
                        .settings_mark = settings_mark,
                        .advisory_lock_mark = advisory_lock_mark});
}

std::optional<size_t> Transaction::FindSavepoint(std::string_view name) const {
  for (size_t index = savepoints.size(); index > 0; --index) {
    if (savepoints[index - 1].name == name) return index - 1;
  }
  return std::nullopt;
}

void Transaction::RollbackToSavepoint(size_t index, bool keeps_locks) {
  const Savepoint& savepoint = savepoints[index];
  writes_.RollbackTo(savepoint.first_command);
  deferred.RollbackTo(savepoint.first_command);
  deferred.set_modes(savepoint.constraint_modes);
  base_catalog = savepoint.base_catalog;
  catalog = savepoint.catalog;
  dropped_spaces.resize(savepoint.dropped_count);
  dropped_columns.resize(savepoint.dropped_column_count);
  new_places.RollbackTo(savepoint.new_place_count);
  role_change = savepoint.role_change;
  for (; notifies.size() > savepoint.notify_count; notifies.pop_back())
    notified.erase(notifies.back());
  listens.resize(savepoint.listen_count);
  if (id_.valid() && !keeps_locks) ReleaseLocksSince(savepoint);
  savepoints.resize(index + 1);
}

void Transaction::ReleaseFailed() {
  if (finished_ || !id_.valid()) return;
  if (!savepoints.empty()) {
    ReleaseLocksSince(savepoints.back());
    return;
  }
  storage_.Abort(id_);
  finished_ = true;
}

}  // namespace helios::compute
