#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/catalog/constraint.h"
#include "common/catalog/trigger.h"
#include "common/expr/expr_base.h"
#include "query/sql/plan/node_base.h"
#include "storage_api/layout.h"
#include "storage_api/locks.h"

namespace helios::sql::plan {

// An index as writers maintain it. Expressions are over the table's columns in layout order.
struct IndexTarget {
  Oid oid = kInvalidOid;
  std::string name;  // Also the constraint's, for 23505.
  std::shared_ptr<const hidb::IndexLayout> layout;
  std::vector<expr::ExprPtr> parts;  // One for each part, of its type.
  expr::ExprPtr predicate;           // Partial index; null: every row.
  bool is_constraint = false;
  // False: keys with NULL in the same parts are duplicates, unless all of their parts are NULL.
  bool partial_nulls_distinct = true;
  bool deferrable = false;
  bool initially_deferred = false;
};

struct CheckTarget {
  std::string name;
  expr::ExprPtr expression;  // Over the table's columns in layout order; false is 23514.
};

// A foreign key of this table, to check when rows come or change.
struct ReferenceTarget {
  Oid constraint = kInvalidOid;
  bool has_period = false;  // As of catalog::Constraint.
  std::string name;
  std::vector<uint32_t> columns;  // Positions in this table's layout.
  Oid parent = kInvalidOid;
  std::string parent_name;
  std::shared_ptr<const hidb::TableLayout> parent_layout;
  std::shared_ptr<const hidb::IndexLayout> parent_index;  // Null: the parent's primary key.
  // Order of `columns` matches the parent key's parts in this order.
  std::vector<uint32_t> parent_columns;  // Positions in the parent's layout, for messages.
  std::vector<expr::ExprPtr> casts;      // Column -> the parent key part's type; null: the same.
  bool has_collation_keys = false;       // Some casts give keys of a collation, which nobody reads.
  bool match_full = false;
  bool deferrable = false;
  bool initially_deferred = false;
};

struct WriteTarget;

// A foreign key of another table (or this one) that points here: what happens to the children when
// a row goes or its key changes.
struct ReferencedByTarget {
  Oid constraint = kInvalidOid;
  bool has_period = false;  // `find_children` and `slots` leave out the key's last part, its range.
  bool has_collation_keys = false;  // Texts may be equal although their bytes differ.
  std::string name;
  std::vector<uint32_t> key_columns;  // Positions in this table's layout.
  Oid child = kInvalidOid;
  std::string child_name;
  catalog::ForeignKeyAction on_delete = catalog::ForeignKeyAction::kNoAction;
  catalog::ForeignKeyAction on_update = catalog::ForeignKeyAction::kNoAction;
  // Finds child rows: parameter slots `slots` hold the old key. Output: the child's columns in
  // layout order, then its row key.
  std::shared_ptr<const Node> find_children;
  std::vector<uint32_t> slots;
  std::vector<uint32_t> child_columns;  // Positions in the child's layout.
  std::vector<uint32_t> set_columns;    // ON DELETE SET NULL / SET DEFAULT: the columns to set.
  // Their defaults (null: NULL), then one for each of child_columns, for ON UPDATE.
  std::vector<expr::ExprPtr> set_defaults;
  // ON UPDATE CASCADE: the new key in `slots`, cast to the types of child_columns. Null: same type.
  std::vector<expr::ExprPtr> cascade_casts;
  // Not owned: foreign keys may form cycles. Plan::write_targets owns every target.
  const WriteTarget* child_target = nullptr;
  bool deferrable = false;
  bool initially_deferred = false;
};

struct TriggerTarget {
  catalog::Trigger trigger;
  std::vector<uint32_t> columns;  // UPDATE OF: positions in the table's layout.
  expr::ExprPtr when;             // Over the old row's columns, then the new row's; null: always.
};

// What row-level security asks of a row. Over the table's columns in layout order; unless it is
// true, the statement ends in 42501.
struct PolicyCheck {
  expr::ExprPtr condition;
  std::string policy;        // Named in the error; empty: it comes from several.
  bool of_existing = false;  // Of the row that is there already (ON CONFLICT, MERGE), not the new.
};

struct PartitionTargets;  // Where the rows of a partitioned table go: partition_targets.h.
struct ForeignTarget;     // Where those of a foreign table go: foreign_nodes.h.

// A table as writers see it: everything to keep true. All expressions are over the table's columns
// in layout order.
struct WriteTarget {
  Oid table = kInvalidOid;
  std::string schema_name, table_name;
  std::shared_ptr<const hidb::TableLayout> layout;
  std::vector<std::string> column_names;
  std::vector<uint32_t> not_null_columns;
  std::vector<CheckTarget> checks;
  std::vector<IndexTarget> indexes;  // Secondary ones; the primary key is the row key itself.
  std::string primary_key_name;      // Empty: none.
  bool has_range_locks = false;      // catalog::kRangeLocksOption
  std::vector<ReferenceTarget> references;
  // What the plan may do to the keys that others refer to. The foreign keys are followed only so
  // far.
  enum class KeyLoss : uint8_t { kNone, kUpdates, kDeletes };
  KeyLoss key_loss = KeyLoss::kNone;
  std::vector<ReferencedByTarget> referenced_by;  // Empty with kNone.
  // Stored generated columns: computed after defaults and assignments, in this order.
  std::vector<std::pair<uint32_t, expr::ExprPtr>> generated;
  std::vector<TriggerTarget> triggers;  // Those that are not disabled, in the order of their names.
  std::shared_ptr<const PartitionTargets> partitions;  // Null: it has no partitions.
  std::shared_ptr<const ForeignTarget> foreign;        // Null: it is no foreign table.
};

// Nodes that change rows have `unread_columns`: columns of the old row whose values nothing looks
// at, neither the statement nor what the target keeps true. Their values come in stored form
// (common/types/codec/row_codec.h) and go back into the row as they are. Never when the row's key
// may change.

// RETURNING expressions are over: the table's columns in layout order, then (UPDATE ... FROM,
// DELETE
// ... USING) the child's other columns.
struct InsertNode : Node {
  InsertNode() : Node(NodeKind::kInsert) {}
  const WriteTarget* target = nullptr;  // Owned by Plan::write_targets.
  // Child 0 gives the rows: one column for each layout column, defaults filled in.
  // kReplace: rows in the way are deleted.
  enum class OnConflict : uint8_t { kError, kNothing, kUpdate, kReplace };
  OnConflict on_conflict = OnConflict::kError;
  // The arbiter: -1 the primary key, else an index of `target`; absent: any unique one. kUpdate
  // then takes rows one after the other, and may change one several times.
  std::optional<int32_t> arbiter;
  // DO UPDATE SET: assignments and WHERE over the existing row's columns, then the proposed row's
  // (EXCLUDED).
  std::vector<std::pair<uint32_t, expr::ExprPtr>> set;
  expr::ExprPtr set_where;
  std::vector<expr::ExprPtr> returning;  // Empty and !has_returning: no output.
  bool has_returning = false;
  expr::ExprPtr check_option;     // WITH CHECK OPTION; false is 44000.
  std::string check_option_view;  // Named in that error.
  std::vector<PolicyCheck> policy_checks;
  std::vector<uint32_t> unread_columns;  // Of the existing row.
  // While the plan is made: ids of the row's columns, then those of EXCLUDED.
  std::vector<uint32_t> row_ids;
  // RETURNING sees the row's key (bytea) and xmax (xid; 0: inserted, not updated) behind the
  // table's columns; their ids while the plan is made.
  bool with_system_columns = false;
  std::vector<uint32_t> system_ids;
  // Behind those it sees the row as it was, unless xmax is 0. Empty: it does not ask.
  std::vector<uint32_t> old_ids;
  Oid foreign_role = kInvalidOid;  // As ForeignRead::role, in the next two nodes too.
};

// Child 0: the table's columns in layout order (old values), the row key, then other columns.
// `set` expressions are over the child's columns.
struct UpdateNode : Node {
  UpdateNode() : Node(NodeKind::kUpdate) {}
  const WriteTarget* target = nullptr;  // Owned by Plan::write_targets.
  std::vector<std::pair<uint32_t, expr::ExprPtr>> set;
  std::vector<expr::ExprPtr> returning;
  bool has_returning = false;
  expr::ExprPtr check_option;
  std::string check_option_view;
  std::vector<PolicyCheck> policy_checks;
  std::vector<uint32_t> unread_columns;
  // While the plan is made: ids of the row's columns as RETURNING and the check see them.
  std::vector<uint32_t> row_ids;
  // RETURNING sees the key that the row has now (bytea) behind all else; its id while the plan is
  // made.
  bool with_new_key = false;
  uint32_t new_key_id = 0;
  Oid foreign_role = kInvalidOid;
};

struct DeleteNode : Node {
  DeleteNode() : Node(NodeKind::kDelete) {}
  const WriteTarget* target = nullptr;  // Owned by Plan::write_targets.
  std::vector<expr::ExprPtr> returning;
  bool has_returning = false;
  std::vector<uint32_t> unread_columns;
  Oid foreign_role = kInvalidOid;
};

// Child 0: the table's columns in layout order and the row key, NULLs where no row of the table
// matched, then the source's columns. All expressions are over the child's columns.
struct MergeNode : Node {
  MergeNode() : Node(NodeKind::kMerge) {}
  enum class ActionKind : uint8_t { kNothing, kInsert, kUpdate, kDelete };
  struct Action {
    bool matched = false;
    ActionKind kind = ActionKind::kNothing;
    expr::ExprPtr condition;                              // Null: always.
    std::vector<std::pair<uint32_t, expr::ExprPtr>> set;  // kUpdate
    std::vector<expr::ExprPtr> values;                    // kInsert: one for each layout column.
    std::vector<PolicyCheck> policy_checks;
  };
  const WriteTarget* target = nullptr;  // Owned by Plan::write_targets.
  // For each row the first that fits does its work.
  std::vector<Action> actions;
  expr::ExprPtr check_option;  // Of inserted and updated rows, like that of InsertNode.
  std::string check_option_view;
  // Over the child's columns, the row as it is now (of a deleted one: as it was), and the action.
  std::vector<expr::ExprPtr> returning;
  bool has_returning = false;
  std::vector<uint32_t> returned_ids;  // While the plan is made: of those behind the child's.
  std::vector<uint32_t> unread_columns;
};

// SELECT ... FOR UPDATE and its kin: locks each row by its key column and passes it on without key
// columns that the parent does not want.
struct LockRowsNode : Node {
  LockRowsNode() : Node(NodeKind::kLockRows) {}
  struct Target {
    Oid table = kInvalidOid;
    hidb::SpaceId space = 0;
    uint32_t key_column = 0;  // Of the child; NULL (outer join): not locked.
    hidb::RowLockMode mode = hidb::RowLockMode::kUpdate;
    hidb::LockWait wait = hidb::LockWait::kWait;
    std::string relation;
    bool has_range_locks = false;  // As of WriteTarget.
    uint32_t key_id = 0;           // While the plan is made: the id of the key column.
  };
  std::vector<Target> targets;
};

}  // namespace helios::sql::plan
