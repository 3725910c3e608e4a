#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_set>
#include <utility>
#include <vector>

#include "common/types/codec/key_codec.h"
#include "common/types/codec/row_codec.h"
#include "query/exec/internal/operator.h"
#include "query/exec/internal/write/index_encoder.h"
#include "query/exec/internal/write/outside_writer.h"
#include "query/exec/internal/write/row_load.h"
#include "query/exec/internal/write/row_locker.h"
#include "query/exec/internal/write/triggers.h"

namespace helios::exec {

class ForeignKeys;
class KeyLocks;
class PolicyChecks;
class RangeLocker;
class Rivals;

// Writes rows of one table into the transaction's write set. It computes generated columns, checks
// NOT NULL, CHECK and unique keys, and maintains index entries. Foreign keys are noted, and checked
// at the end of the statement (ForeignKeys).
//
// Uniqueness: the writer locks the key first (new_keys.h). It then looks at the newest committed
// state, and at every write of this transaction. A writer that gives up a key locks it as well:
// whoever wants it then waits to see whether it becomes free. Locks on a row come before those on
// its keys.
//
// Thread safety: none.
class TableWriter {
 public:
  TableWriter(QueryState& query, const plan::WriteTarget& target);
  virtual ~TableWriter();
  TableWriter(const TableWriter&) = delete;

  // For a writer that serves several executions of a plan, one after the other. Forget lets go of
  // one; false: it cannot serve another. Restart begins the next one, for which the caller has made
  // a new `query` in the place of the old one.
  bool Forget();
  void Restart();

  const plan::WriteTarget& target() const { return target_; }
  size_t width() const { return target_.layout->columns.size(); }

  // What an UPDATE sets: column and value.
  using Assignments = std::vector<std::pair<uint32_t, expr::ExprPtr>>;

  // Calls the triggers that come before an INSERT, which may take rows out, computes generated
  // columns, looks at policies, checks NOT NULL and CHECK. `rows`: the table's columns.
  virtual Status Prepare(Chunk* rows, PolicyChecks* policies = nullptr);
  // The two parts of that, for rows that come from another partition.
  Status BeforeInsert(Chunk* rows);
  Status PrepareMoved(Chunk* rows) { return Complete(rows, nullptr, nullptr); }
  // Row keys of new rows; rows without a primary key get fresh row ids.
  virtual Status MakeRowKeys(const Chunk& rows, std::vector<std::string>* keys);

  // Says that the statement writes rows in this way and looks at none of them until EndLoad, which
  // must follow. Many rows may then go to storage as a bulk load. `keeps_rows` as there.
  void BeginLoad(hidb::LoadKind kind, bool keeps_rows);
  Status EndLoad() { return load_ == nullptr ? Status::Ok() : load_->End(); }
  // Adds prepared rows. 23505 when a key is taken, 23P01 when an exclusion constraint is violated.
  virtual Status Insert(const Chunk& rows, const std::vector<std::string>& keys);
  // Calls the triggers that come before an UPDATE or DELETE of rows that are locked. Those that
  // they stop are taken out of everything given. `old_rows` may have more columns than the table.
  virtual Status BeforeUpdate(const Assignments& set, Chunk* old_rows,
                              std::vector<std::string>* keys, Chunk* new_rows);
  virtual Status BeforeDelete(Chunk* old_rows, std::vector<std::string>* keys);
  // Whether rows must come one by one: what is asked of each looks at those in front
  // (single_rows.h).
  bool writes_single_rows();
  // 27000 when a function that the statement called has changed one of the rows meanwhile.
  virtual Status CheckUntouched(const Chunk& old_rows, const std::vector<std::string>& keys,
                                const StoredColumns& stored);

  // As Prepare without triggers, for rows that replace those with `keys`. Its errors show whole
  // rows, also columns that are in stored form.
  virtual Status PrepareUpdate(const std::vector<std::string>& keys, const StoredColumns& stored,
                               const Assignments& set, Chunk* rows,
                               PolicyChecks* policies = nullptr);
  // Replaces rows: `old_rows` with keys `old_keys`, locked by the caller (kNoKeyUpdate will do),
  // become `new_rows` (prepared). Row keys change where key columns do.
  virtual Status Update(const Chunk& old_rows, const std::vector<std::string>& old_keys,
                        const Chunk& new_rows, const StoredColumns& stored = {});
  // The keys that the rows of the last Update have since.
  const std::vector<std::string>& updated_keys() const { return updated_keys_; }
  // Takes rows away, locked by the caller.
  virtual Status Delete(const Chunk& old_rows, const std::vector<std::string>& keys,
                        const StoredColumns& stored = {});

  // As Delete, for rows that go to another partition, where they are `new_rows`.
  Status DeleteMoved(const Chunk& old_rows, const std::vector<std::string>& keys,
                     const Chunk& new_rows);

  // The row that holds unique constraint `arbiter` (-1: the primary key) against each new row.
  // Empty string: nobody, and the key is locked. Holders are locked with `lock_mode`; without it
  // those who may be about to go are waited for, and others can do with them what they like.
  // `constraint_keys` gets the encoded values; empty: cannot conflict.
  virtual Status FindHolders(int32_t arbiter, const Chunk& rows,
                             std::optional<hidb::RowLockMode> lock_mode,
                             std::vector<std::string>* holders,
                             std::vector<std::string>* constraint_keys);
  // Sets `drop` where an exclusion constraint, or that of index `arbiter` alone, keeps a row out.
  // Requires: one row.
  virtual Status FindExcluded(std::optional<int32_t> arbiter, const Chunk& rows,
                              std::vector<bool>* drop);
  // The detail of an error about a row that an UPDATE with these assignments makes; null: an
  // INSERT.
  std::string Describe(const Chunk& rows, size_t row, const Assignments* set) const;
  // Locks rows for a change. `found_changed`: a row has changed since the statement's snapshot,
  // which ends in kWriteConflict or 40001.
  virtual Status LockForChange(const std::vector<std::string>& keys, hidb::RowLockMode mode);
  // Locks rows for a change, whatever they have become: found by a key and not by the statement's
  // snapshot. 40001 under REPEATABLE READ when one has changed since.
  virtual Status LockNewest(const std::vector<std::string>& keys, hidb::RowLockMode mode);
  RowLocker& locker() { return locker_; }
  // Newest versions of rows, all columns, those in `unread` in stored form; keys without a row are
  // left out of `keys`.
  virtual Status FetchNewest(std::vector<std::string>* keys, Chunk* rows,
                             const std::vector<uint32_t>& unread = {});
  // Whether the statement's snapshot, with its own writes, shows rows with all these keys.
  virtual Result<bool> SeesAll(const std::vector<std::string>& keys);
  // No update may move a row to another partition.
  virtual void KeepInPartitions() {}
  // Triggers may fire for all rows of a partition before those of the next one.
  virtual void GroupByPartition() {}
  // Transition tables are to show a row that moves to another partition as deleted and inserted.
  virtual void ShowMovesApart() {}

  // Writes locked rows as they are, so that they go where their shards are moving. Nothing is
  // checked, and no trigger fires. `writers`: the xmin of each, which it keeps.
  Status WriteAnew(const Chunk& rows, const std::vector<std::string>& keys, const Vector& writers);
  // Writes one index entry, without looking whether it is free.
  Status PutEntry(const IndexEncoder& index, const std::string& parts, const std::string& key);

 protected:
  QueryState& query() const { return query_; }
  void SetUpdatedKeys(std::vector<std::string> keys) { updated_keys_ = std::move(keys); }

 private:
  Status Complete(Chunk* rows, const Assignments* set, PolicyChecks* policies);
  Status CheckNotNull(const Chunk& rows, const Assignments* set);
  Status CheckConstraints(const Chunk& rows, const Assignments* set);
  Result<uint64_t> MakeRowId(const Chunk& rows, size_t row, uint64_t count);
  Result<hidb::Slot> SlotOfValues(const Chunk& rows, size_t row);
  Result<bool> ChangeRowKeys(const Chunk& old_rows, const Chunk& new_rows,
                             std::vector<std::string>* keys);
  Status LockAgainstReferences(const std::vector<std::string>& old_keys,
                               const std::function<bool(size_t)>& is_moved);
  static void AddParts(const IndexEncoder& index, const IndexEncoder::Entries& entries,
                       const std::function<bool(size_t)>& is_wanted, KeyLocks* locks);
  Status EncodeConstraint(int32_t arbiter, const Chunk& rows, std::vector<std::string>* keys);
  Status LookUpHolders(int32_t arbiter, const std::vector<std::string>& keys,
                       std::vector<std::string>* holders);
  // The range locks of new rows, beyond those of their claims.
  Status LockNewRanges(const std::vector<std::string>& keys, bool are_claimed,
                       const std::vector<IndexEncoder::Entries>& entries);
  // For a new entry whose unique part is not claimed anyway.
  static void AddEntryRange(const IndexEncoder& index, const IndexEncoder::Entries& entries,
                            size_t row, const std::string& key, RangeLocker* ranges);
  Status AwaitKeys(hidb::SpaceId space, const std::vector<std::string>& keys);
  hidb::Slot SlotOf(const std::string& row_key) const {
    return hidb::SlotOfRow(target_.layout->shards, row_key);
  }
  // While shards move, an update writes all that a row has (docs/adr/0070-rows-move-by-writes.md).
  bool is_moving() const {
    return target_.layout->shards != nullptr && target_.layout->shards->is_moving();
  }
  Status UpdateWhole(Chunk old_rows, const std::vector<std::string>& keys, Chunk new_rows,
                     const StoredColumns& stored);
  // Whether an update must read the columns that it would hand on in stored form.
  bool UpdatesWholeRows();
  Status NoteDeleted(const Chunk& rows, const std::vector<std::string>& keys,
                     const StoredColumns& stored);
  Status PutRow(const Chunk& rows, size_t row, const std::string& key);
  // All of Delete but what foreign keys want.
  Status TakeAway(const Chunk& old_rows, const std::vector<std::string>& keys,
                  const StoredColumns& stored);
  Status PutRows(const Chunk& rows, const std::vector<std::string>& keys);
  Status DeleteRows(const std::vector<std::string>& keys);
  bool Loads(hidb::LoadKind kind) const { return load_ != nullptr && load_->kind() == kind; }
  // All entries of a row that has some.
  Status PutEntries(const IndexEncoder& index, const IndexEncoder::Entries& entries, size_t row,
                    const std::string& key);
  Status DeleteEntries(const IndexEncoder& index, const IndexEncoder::Entries& entries, size_t row,
                       const std::string& key);
  // Those of an inverted index that differ. Requires: the row's key stays.
  Status ExchangeWords(const IndexEncoder& index, const IndexEncoder::Entries& old_entries,
                       const IndexEncoder::Entries& new_entries, size_t row,
                       const std::string& key);
  Status DeleteEntry(const IndexEncoder& index, const std::string& parts, const std::string& key);
  struct EntryChange;
  Result<std::vector<EntryChange>> ChangesOf(const Chunk& old_rows, const Chunk& new_rows,
                                             bool keys_change);
  Status LockMovedEntries(const std::vector<EntryChange>& changes, bool keys_change,
                          const std::vector<std::string>& new_keys);
  Status ExchangeEntries(const EntryChange& change, const Rivals& rivals, size_t row,
                         const std::string& old_key, const std::string& new_key);

  QueryState& query_;
  const plan::WriteTarget& target_;
  std::vector<KeyColumn> key_columns_;
  std::vector<std::unique_ptr<IndexEncoder>> indexes_;
  std::vector<expr::Evaluator> checks_;
  std::vector<Expression> generated_;
  // False while some column holds the stored form of its value, which no message may show.
  bool shows_rows_ = true;
  RowEncoder encoder_;
  std::unique_ptr<RowTriggers> triggers_;  // Null: the table has none.
  std::unique_ptr<RowLoad> load_;          // Null: every row goes through the write set.
  OutsideWriter outside_;
  std::string encoded_, entry_;
  std::vector<std::string> updated_keys_;
  std::optional<bool> writes_single_rows_;  // None: nobody has asked.
  RowLocker locker_;
};

// The writer for a target, partitioned or not.
std::unique_ptr<TableWriter> MakeTableWriter(QueryState& query, const plan::WriteTarget& target);

}  // namespace helios::exec
