// Foreign tables in finished plans: what is asked of their servers, and the statements that write.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "common/catalog/snapshot.h"
#include "query/sql/plan/node.h"
#include "query/sql/plan/write_nodes.h"
#include "storage_api/layout.h"

namespace helios::sql::plan {

// Gets rows from a foreign server: those of a statement there, or those of a file. To the rest of
// the plan it is one more table whose rows compute makes.
struct ForeignScanNode : SystemScanNode {
  ForeignScanNode() { table = &definition; }

  // Of a file, all columns of its table, which `columns` chooses from. Otherwise the output's.
  catalog::SystemTable definition;
  std::vector<std::string> relations;  // The foreign tables that it reads.
  Oid server = kInvalidOid;
  Oid role = kInvalidOid;  // As ForeignRead::role.

  // Its result has the node's columns, or one that means nothing if the node has none.
  std::string sql;
  std::vector<expr::ExprPtr> parameters;  // $1, $2 and so on; without columns.
  uint32_t fetch_size = 0;                // Rows of each FETCH. 0: it needs no cursor.
  // `sql` is the whole work of the UPDATE or DELETE above. There is a row for each changed one.
  bool changes_rows = false;

  // Of a table of file_fdw, which has no `sql`; null otherwise.
  std::shared_ptr<const catalog::Table> file_table;
  std::shared_ptr<const hidb::TableLayout> file_layout;
};

// Null when the node is another one.
inline const ForeignScanNode* AsForeignScan(const Node& node) {
  return node.kind == NodeKind::kSystemScan ? dynamic_cast<const ForeignScanNode*>(&node) : nullptr;
}
inline ForeignScanNode* AsForeignScan(Node& node) {
  return node.kind == NodeKind::kSystemScan ? dynamic_cast<ForeignScanNode*>(&node) : nullptr;
}

// Whether the child of an UPDATE or DELETE does all its work.
bool IsChangedByChild(const Node& writer);

// A foreign table as writers see it. Rows are found by tableoid and ctid: a ctid alone may name a
// row in each partition of the remote table.
struct ForeignTarget {
  Oid server = kInvalidOid;
  std::string name;                  // Of the remote table, quoted, with its schema.
  std::vector<std::string> columns;  // Their remote names, quoted, in layout order.
  std::vector<uint32_t> given;       // Positions of those that are not generated.
  uint32_t batch_size = 1;

  // Parameters: the values of `given`, row after row.
  std::string InsertSql(size_t row_count, bool skips_conflicts, bool returns) const;
  // Parameters: the tableoid, the ctid of each row, then the values of `set`, row after row.
  std::string UpdateSql(std::span<const uint32_t> set, size_t row_count, bool returns) const;
  // Parameters: the tableoid, and the ctid of each row.
  std::string DeleteSql(size_t row_count, bool returns) const;
};

// Whether the writing node must know its rows as the server has them afterwards.
bool NeedsReturnedRows(const Node& writer);
// The columns that an UPDATE of a foreign table sends: all, if a trigger may change them.
std::vector<uint32_t> SentColumns(const UpdateNode& update);
// The statement for one row of a node that writes a foreign table, for EXPLAIN.
std::string RemoteSqlOf(const Node& writer);

// Null: the node writes no foreign table.
const WriteTarget* ForeignTargetOf(const Node& node);

}  // namespace helios::sql::plan
