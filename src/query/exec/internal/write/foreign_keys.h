#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "query/exec/internal/operator.h"
#include "query/exec/internal/write/table_writer.h"

namespace helios::exec {

// Checks the foreign keys that one statement touches:
// - New and changed rows need their parents.
// - Removed and changed keys need their children handled.
//
// As in PostgreSQL, both wait for the end of the statement, which may put things right itself.
//
// Thread safety: none.
class ForeignKeys {
 public:
  explicit ForeignKeys(QueryState& query);
  ~ForeignKeys();

  // New versions of rows of `target`; `old_rows` (null: inserted) tells what did not change.
  Status NoteNewRows(const plan::WriteTarget& target, const Chunk& rows, const Chunk* old_rows,
                     const std::vector<std::string>& row_keys);
  // Rows that go (`new_rows` null) or whose keys may have changed.
  Status NoteOldRows(const plan::WriteTarget& target, const Chunk& old_rows, const Chunk* new_rows);
  // Rows that go to another partition: who refers to a table above sees their keys change, and who
  // refers to `target` sees them go.
  Status NoteMovedRows(const plan::WriteTarget& target, const Chunk& old_rows,
                       const Chunk& new_rows);
  // Does the referential actions, then checks what must hold. Call once the statement has written
  // everything.
  Status Finish();

  // --- for deferred checks
  // Whether a row's reference is satisfied; 23503 otherwise.
  Status CheckReference(const plan::WriteTarget& target, size_t reference, const Chunk& rows,
                        size_t row);
  // 23503 when a child still holds the key and no parent has it any more.
  Status CheckReferencedBy(const plan::WriteTarget& target, size_t reference,
                           const std::vector<Value>& key);
  TableWriter& WriterOf(const plan::WriteTarget& target);

 private:
  struct ParentKeys;
  ParentKeys& ParentKeysOf(const plan::WriteTarget& target, size_t index);
  struct Action {
    const plan::WriteTarget* target;
    size_t reference;
    std::vector<Value> old_key;
    std::vector<Value> new_key;  // ON UPDATE; empty: the row goes.
  };

  // --- many keys at once (foreign_key_batches.cc)
  struct KeyBatch;
  // Gets the row keys of children that hold keys of the batch, and the action of each.
  using ChildVisitor =
      std::function<Status(std::vector<std::string> row_keys, const std::vector<size_t>& actions)>;
  static constexpr size_t kBatchMin = 32;  // Fewer keys are looked for one by one.
  static bool IsBatchable(const Action& action);
  // How many actions from position `first` on one walk through the children serves; 0: too few, or
  // an index finds them.
  template <typename Actions>
  static size_t BatchSize(const Actions& actions, size_t first) {
    if (!IsBatchable(actions[first])) return 0;
    size_t end = first + 1;
    while (end < actions.size() && actions[end].target == actions[first].target &&
           actions[end].reference == actions[first].reference &&
           actions[end].new_key.empty() == actions[first].new_key.empty()) {
      ++end;
    }
    return end - first < kBatchMin ? 0 : end - first;
  }
  Result<KeyBatch> MakeBatch(std::span<const Action> actions) const;
  Status WalkChildren(const KeyBatch& batch, const ChildVisitor& visit);
  Status CheckBatch(std::span<const Action> actions, bool may_be_back);
  Status ActOnBatch(std::span<const Action> actions);
  Result<bool> TryBatch();

  // Whether a constraint's checks wait for the end of the transaction.
  bool IsDeferred(const std::string& name, bool deferrable, bool initially_deferred) const;
  // NoteNewRows for one foreign key: checked at the end of the statement, or of the transaction.
  Status NotePending(const plan::WriteTarget& target, size_t index, const Chunk& rows,
                     const Chunk* old_rows);
  Status NoteWaiting(const plan::WriteTarget& target, size_t index, const Chunk& rows,
                     const Chunk* old_rows, const std::vector<std::string>& row_keys);
  Result<bool> MovesOwnRow(const plan::WriteTarget& target, const Chunk& rows,
                           const Chunk& old_rows, size_t row) const;

  // Of one foreign key that points here. `new_rows` null: the rows go.
  Status NoteKeys(const plan::WriteTarget& target, size_t reference, const Chunk& old_rows,
                  const Chunk* new_rows);
  Status NoParent(const ParentKeys& keys, std::string_view key);
  Status CheckPending(bool final);
  static catalog::ForeignKeyAction ActionOf(const Action& action);
  // What SET NULL, SET DEFAULT and ON UPDATE CASCADE set.
  static const std::vector<uint32_t>& SetColumnsOf(const Action& action);
  Status BeginTriggers(const Action& action);
  Status Act(const Action& action);
  enum class Children : uint8_t { kSome, kAll, kAllLocked };
  // The children of a key: their columns and row keys.
  Status FindChildren(const plan::ReferencedByTarget& reference, const std::vector<Value>& key,
                      Children wanted, std::vector<std::string>* keys, std::vector<Chunk>* rows);
  Result<bool> HasChild(const plan::ReferencedByTarget& reference, const std::vector<Value>& key);
  // Whether the parents that are left fail to cover a child whose range overlaps that of `key`.
  Result<bool> HasUncoveredChild(const plan::ReferencedByTarget& reference,
                                 const std::vector<Value>& key);
  Result<bool> KeyIsBack(const plan::WriteTarget& target, const plan::ReferencedByTarget& reference,
                         const std::vector<Value>& key);
  Status WriteChildren(const Action& action, const std::vector<std::string>& keys,
                       const Chunk& rows);
  Status ChangeChildren(const Action& action, std::vector<std::string> keys, Chunk rows);
  Status DeleteChildren(const plan::ReferencedByTarget& reference, std::vector<std::string> keys,
                        Chunk rows);
  Status StillReferenced(const plan::WriteTarget& target, const plan::ReferencedByTarget& reference,
                         const std::vector<Value>& key, catalog::ForeignKeyAction action);

  QueryState& query_;
  const bool are_on_;  // False: the session takes what another server has checked.
  std::unordered_set<std::string>
      noted_rows_;  // Changed by the statement, with a check that waits.
  std::map<std::pair<const plan::WriteTarget*, size_t>, std::unique_ptr<ParentKeys>> parents_;
  std::deque<Action> actions_;
  std::vector<Action> checks_;  // NO ACTION, after all actions.
  std::unordered_map<const plan::WriteTarget*, std::unique_ptr<TableWriter>> writers_;
  std::unordered_map<const plan::Node*, OperatorPtr> finders_;
};

}  // namespace helios::exec
