#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "common/base/status.h"
#include "common/expr/evaluator.h"
#include "common/types/vector.h"
#include "storage_api/layout.h"
#include "storage_api/locks.h"
#include "storage_api/read_set.h"
#include "storage_api/replication.h"
#include "storage_api/scan.h"
#include "storage_api/segment_state.h"
#include "storage_api/sequences.h"
#include "storage_api/write_set.h"

namespace helios::hidb {

// What a new snapshot sees.
enum class SnapshotHorizon : uint8_t {
  // Every commit that was acknowledged, and nothing that a crash may take back, but for commits
  // that asked not to be durable.
  kDurable,
  // Commits too that are stored but not durable yet: for transactions that hold locks, which may
  // have been released by such a commit. Whatever ends such a transaction waits until what it may
  // have seen is durable.
  kStored,
};

// A snapshot that garbage collection respects for as long as the object lives.
class SnapshotLease {
 public:
  virtual ~SnapshotLease() = default;
  virtual Timestamp timestamp() const = 0;
  // Whether a new snapshot would show the same. False says nothing.
  virtual bool IsNewest([[maybe_unused]] SnapshotHorizon horizon) const { return false; }
};

struct GetRequest {
  std::shared_ptr<const TableLayout> table;
  std::vector<std::string> row_keys;
  std::vector<uint32_t> columns;
  std::vector<uint32_t> unread_columns;  // As in ScanRequest.
  ReadView view;
};

// Rows that were locked and read in one call.
struct LockedRows {
  std::vector<RowLockOutcome> outcomes;  // By key.
  std::vector<bool> found;               // By key.
  Chunk rows;                            // Those found, in the order asked.
};

// One catalog record; the bytes are the catalog module's.
struct CatalogRecord {
  std::string key;
  std::optional<std::string> value;  // Absent: removed.
};

// A column that a table has lost.
struct DroppedColumn {
  SpaceId table = 0;
  uint16_t column = 0;  // ColumnLayout::id
  auto operator<=>(const DroppedColumn&) const = default;
};

struct CommitRequest {
  TxnId txn;
  const WriteSet* writes = nullptr;     // Null: none.
  std::vector<CatalogRecord> catalog;   // Applied in the same atomic step.
  uint64_t base_catalog_version = 0;    // Refused with 40001 when another DDL came first.
  std::vector<SpaceId> dropped_spaces;  // Their contents go after the commit.
  // New ones that nobody needs after a restart: their contents go at the next start, if not before.
  std::vector<SpaceId> temporary_spaces;
  // What these have outside their rows goes too.
  std::vector<DroppedColumn> dropped_columns;
  bool durable = true;      // synchronous_commit; false: may be lost in a crash.
  bool is_decided = false;  // A data group has committed it, and only its locks on tables are left.
  // Of a serializable transaction: what it read at its snapshot. Refused with 40001 when another
  // such transaction has since written there.
  const ReadSet* reads = nullptr;
  Timestamp snapshot = 0;
};

// An entry of an index as of the row version that it is made from.
struct IndexEntry {
  std::string key;
  std::string value;
  Timestamp version = 0;
  Slot slot = 0;  // As of WriteSet::Put.
};

struct SpaceStatistics {
  uint64_t row_count = 0;  // See EstimateRows.
  uint64_t total_bytes = 0;
};

// Of what one group has of a space.
struct GroupStatistics {
  uint32_t group = 0;
  SpaceStatistics statistics;
};

struct BegunStatement;
struct StatementRequest;
class GroupTransactions;
class PreparedTransactions;

// What compute asks of storage: the HIDB contract for one data set. Embedded, calls go straight to
// the storage role; in a cluster the network transport implements the same interface.
//
// Thread safety: all calls, from any thread. Errors: kDiskFull (53100) refuses writes and leaves
// reads working; kIoError and kDataCorrupted name the file. A call that fails changes nothing.
class StorageService {
 public:
  virtual ~StorageService() = default;

  // --- reads
  // 57P01 when another node has taken this one's place: what it holds may be old.
  virtual Result<std::unique_ptr<SnapshotLease>> AcquireSnapshot(
      SnapshotHorizon horizon = SnapshotHorizon::kDurable) = 0;
  virtual Result<std::unique_ptr<ScanStream>> Scan(ScanRequest request) = 0;
  // Cuts a range of a space into about `part_count` ranges of similar size, in order.
  virtual Result<std::vector<KeyRange>> SplitRange(SpaceId space, const KeyRange& range,
                                                   size_t part_count) = 0;
  // `out` has a row for each key found, in the order asked; `found` says which keys.
  virtual Status Get(const GetRequest& request, Chunk* out, std::vector<bool>* found) = 0;
  // Whether any visible entry of `space` has a key in the range; `key` (may be null) gets the
  // first.
  virtual Result<bool> Exists(SpaceId space, const KeyRange& range, const ReadView& view,
                              std::string* key) = 0;
  // Exists for many ranges, in one call over a network: the first key in each, if there is one.
  virtual Result<std::vector<std::optional<std::string>>> FindFirst(
      std::span<const KeySearch> searches, const ReadView& view);
  // For planning: an estimate, kept as commits go by. Of an OutsideSpace: 0 if it is empty.
  virtual uint64_t EstimateRows(SpaceId space) = 0;
  virtual SpaceStatistics Statistics(SpaceId space) = 0;
  // The same by group. Groups that cannot be reached are missing.
  virtual std::vector<GroupStatistics> StatisticsByGroup(SpaceId space) {
    return {{0, Statistics(space)}};
  }
  // Makes column segments of the table where it has none or worn ones, and returns when they are
  // there. Tables that are read through get them by themselves, a little later.
  virtual Status MakeSegments(const std::shared_ptr<const TableLayout>& table) = 0;
  // Those that stand beside the rows of a table, in the order of their keys.
  virtual std::vector<SegmentState> ListSegments(SpaceId table) = 0;

  // --- transactions
  // The upper half of `owner` is the OID of the database: tables of different databases may share
  // their numbers, not their locks. The lower half names the session to those who read Locks.
  virtual TxnId BeginTransaction(uint64_t owner) = 0;
  // BeginTransaction, LockTable and AcquireSnapshot in one round trip: storage_api/statements.h.
  virtual Result<BegunStatement> BeginStatement(const StatementRequest& request);
  // Waits for each key in turn. kDeadlockDetected (40P01) picks this transaction as the victim.
  // Locks last until Commit, Abort, or ReleaseLocks to a mark taken before.
  virtual Result<std::vector<RowLockOutcome>> LockRows(const RowLockRequest& request) = 0;
  // LockRows, and then Get: over a network, that saves a round trip. Rows that were skipped are
  // read too. If none of the rows is there, the locks of this call are given back. Requires: both
  // requests have the same space and keys.
  virtual Status LockAndGet(const RowLockRequest& lock, const GetRequest& read,
                            LockedRows* out) = 0;
  // Locks the keys of one claim after the other, as LockRows, and looks then whether `view` has
  // rows or entries with them. Ends at the first claim with a key that is taken. `lock` has no
  // space and no keys. Requires: each claim has at most kVectorRowsMax keys.
  virtual Result<TakenKeys> ClaimKeys(RowLockRequest lock, std::span<const KeyClaim> claims,
                                      const ReadView& view) = 0;
  virtual Status LockTable(TxnId txn, SpaceId object, TableLockMode mode,
                           const LockOptions& options) = 0;
  // Waits until the transactions that hold `object` now in a mode that conflicts with `mode` have
  // ended, without keeping anybody from locking it meanwhile. 40P01 when one of them waits for
  // `txn`.
  virtual Status AwaitTableHolders(TxnId txn, SpaceId object, TableLockMode mode,
                                   const LockOptions& options) = 0;
  // For people who look, and for finding deadlocks through waits outside storage.
  virtual std::vector<LockState> Locks(LockScope scope) = 0;
  // Adds entries to an index that no reader uses yet while writers keep it up: each takes its
  // place in the history of its key, below what writers have put there since. The caller holds
  // the snapshot that it reads the rows with until the last call. Durable with the next commit.
  virtual Status FillIndex(SpaceId index, std::span<const IndexEntry> entries) = 0;
  // Brings a vector index into memory, built from its entries if need be: all processors work at
  // it. Searches do so by themselves. 53200 when it does not fit, 57014 when it is canceled.
  virtual Status OpenVectorIndex(const IndexLayout& index, const VectorIndexBuild& build) = 0;
  // 53200 when such an index of so many vectors would not fit into memory where its space lies.
  virtual Status CheckVectorMemory(const IndexLayout& index, uint64_t vector_count) = 0;
  // A place in the order in which the transaction got its locks, and the release of all that came
  // after it: when a savepoint's work is taken back.
  virtual uint64_t LockMark(TxnId txn) = 0;
  virtual void ReleaseLocks(TxnId txn, uint64_t mark) = 0;
  // Makes the writes durable and visible at one new timestamp. Locks on rows may be released once
  // the writes are stored, before they are durable: whoever gets them commits later in the same
  // log, or waits. Those on tables go at the end. On error the transaction may still hold locks and
  // must be aborted; only kStatementCompletionUnknown leaves open whether it took place.
  virtual Result<Timestamp> Commit(const CommitRequest& request) = 0;
  // Returns once everything that the transaction may have seen is durable.
  virtual void Abort(TxnId txn) = 0;
  // For transactions too large for memory: moves the buffered writes to disk, where this
  // transaction alone sees them (through `writes`, as before) until Commit shows them all at once;
  // Abort and a crash take them away. Call it between statements or chunks when writes->bytes()
  // passes some tens of megabytes. Keys must be locked before or be new. On error the writes stay
  // where they were.
  virtual Status StageWrites(TxnId txn, WriteSet* writes) = 0;

  // Of the two-phase commit: storage_api/prepared.h.
  virtual PreparedTransactions& prepared() = 0;
  // Of transactions that reach other groups: storage_api/groups.h. Here it refuses them with 0A000.
  virtual GroupTransactions& across_groups();

  // --- identifiers and sequences; none of these rolls back
  // The first of `count` consecutive ids, never given before, also across crashes.
  virtual Result<uint64_t> AllocateRowIds(SpaceId space, uint64_t count) = 0;
  virtual Result<uint32_t> AllocateOids(uint32_t count) = 0;
  virtual Result<int64_t> NextSequenceValue(SpaceId sequence, const SequenceOptions& options) = 0;
  // At least one value, and up to `count`.
  virtual Result<SequenceRange> TakeSequenceValues(SpaceId sequence, const SequenceOptions& options,
                                                   uint32_t count);
  virtual Status SetSequence(SpaceId sequence, const SequenceState& state) = 0;
  // The state before any call is {start, false}.
  virtual Result<SequenceState> ReadSequence(SpaceId sequence, const SequenceOptions& options) = 0;

  // --- catalog
  virtual Result<std::vector<CatalogRecord>> LoadCatalog() = 0;
  virtual uint64_t CatalogVersion() = 0;

  // Asked before a snapshot is taken, it tells whose commits that will have for certain.
  virtual OpenTransactions ListOpenTransactions() = 0;
  // Has the outcome of a transaction kept for OutcomeOf: whoever is told its number may ask for it
  // after a crash, or after another node has taken over.
  virtual Status KeepOutcome(TxnId txn) = 0;
  // kUnknown: nobody had it kept, or long ago.
  virtual Result<TransactionOutcome> OutcomeOf(TxnId txn) = 0;

  // --- replication
  // Whether the node shows what another one writes: every write gets 25006. So it stays for as long
  // as the object lives.
  virtual bool is_follower() const = 0;
  virtual ReplicationState Replication() = 0;
};

}  // namespace helios::hidb
