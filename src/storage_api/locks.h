#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/ids.h"
#include "storage_api/layout.h"

namespace helios::hidb {

// PostgreSQL's row lock modes, weakest first; they conflict as its documentation's table 13.3 says.
enum class RowLockMode : uint8_t { kKeyShare, kShare, kNoKeyUpdate, kUpdate };
// PostgreSQL's table lock modes, weakest first; conflicts as in its table 13.2.
enum class TableLockMode : uint8_t {
  kAccessShare,
  kRowShare,
  kRowExclusive,
  kShareUpdateExclusive,
  kShare,
  kShareRowExclusive,
  kExclusive,
  kAccessExclusive,
};
enum class LockWait : uint8_t { kWait, kNoWait, kSkipLocked };

struct LockOptions {
  LockWait wait = LockWait::kWait;
  int64_t timeout_us = 0;                       // lock_timeout; 0: none. Ends in 55P03.
  const std::atomic<bool>* canceled = nullptr;  // Checked while waiting; ends in 57014.
  std::string relation;                         // Named in the error of kNoWait.
};

struct LockParty {
  TxnId txn;
  uint64_t owner = 0;  // As given to BeginTransaction.
};
// A lock on a table, held or waited for, or a wait for the end of other transactions: for a row, or
// by an index build.
struct LockState {
  LockParty who;
  SpaceId object = 0;               // The table's; 0: none is meant.
  std::string_view mode;            // As pg_locks names it; a constant.
  std::vector<LockParty> blockers;  // Whom it waits for; empty: it holds the lock.
};
enum class LockScope : uint8_t { kAll, kWaits };

// Which transactions have not ended. All others below `next` have: what they committed is in every
// snapshot that is taken from now on.
struct OpenTransactions {
  std::vector<TxnId> open;  // Ascending.
  TxnId next;               // No id from here on has been given out.
};

struct RowLockRequest {
  TxnId txn;
  SpaceId space = 0;  // A table's for rows, an index's for the parts of a unique entry.
  std::span<const std::string> keys;
  RowLockMode mode = RowLockMode::kUpdate;
  LockOptions options;
  Timestamp snapshot = 0;  // To say whether a row changed since; kTimestampMax: never "changed".
  // The transaction has locked the table against all who could be in the way: only looks what has
  // changed.
  bool is_covered = false;
};
struct RowLockOutcome {
  bool skipped = false;  // kSkipLocked and held by another.
  bool changed = false;  // A version later than the snapshot was committed (also a delete).
};

// Keys that nobody else may have: of new rows, or of new entries in a unique index.
struct KeyClaim {
  SpaceId space = 0;
  // Of rows; only its space counts here. Null: entries of an index, which begin with the keys.
  std::shared_ptr<const TableLayout> table;
  std::span<const std::string> keys;
  bool only_locks = false;  // Nobody asks here whether they are free.
};
// The first claim that cannot be had.
struct TakenKeys {
  size_t claim = 0;        // Its position. Behind the last one: all can be had.
  std::vector<bool> keys;  // By key: whether it is taken.
};

}  // namespace helios::hidb
