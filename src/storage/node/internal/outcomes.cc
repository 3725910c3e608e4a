#include "storage/node/internal/outcomes.h"

#include "storage/node/internal/local_keys.h"

namespace helios::storage {
namespace {

constexpr std::string_view kBegun = "b";
constexpr std::string_view kCommitted = "c";
// So many ids later, which takes a week at least, an outcome is forgotten; looked at now and then.
constexpr uint64_t kKeptIds = uint64_t{40'000'000'000};
constexpr uint64_t kSweepInterval = 1024;

}  // namespace

Status Outcomes::Keep(TxnId txn) {
  const std::unique_ptr<kv::WriteBatch> batch = log_.NewBatch();
  {
    const sys::MutexLock lock(mutex_);
    if (!open_.insert(txn.value()).second) return Status::Ok();
    open_count_.store(open_.size(), std::memory_order_release);
    if (kept_count_++ % kSweepInterval == 0 && txn.value() > kKeptIds) {
      batch->DeleteRange(kv::Family::kLocal, OutcomeKey(TxnId(0)),
                         OutcomeKey(TxnId(txn.value() - kKeptIds)));
    }
  }
  batch->Put(kv::Family::kLocal, OutcomeKey(txn), kBegun);
  Status status = log_.Append(batch.get(), {});
  if (!status.ok()) End(txn);
  return status;
}

bool Outcomes::IsKept(TxnId txn) const {
  if (open_count_.load(std::memory_order_acquire) == 0) return false;
  const sys::MutexLock lock(mutex_);
  return open_.contains(txn.value());
}

void Outcomes::AddCommit(TxnId txn, kv::WriteBatch* batch) const {
  if (IsKept(txn)) batch->Put(kv::Family::kLocal, OutcomeKey(txn), kCommitted);
}

Status Outcomes::Resume(TxnId txn) {
  HELIOS_TRY(const hidb::TransactionOutcome outcome, Find(txn));
  if (outcome != hidb::TransactionOutcome::kInProgress) return Status::Ok();
  const sys::MutexLock lock(mutex_);
  open_.insert(txn.value());
  open_count_.store(open_.size(), std::memory_order_release);
  return Status::Ok();
}

void Outcomes::End(TxnId txn) {
  if (open_count_.load(std::memory_order_acquire) == 0) return;
  const sys::MutexLock lock(mutex_);
  open_.erase(txn.value());
  open_count_.store(open_.size(), std::memory_order_release);
}

Result<hidb::TransactionOutcome> Outcomes::Find(TxnId txn) const {
  kv::PinnedValue value;
  HELIOS_TRY(const bool is_known, store_.Get(kv::Family::kLocal, OutcomeKey(txn), &value));
  if (!is_known) return hidb::TransactionOutcome::kUnknown;
  return value.view() == kCommitted ? hidb::TransactionOutcome::kCommitted
                                    : hidb::TransactionOutcome::kInProgress;
}

}  // namespace helios::storage
