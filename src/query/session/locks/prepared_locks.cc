// Advisory locks of transactions that are prepared. A negative process id stands for each.
#include <mutex>
#include <utility>

#include "query/session/locks/advisory_locks.h"

namespace helios::compute {

Result<std::vector<AdvisoryLocks::Grant>> AdvisoryLocks::HeldByTransaction(int32_t process_id) {
  std::vector<Grant> held;
  if (!is_used_.load(std::memory_order_relaxed)) return held;
  const std::lock_guard lock(mutex_);
  const auto grants = grants_.find(process_id);
  if (grants == grants_.end()) return held;
  for (const Grant& grant : grants->second) {
    const Holds& holds = locks_.at(grant.key).at(process_id);
    if (holds.session_shared > 0 || holds.session_exclusive > 0) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message(
              "cannot PREPARE while holding both session-level and transaction-level locks on the "
              "same object");
    }
    held.push_back(grant);
  }
  return held;
}

int32_t AdvisoryLocks::AddPrepared(TxnId prepared) {
  prepared_[prepared.value()] = --last_prepared_id_;
  return last_prepared_id_;
}

void AdvisoryLocks::HandOver(int32_t process_id, TxnId prepared) {
  if (!is_used_.load(std::memory_order_relaxed)) return;
  const std::lock_guard lock(mutex_);
  const auto grants = grants_.find(process_id);
  if (grants == grants_.end()) return;
  const int32_t owner = AddPrepared(prepared);
  for (const Grant& grant : grants->second) {
    const auto entry = locks_.find(grant.key);
    Holds& before = entry->second[process_id];
    Holds& now = entry->second[owner];
    (grant.shared ? before.txn_shared : before.txn_exclusive) = false;
    (grant.shared ? now.txn_shared : now.txn_exclusive) = true;
    DropIfUnused(entry, process_id);
  }
  std::vector<Grant> moved = std::move(grants->second);
  grants_.erase(grants);
  grants_.emplace(owner, std::move(moved));
}

void AdvisoryLocks::Restore(TxnId prepared, const std::vector<Grant>& grants) {
  if (grants.empty()) return;
  const std::lock_guard lock(mutex_);
  is_used_ = true;
  const int32_t owner = AddPrepared(prepared);
  for (const Grant& grant : grants) {
    Holds& holds = locks_[grant.key][owner];
    (grant.shared ? holds.txn_shared : holds.txn_exclusive) = true;
  }
  grants_.emplace(owner, grants);
}

void AdvisoryLocks::ReleasePrepared(TxnId prepared) {
  if (!is_used_.load(std::memory_order_relaxed)) return;
  int32_t owner = 0;
  {
    const std::lock_guard lock(mutex_);
    const auto found = prepared_.find(prepared.value());
    if (found == prepared_.end()) return;
    owner = found->second;
    prepared_.erase(found);
  }
  ReleaseTransactionTo(owner, 0);
}

std::vector<TxnId> AdvisoryLocks::ListPrepared() {
  const std::lock_guard lock(mutex_);
  std::vector<TxnId> listed;
  for (const auto& [txn, process_id] : prepared_) listed.emplace_back(txn);
  return listed;
}

}  // namespace helios::compute
