#include "query/exec/internal/write/range_locker.h"

#include <algorithm>

#include "common/types/codec/key_codec.h"
#include "storage_api/range_locks.h"
#include "storage_api/storage_service.h"

namespace helios::exec {

void RangeLocker::AddKey(hidb::SpaceId space, const std::string& key) {
  if (key.empty()) return;
  // Keys that count up become one range.
  if (!ranges_.empty() && ranges_.back().space == space && ranges_.back().range.end == key) {
    ranges_.back().range.end = KeyPrefixEnd(key);
  } else {
    Add(space, {key, KeyPrefixEnd(key)});
  }
}

Result<bool> RangeLocker::Take(QueryState& query, const std::string& relation,
                               hidb::RowLockMode mode, hidb::LockWait wait) {
  std::vector<std::string> keys;
  for (const hidb::KeySearch& one : std::exchange(ranges_, {})) {
    if (one.range.end.empty() || one.range.begin < one.range.end)
      keys.push_back(hidb::EncodeRangeLock(one));
  }
  const ExecutionContext& context = query.context;
  hidb::RowLockRequest request{
      .txn = context.txn,
      .space = hidb::kRangeLockSpace,
      .mode =
          mode > hidb::RowLockMode::kShare ? hidb::RowLockMode::kUpdate : hidb::RowLockMode::kShare,
      .options = {wait, context.lock_timeout_us, context.canceled, relation},
      .snapshot = kTimestampMax};
  for (size_t first = 0; first < keys.size(); first += kVectorRowsMax) {
    request.keys = std::span(keys).subspan(first, std::min(kVectorRowsMax, keys.size() - first));
    HELIOS_TRY(const auto outcomes, context.storage->LockRows(request));
    if (std::ranges::any_of(outcomes, &hidb::RowLockOutcome::skipped)) return false;
  }
  return true;
}

}  // namespace helios::exec
