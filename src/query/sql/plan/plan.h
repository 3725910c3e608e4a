#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/base/ids.h"
#include "common/catalog/acl.h"
#include "common/expr/expr_base.h"
#include "common/types/type.h"
#include "query/sql/plan/node_base.h"
#include "storage_api/locks.h"

namespace helios::sql::plan {

struct DeleteNode;    // write_nodes.h
struct InsertNode;    // write_nodes.h
struct LockRowsNode;  // write_nodes.h
struct ScanNode;      // source_nodes.h
struct UpdateNode;    // write_nodes.h
struct ValuesNode;    // source_nodes.h
struct WriteTarget;   // write_nodes.h

struct OutputColumn {
  std::string name;
  SqlType type;
  Oid table = kInvalidOid;  // When it is a plain column of a table.
  int16_t column_number = 0;
  std::string declared_type = {};  // As catalog::Column::declared_type.
};

// A BM25 index by whose counts the plan scores texts.
struct TextIndex {
  Oid oid = kInvalidOid;
  std::string name;
  hidb::VectorIndexOptions options;
  // One, or one for each partition.
  std::vector<
      std::pair<std::shared_ptr<const hidb::TableLayout>, std::shared_ptr<const hidb::IndexLayout>>>
      parts;
};

struct TableLockNeed {
  hidb::SpaceId object = 0;  // The table's OID, which outlives its storage spaces.
  hidb::TableLockMode mode = hidb::TableLockMode::kAccessShare;
  std::string name;
};

// Checked as `role` (the view's owner below a view; kInvalidOid: the current role).
struct PrivilegeNeed {
  Oid object = kInvalidOid;
  catalog::Privilege privilege = catalog::Privilege::kSelect;
  Oid role = kInvalidOid;
  // The privilege on each of these columns is enough; empty: the table's. For "any column": {0}.
  std::vector<int16_t> columns;
};

// A point statement: one row of one table by its whole primary key, no sub-selects, joins or
// foreign keys in the way. Its table may have triggers. The plan's nodes say the same; a short road
// may run this instead.
struct PointStatement {
  enum class Kind : uint8_t { kGet, kInsert, kUpdate, kDelete };
  Kind kind = Kind::kGet;
  // kGet, kUpdate, kDelete: the scan at the bottom; its single bound holds one `equal` expression
  // (constants and parameters, of the key part's type) for each key column.
  const ScanNode* scan = nullptr;
  // kGet: the select list over the scan's columns (after its filter), owned by the plan's nodes;
  // empty: the scan's own columns.
  std::vector<const expr::Expr*> select_list;
  // kGet: locks the row first. Null: the row is only read.
  const LockRowsNode* lock = nullptr;
  // The writing node. kInsert: its child is a ValuesNode of one row in layout order.
  const InsertNode* insert = nullptr;
  const ValuesNode* values = nullptr;
  const UpdateNode* update = nullptr;  // Its child is the scan.
  const DeleteNode* del = nullptr;     // Its child is the scan.
};

// A statement ready to run. Immutable and shared: executions keep their state elsewhere.
struct Plan {
  Plan();
  ~Plan();

  NodePtr root;
  // Sub-selects of SubplanExpr, by index.
  std::vector<NodePtr> subplans;
  std::vector<std::unique_ptr<WriteTarget>> write_targets;
  // Parameter slots: the statement's $1..$n first, then slots for outer rows.
  uint32_t statement_parameter_count = 0;
  uint32_t slot_count = 0;
  std::vector<SqlType> slot_types;
  // Names and types that clients see, one for each of the root's output columns that they get.
  // The root may have more columns behind these (sort keys that are not selected).
  std::vector<OutputColumn> output;
  // Of a cursor's query (PlannerContext::keep_row_keys): where a row of the result comes from. The
  // keys are the root's columns behind `output`, one for each of these.
  struct RowSource {
    Oid table = kInvalidOid;
    bool locked = false;  // FOR UPDATE or the like reaches it.
  };
  std::vector<RowSource> row_sources;
  bool returns_rows = false;
  bool writes = false;
  // Calls pg_current_snapshot(): who runs must be known before the snapshot is taken.
  bool shows_open_transactions = false;
  // Calls functions of users, which may run statements: it cannot simply be run again.
  bool calls_routines = false;
  bool uses_foreign_tables = false;
  bool fires_behind_each_row = false;  // AFTER triggers do not wait for the end of the statement.
  bool reads_assigned = false;  // Expressions of SET see what those before them have assigned.
  bool skips_violations =
      false;  // IGNORE: a row that violates a constraint is left out, with a warning.
  // What the plan's nodes point to and the server does not have for ever: functions of users.
  std::vector<std::shared_ptr<const void>> kept;
  // It costs more than planning does, and the values of its parameters may lead to a better plan.
  bool wants_values = false;
  uint64_t catalog_version = 0;
  std::vector<TableLockNeed> locks;       // Taken before execution, in this order.
  std::vector<PrivilegeNeed> privileges;  // Checked before each execution.
  std::vector<TextIndex> text_indexes;
  std::optional<PointStatement> point;
  // The slots filled from sub-selects or outer rows start at statement_parameter_count. Numbers of
  // CTE bodies (WithCteNode, CteScanNode) and work tables.
  uint32_t cte_count = 0;
  uint32_t work_table_count = 0;
};

}  // namespace helios::sql::plan
