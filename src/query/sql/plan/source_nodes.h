// Plan nodes without children: where rows come from.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/expr/expr.h"
#include "common/expr/function.h"
#include "query/sql/plan/node_base.h"
#include "storage_api/layout.h"
#include "storage_api/locks.h"

namespace helios::catalog {
struct SystemTable;
}
namespace helios::hidb {
struct ScanRequest;
}

namespace helios::sql::plan {

struct EntrySearch;  // What is looked for in an inverted index: entry_search.h.

// What a scan of a foreign table must know besides. Such a scan never runs: the optimizer puts a
// ForeignScanNode in its place.
struct ForeignRead {
  Oid role = kInvalidOid;  // Whose user mapping it takes; kInvalidOid: the current role's.
  std::optional<hidb::RowLockMode> lock;
  hidb::LockWait wait = hidb::LockWait::kWait;
  bool is_target = false;   // Of UPDATE or DELETE: the row key must find the row again.
  bool hides_rows = false;  // Below a barrier: conditions from above must not join its own.
};

// Reads a table, filtered and limited in storage.
struct ScanNode : Node {
  ScanNode() : Node(NodeKind::kScan) {}
  Oid table = kInvalidOid;
  std::string table_name, alias, index_name;
  std::vector<std::string> column_names;  // Of the layout, for EXPLAIN.
  std::shared_ptr<const hidb::TableLayout> layout;
  std::shared_ptr<const hidb::IndexLayout> index;  // Null: by primary key.
  std::vector<uint32_t> columns;                   // Output: positions in layout->columns,
  bool with_writer = false;                        // then who wrote the row (xid),
  bool with_row_key = false;                       // then the row key (bytea).
  // Those of `columns` that are only handed on to a writer: see WriteTarget.
  std::vector<uint32_t> unread_columns;
  std::shared_ptr<const expr::Expr> filter;  // Over the output columns; null: none.
  bool reverse = false;
  // Output comes in the order of the index or key: then run in one thread, ranges in order.
  bool ordered = false;
  // Each chunk has neighbouring rows in the order of the key. Several threads may share the scan.
  bool has_ordered_chunks = false;
  uint64_t limit = 0;
  // What bounds the key columns of the index (or the primary key), a prefix of them: equality on
  // each but the last, which may have a range instead. Bounds are expressions without columns (they
  // may use parameters), of the key column's type, evaluated when the scan opens; a NULL bound
  // makes the scan empty. Several alternatives (IN lists, OR) are scanned in key order, duplicates
  // dropped.
  struct Bound {
    std::vector<expr::ExprPtr> equal;  // For the first equal.size() key parts.
    // Sets of values for the part after `equal`: = ANY(array expression). Null: none.
    expr::ExprPtr any;
    expr::ExprPtr lower, upper;  // For the next part; null: open.
    bool lower_inclusive = true, upper_inclusive = true;
    bool next_is_null = false;  // IS NULL on the next part.
    bool next_is_not_null = false;
    // Instead of all that: the row with this key (bytea; NULL: none), or the rows with these keys
    // (bytea[]). Rows by row key only.
    expr::ExprPtr row_key;

    Bound Clone() const;
  };
  std::vector<Bound> bounds;  // Empty: the whole table.
  // Instead: bounds on the parts behind the first, read for each value of that (a skip scan). The
  // filter says the same again.
  std::vector<Bound> skip_bounds;
  std::optional<double> path_cost;  // As the optimizer counts. None: it has not chosen a way yet.
  // By a vector index: rows come from near to far, as many as are asked for. Expressions without
  // columns, evaluated when the scan opens.
  struct Nearest {
    expr::ExprPtr vector;
    expr::ExprPtr first_rows;    // How many are surely wanted (bigint); NULL: all.
    bool with_next = false;      // One more, which tells whether the last of them has equals.
    expr::ExprPtr distance_max;  // Farther rows do not pass the filter (float8); null: no bound.
    // Over the output columns. Not null: the index is inverted. It gives the nearest `first_rows`
    // and some others, in any order.
    expr::ExprPtr distance;
    // For EXPLAIN: what the index is on, and the operator that gives the distance.
    std::string indexed;
    std::string distance_operator;
  };
  std::optional<Nearest> nearest;
  // By an inverted index, in the order of row keys; the filter looks at each row again.
  std::shared_ptr<const EntrySearch> entries;
  double bound_selectivity = 1;  // The part of the table within the bounds, as estimated.
  // Of a sharded table: what its shard key equals, column by column, where conditions say so. Then
  // one group has all rows that are wanted. Expressions without columns. Empty: not known.
  std::vector<expr::ExprPtr> shard_key;
  // A hash join above drops the rows that have none of its right side's keys. It knows those keys
  // before the scan opens: the scan leaves the rows out, or looks up the others alone.
  struct JoinKeys {
    const Node* join = nullptr;  // Not owned: a node of the same plan.
    // Keys of the join, by number, and the output columns that are compared with them.
    std::vector<std::pair<uint32_t, uint32_t>> columns;
    // Whether rows are dropped one by one. Operators between do less work then, or the scan need
    // not fetch the other columns of most rows.
    bool drops_rows = false;
    // The way to look rows up: for each of the first parts of an index (null: of the primary key)
    // the number of the key that it equals. Empty: there is none.
    std::vector<uint32_t> lookup;
    static constexpr uint32_t kOwnBound = ~uint32_t{0};  // In place of a key: what `bounds` say.
    std::shared_ptr<const hidb::IndexLayout> index;
    std::string index_name;
    // With more different keys, or more rows that have them, reading everything takes less time.
    uint64_t lookup_keys_max = 0;
    uint64_t lookup_rows_max = 0;
    bool expects_lookup = false;  // For EXPLAIN: as estimated, there are fewer.
  };
  std::vector<JoinKeys> join_keys;
  // Of a plan that carries out the steps of a scan for a plan elsewhere: what storage is asked for.
  // It says all that the fields above say. Null in all other plans.
  std::shared_ptr<const hidb::ScanRequest> given;
  ForeignRead foreign;
};

// Rows that compute makes itself: pg_catalog, information_schema tables.
struct SystemScanNode : Node {
  SystemScanNode() : Node(NodeKind::kSystemScan) {}
  const catalog::SystemTable* table = nullptr;
  std::string alias;
  std::vector<uint32_t> columns;
  // Conjuncts `column = constant expression` that a generator may use to make fewer rows; the
  // filter above still holds them.
  std::vector<std::pair<uint32_t, expr::ExprPtr>> equal_hints;
};

// Functions in FROM (ROWS FROM when several): rows side by side, shorter ones padded with NULL.
struct TableFunctionNode : Node {
  TableFunctionNode() : Node(NodeKind::kTableFunction) {}
  struct Call {
    const expr::TableFunction* function = nullptr;
    // A plain scalar function in FROM gives one row: then `scalar` is set and `function` is null.
    expr::ExprPtr scalar;
    std::vector<expr::ExprPtr> arguments;  // No columns; parameters allowed (LATERAL by Apply).
    std::vector<SqlType> column_types;
    // A record-returning scalar is split into these columns.
    bool expand_record = false;
  };
  std::vector<Call> calls;
  bool with_ordinality = false;
};

// VALUES, and one row without columns for SELECT without FROM.
struct ValuesNode : Node {
  ValuesNode() : Node(NodeKind::kValues) {}
  std::vector<std::vector<expr::ExprPtr>> rows;
};

}  // namespace helios::sql::plan
