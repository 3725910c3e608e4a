// Locks on ranges of keys.
#include "common/base/codec.h"
#include "storage/txn/internal/lock_types.h"
#include "storage/txn/internal/locked_ranges.h"
#include "storage/txn/lock_table.h"
#include "storage_api/range_locks.h"

namespace helios::txn {

namespace {

std::string RangeLockSuffix(TxnId txn, bool is_exclusive) {
  std::string suffix(1, is_exclusive ? '\1' : '\0');
  AppendBigEndian(&suffix, txn.value());
  return suffix;
}

}  // namespace

Result<bool> LockTable::LockRange(TxnId txn, std::string_view key, bool is_exclusive,
                                  const hidb::LockOptions& options) {
  std::optional<hidb::KeySearch> keys = hidb::DecodeRangeLock(key);
  if (!keys.has_value())
    return Error(ErrorCode::kProtocolViolation).Message("malformed range lock");
  LockedRanges::Request request{txn, std::move(*keys), is_exclusive, {}};
  const LockedRanges::Need need = ranges_->FindNeed(request);
  if (need == LockedRanges::Need::kNothing) return true;
  if (need == LockedRanges::Need::kSpace) request.keys.range = {};
  request.lock = hidb::EncodeRangeLock(request.keys) + RangeLockSuffix(txn, is_exclusive);
  const auto acquire = [&](const std::string& lock, hidb::RowLockMode mode,
                           const hidb::LockOptions& waiting) {
    return Acquire(txn, {LockKind::kRow, hidb::kRangeLockSpace, lock}, static_cast<uint8_t>(mode),
                   waiting);
  };
  HELIOS_TRY(acquire(request.lock, hidb::RowLockMode::kUpdate, {}));
  while (true) {
    const std::string awaited = ranges_->Grant(request);
    if (awaited.empty()) return true;
    const size_t mark = Mark(txn);
    Result<bool> is_free = acquire(awaited, hidb::RowLockMode::kKeyShare, options);
    const bool goes_on = is_free.ok() && *is_free;
    ReleaseTo(txn, goes_on ? mark : mark - 1);
    if (!goes_on) return is_free;
  }
}

void LockTable::FollowRangeLock(TxnId txn, const Lock& lock, bool is_held) {
  if (lock.space != hidb::kRangeLockSpace || lock.kind != LockKind::kRow) return;
  const bool is_exclusive = lock.key.ends_with(RangeLockSuffix(txn, /*is_exclusive=*/true));
  // Else the transaction has only waited for it.
  if (!is_exclusive && !lock.key.ends_with(RangeLockSuffix(txn, /*is_exclusive=*/false))) return;
  std::optional<hidb::KeySearch> keys = hidb::DecodeRangeLock(lock.key);
  if (!keys.has_value()) return;
  const LockedRanges::Request request{txn, std::move(*keys), is_exclusive, lock.key};
  if (is_held) {
    ranges_->Grant(request);
  } else {
    ranges_->Remove(request);
  }
}

}  // namespace helios::txn
