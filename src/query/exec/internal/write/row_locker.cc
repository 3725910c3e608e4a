#include "query/exec/internal/write/row_locker.h"

#include <algorithm>
#include <utility>

#include "query/exec/internal/write/range_locker.h"

namespace helios::exec {
namespace {

// Whoever locks rows holds RowShare on their table: kExclusive keeps them away too. Those who only
// share keys need not care for other lockers, but for writers.
hidb::TableLockMode TableModeFor(hidb::RowLockMode mode) {
  return mode == hidb::RowLockMode::kKeyShare ? hidb::TableLockMode::kShare
                                              : hidb::TableLockMode::kExclusive;
}

}  // namespace

hidb::RowLockRequest RowLocker::Request(hidb::SpaceId space,
                                        std::span<const std::string> keys) const {
  hidb::RowLockRequest request;
  request.txn = query_.context.txn;
  request.space = space;
  request.keys = keys;
  request.options.timeout_us = query_.context.lock_timeout_us;
  request.options.canceled = query_.context.canceled;
  request.options.relation = name_;
  return request;
}

Result<bool> RowLocker::Escalate(size_t key_count, hidb::TableLockMode mode) {
  key_count_ += key_count;
  if (table_lock_ < mode) {
    if (key_count_ < next_try_) return false;
    next_try_ = key_count_ + kTryKeys;
  }
  // Also when it was granted: a portal may outlive the savepoint that it was granted under.
  return LockTable(mode);
}

Result<bool> RowLocker::LockTable(hidb::TableLockMode mode) {
  hidb::LockOptions options;
  options.wait = hidb::LockWait::kNoWait;
  options.relation = name_;
  Status status = query_.context.storage->LockTable(query_.context.txn, table_, mode, options);
  if (status.Is(ErrorCode::kLockNotAvailable)) {
    table_lock_ = hidb::TableLockMode::kAccessShare;
    return false;
  }
  HELIOS_TRY(std::move(status));
  table_lock_ = std::max(table_lock_, mode);
  return true;
}

Result<bool> RowLocker::LockRanges(hidb::SpaceId space, std::span<const std::string> keys,
                                   hidb::RowLockMode mode, hidb::LockWait wait) {
  if (!locks_ranges() || mode == hidb::RowLockMode::kKeyShare) return true;
  RangeLocker ranges;
  ranges.AddKeys(space, keys);
  return ranges.Take(query_, name_, mode, wait);
}

Status RowLocker::LockNew(hidb::SpaceId space, std::span<const std::string> keys,
                          hidb::RowLockMode mode) {
  if (keys.empty()) return Status::Ok();
  if (mode == hidb::RowLockMode::kUpdate) HELIOS_TRY(LockRanges(space, keys, mode));
  constexpr auto kTableMode = hidb::TableLockMode::kShareRowExclusive;
  HELIOS_TRY(bool is_covered,
             Escalate(mode == hidb::RowLockMode::kUpdate ? keys.size() : 0, kTableMode));
  if (is_covered) return Status::Ok();
  hidb::RowLockRequest request = Request(space, keys);
  request.mode = mode;
  request.snapshot = kTimestampMax;
  Status status = query_.context.storage->LockRows(request).status();
  if (!status.Is(ErrorCode::kOutOfMemory)) return status;
  HELIOS_TRY(is_covered, LockTable(kTableMode));
  return is_covered ? Status::Ok() : status;
}

Result<hidb::TakenKeys> RowLocker::Claim(std::span<const hidb::KeyClaim> claims,
                                         const hidb::ReadView& view) {
  if (locks_ranges()) {
    RangeLocker ranges;
    for (const hidb::KeyClaim& claim : claims) ranges.AddKeys(claim.space, claim.keys);
    HELIOS_TRY(ranges.Take(query_, name_));
  }
  size_t key_count = 0;
  for (const hidb::KeyClaim& claim : claims) key_count += claim.keys.size();
  constexpr auto kTableMode = hidb::TableLockMode::kShareRowExclusive;
  HELIOS_TRY(bool is_covered, Escalate(key_count, kTableMode));
  const auto claim = [&] {
    hidb::RowLockRequest request = Request(/*space=*/0, /*keys=*/{});
    request.snapshot = kTimestampMax;
    request.is_covered = is_covered;
    return query_.context.storage->ClaimKeys(std::move(request), claims, view);
  };
  Result<hidb::TakenKeys> taken = claim();
  if (is_covered || !taken.status().Is(ErrorCode::kOutOfMemory)) return taken;
  HELIOS_TRY(is_covered, LockTable(kTableMode));
  return is_covered ? claim() : std::move(taken);
}

Result<hidb::RowLockRequest> RowLocker::StoredRequest(hidb::SpaceId space,
                                                      std::span<const std::string> keys,
                                                      const Options& options) {
  hidb::RowLockRequest request = Request(space, keys);
  request.mode = options.mode;
  request.options.wait = options.wait;
  request.snapshot = options.snapshot;
  if (options.may_lock_table) {
    HELIOS_TRY(request.is_covered, Escalate(keys.size(), TableModeFor(options.mode)));
  }
  return request;
}

Result<bool> RowLocker::MayRepeat(const Status& ended, const Options& options,
                                  hidb::RowLockRequest* request) {
  if (!ended.Is(ErrorCode::kOutOfMemory) || !options.may_lock_table) return false;
  HELIOS_TRY(request->is_covered, LockTable(TableModeFor(options.mode)));
  return request->is_covered;
}

Result<std::vector<hidb::RowLockOutcome>> RowLocker::LockStored(hidb::SpaceId space,
                                                                std::span<const std::string> keys,
                                                                const Options& options) {
  if (keys.empty()) return std::vector<hidb::RowLockOutcome>();
  if (locks_ranges() && options.wait == hidb::LockWait::kSkipLocked && keys.size() > 1) {
    std::vector<hidb::RowLockOutcome> outcomes;
    for (const std::string& key : keys) {
      HELIOS_TRY(const auto one, LockStored(space, {&key, 1}, options));
      outcomes.push_back(one[0]);
    }
    return outcomes;
  }
  HELIOS_TRY(const bool is_free, LockRanges(space, keys, options.mode, options.wait));
  if (!is_free) return std::vector<hidb::RowLockOutcome>{{.skipped = true}};
  HELIOS_TRY(hidb::RowLockRequest request, StoredRequest(space, keys, options));
  auto outcomes = query_.context.storage->LockRows(request);
  HELIOS_TRY(const bool again, MayRepeat(outcomes.status(), options, &request));
  return again ? query_.context.storage->LockRows(request) : std::move(outcomes);
}

Status RowLocker::LockAndGet(const hidb::GetRequest& read, const Options& options,
                             hidb::LockedRows* out) {
  HELIOS_TRY(hidb::RowLockRequest request,
             StoredRequest(read.table->space, read.row_keys, options));
  Status status = query_.context.storage->LockAndGet(request, read, out);
  HELIOS_TRY(const bool again, MayRepeat(status, options, &request));
  return again ? query_.context.storage->LockAndGet(request, read, out) : std::move(status);
}

}  // namespace helios::exec
