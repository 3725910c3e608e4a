#pragma once

#include <span>
#include <string>
#include <vector>

#include "query/exec/internal/operator.h"
#include "storage_api/storage_service.h"

namespace helios::exec {

// Locks rows of one table for one statement. The memory for row locks has a bound, and a statement
// may change any number of rows. So from 50,000 keys on, the locker tries again and again to lock
// the whole table instead. It gets that lock when nobody else is about to write or lock rows there.
// It also tries when the memory is used up.
//
// Thread safety: none. Errors: those of hidb::StorageService::LockRows.
class RowLocker {
 public:
  // `table`: what table locks are taken on; `name` is for messages.
  RowLocker(QueryState& query, Oid table, std::string name, bool has_range_locks = false)
      : query_(query), table_(table), name_(std::move(name)), has_range_locks_(has_range_locks) {}

  bool locks_ranges() const {
    return has_range_locks_ || query_.context.range_locking != RangeLocking::kByTable;
  }
  // If so, takes the range locks of single keys. They come before the locks on the keys themselves.
  // All calls below do it, but LockAndGet. False: as of RangeLocker::Take.
  Result<bool> LockRanges(hidb::SpaceId space, std::span<const std::string> keys,
                          hidb::RowLockMode mode, hidb::LockWait wait = hidb::LockWait::kWait);

  // Begins to count for another statement.
  void Restart() {
    key_count_ = 0;
    next_try_ = kTryKeys;
    table_lock_ = hidb::TableLockMode::kAccessShare;
  }

  // Keys that the statement adds: of rows, or in `space`, of a unique index's entries. Against
  // other writers; whoever only locks rows that are there is not in the way.
  Status LockNew(hidb::SpaceId space, std::span<const std::string> keys,
                 hidb::RowLockMode mode = hidb::RowLockMode::kUpdate);
  // The same for keys of which storage says whether they are free
  // (hidb::StorageService::ClaimKeys).
  Result<hidb::TakenKeys> Claim(std::span<const hidb::KeyClaim> claims, const hidb::ReadView& view);
  struct Options {
    hidb::RowLockMode mode = hidb::RowLockMode::kUpdate;
    hidb::LockWait wait = hidb::LockWait::kWait;
    Timestamp snapshot = kTimestampMax;  // As in hidb::RowLockRequest.
    bool may_lock_table = true;
  };
  // Rows that are there; an outcome for each.
  Result<std::vector<hidb::RowLockOutcome>> LockStored(hidb::SpaceId space,
                                                       std::span<const std::string> keys,
                                                       const Options& options);
  // The same for the rows that `read` names, which it reads too (hidb::StorageService::LockAndGet).
  Status LockAndGet(const hidb::GetRequest& read, const Options& options, hidb::LockedRows* out);

 private:
  // Whether the table is ours in `mode`, or has become so for `key_count` more keys.
  Result<bool> Escalate(size_t key_count, hidb::TableLockMode mode);
  // False: somebody is in the way.
  Result<bool> LockTable(hidb::TableLockMode mode);
  hidb::RowLockRequest Request(hidb::SpaceId space, std::span<const std::string> keys) const;
  Result<hidb::RowLockRequest> StoredRequest(hidb::SpaceId space, std::span<const std::string> keys,
                                             const Options& options);
  // After a request that ended so: whether it can be made again, since the table is ours now.
  Result<bool> MayRepeat(const Status& ended, const Options& options,
                         hidb::RowLockRequest* request);

  QueryState& query_;
  const Oid table_;
  const std::string name_;
  const bool has_range_locks_;
  size_t key_count_ = 0;
  size_t next_try_ = kTryKeys;
  // The statement began with less.
  hidb::TableLockMode table_lock_ = hidb::TableLockMode::kAccessShare;

  static constexpr size_t kTryKeys = 50'000;
};

}  // namespace helios::exec
