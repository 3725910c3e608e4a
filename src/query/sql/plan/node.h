#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/expr/expr.h"
#include "common/expr/function.h"
#include "query/sql/plan/cte_nodes.h"
#include "query/sql/plan/node_base.h"
#include "query/sql/plan/source_nodes.h"

namespace helios::sql::plan {

struct FilterNode : Node {
  FilterNode() : Node(NodeKind::kFilter) {}
  expr::ExprPtr predicate;
  // The predicate looks at no column: unless it is true, the child does not run at all.
  bool once = false;
  // It hides rows (a policy, a view with security_barrier): conditions from above may pass it only
  // where they can tell nobody what they see.
  bool is_barrier = false;
};

struct ProjectNode : Node {
  ProjectNode() : Node(NodeKind::kProject) {}
  std::vector<expr::ExprPtr> expressions;
  // While the plan is made: hands on exactly the columns `ids` of its child (no expressions yet).
  bool shape_only = false;
};

// A select list with set-returning functions: for each input row, as many rows as the longest set,
// the others padded with NULL.
struct ProjectSetNode : Node {
  ProjectSetNode() : Node(NodeKind::kProjectSet) {}
  struct Item {
    expr::ExprPtr scalar;                           // Either this,
    const expr::TableFunction* function = nullptr;  // or a set.
    std::vector<expr::ExprPtr> arguments;
    std::vector<SqlType> column_types;  // Of the function; several make one record column.
  };
  std::vector<Item> items;
};

struct SortKey {
  expr::ExprPtr expression;
  bool descending = false;
  bool nulls_first = false;
};

// One of a node's groups or partition keys, by which its input is sorted already. The node then
// works on a few values at a time, and its output has the same order.
struct PresortedKey {
  uint32_t index = 0;
  bool descending = false;
  bool nulls_first = false;
};

// GROUP BY. Output: the group expressions, then the aggregates, then GROUPING() masks.
struct AggregateNode : Node {
  AggregateNode() : Node(NodeKind::kAggregate) {}
  struct Call {
    const expr::AggregateFunction* function = nullptr;
    std::vector<expr::ExprPtr> arguments;
    std::vector<SortKey> order_by;
    expr::ExprPtr filter;
    bool distinct = false;
    uint32_t direct_argument_count = 0;  // Ordered-set aggregates: the first arguments.
    SqlType type;
    // The last of `order_by` says what is distinct, in place of the arguments.
    bool has_distinct_key = false;
  };
  std::vector<expr::ExprPtr> groups;
  std::vector<Call> calls;
  // Each set lists indexes into `groups`; one set with all of them is plain GROUP BY. In a set that
  // lacks a group expression its column is NULL. No groups and no sets: one row over everything.
  std::vector<std::vector<uint32_t>> grouping_sets;
  // Those of `groups`, by index, that the others determine: rows that agree in the others agree in
  // them, too. Only with one set of all groups.
  std::vector<uint32_t> determined_groups;
  // The groups are the first columns of the key in whose order the child gives each chunk.
  bool follows_key = false;
  std::vector<PresortedKey> presorted;
  uint64_t group_count_max = 0;  // There are no calls, and any so many groups will do. 0: all.
  // GROUPING(...) outputs: for each, the indexes of its arguments in `groups`.
  std::vector<std::vector<uint32_t>> grouping_calls;
  // Where the rows lie in several data groups, each has a partial aggregate, and a final one merges
  // what these give.
  enum class Phase : uint8_t { kWhole, kPartial, kFinal };
  Phase phase = Phase::kWhole;
  // Of a final one, for EXPLAIN: the calls of the statement, over the input of the partial one.
  std::vector<Call> shown_calls;
};

enum class JoinType : uint8_t {
  kInner,
  kLeft,
  kRight,
  kFull,
  kSemi,    // Left rows with a match; output: left columns.
  kAnti,    // Left rows without; output: left columns.
  kMark,    // Left columns, then a boolean: whether there is a match.
  kSingle,  // As kLeft; a second match is 21000 "more than one row returned by a subquery ...".
  // kSemi and kAnti with the sides exchanged: right rows with a match, or without; output: right
  // columns. Hash joins only.
  kRightSemi,
  kRightAnti,
};

// Whether a left row that matches nothing leaves no trace.
inline bool DropsUnmatchedLeft(JoinType type) {
  return type == JoinType::kInner || type == JoinType::kSemi || type == JoinType::kRight ||
         type == JoinType::kRightSemi || type == JoinType::kRightAnti;
}
// Whether rows of the right side come by themselves, once all left rows are known.
inline bool GivesRightRowsLast(JoinType type) {
  return type == JoinType::kRight || type == JoinType::kFull || type == JoinType::kRightSemi ||
         type == JoinType::kRightAnti;
}

// The right child is the build side of a hash join (the optimizer has put the smaller one there).
struct JoinNode : Node {
  JoinNode() : Node(NodeKind::kJoin) {}
  JoinType join_type = JoinType::kInner;
  struct Key {
    expr::ExprPtr left;      // Over the left child's columns.
    expr::ExprPtr right;     // Over the right child's columns (numbered from 0).
    bool null_safe = false;  // IS NOT DISTINCT FROM
  };
  std::vector<Key> keys;    // Equalities of one type each; empty: nested loop.
  expr::ExprPtr condition;  // The rest of ON, over left then right columns; null: none.
  // IN, NOT IN: a row that might match, were it not for NULLs, fails kAnti and has a NULL mark.
  bool null_aware = false;
  // What comes of a left row comes before what comes of the next: a sort above relies on it.
  bool keeps_order = false;
  // The left side is one row of values that the right side compares its keys with.
  bool hoists_values = false;
  // By left then right column: no node above reads it, so it may be NULL. Empty: all are read.
  std::vector<bool> is_unused;
};

// For each left row the right child runs with `slots` set from left columns (LATERAL, correlated
// sub-selects that were not made joins). kInner, kLeft, kSemi, kAnti, kSingle, kMark.
struct ApplyNode : Node {
  ApplyNode() : Node(NodeKind::kApply) {}
  JoinType join_type = JoinType::kInner;
  std::vector<std::pair<uint32_t, uint32_t>> slots;  // (parameter slot, left column)
  std::vector<uint32_t> slot_ids;  // While the plan is made: ids of those columns.
  expr::ExprPtr condition;         // Over left then right columns.
};

// ORDER BY; with `limit` a top-N (limit plus offset rows are kept).
struct SortNode : Node {
  SortNode() : Node(NodeKind::kSort) {}
  std::vector<SortKey> keys;
  expr::ExprPtr limit_hint;  // No columns; rows that the parent needs at most; null: all.
  // The child gives the first key in ascending order: with a limit, it need not be read to its end.
  bool first_key_ascends = false;
  uint32_t presorted_count = 0;  // The child is sorted by so many of the keys: an incremental sort.
};

struct LimitNode : Node {
  LimitNode() : Node(NodeKind::kLimit) {}
  expr::ExprPtr limit, offset;  // bigint without columns; null expression or NULL value: none.
  bool with_ties = false;       // Then the child is sorted by `tie_keys`.
  std::vector<SortKey> tie_keys;
};

// DISTINCT ON (keys): the first row of each group of a child sorted by the keys. (Plain DISTINCT is
// an Aggregate.)
struct DistinctOnNode : Node {
  DistinctOnNode() : Node(NodeKind::kDistinctOn) {}
  std::vector<expr::ExprPtr> keys;
};

struct SetOperationNode : Node {
  enum class Operation : uint8_t {
    kUnionAll,
    kUnion,
    kIntersect,
    kIntersectAll,
    kExcept,
    kExceptAll
  };
  SetOperationNode() : Node(NodeKind::kSetOperation) {}
  Operation operation = Operation::kUnionAll;  // Children have equal types.
  // Of kUnionAll, over its columns: each child is sorted by these, and so is the output.
  std::vector<SortKey> merge_keys;
};

struct WindowFrame {
  enum class Mode : uint8_t { kRows, kRange, kGroups };
  enum class Bound : uint8_t {
    kUnboundedPreceding,
    kPreceding,
    kCurrentRow,
    kFollowing,
    kUnboundedFollowing,
  };
  enum class Exclude : uint8_t { kNone, kCurrentRow, kGroup, kTies };
  Mode mode = Mode::kRange;
  Bound start = Bound::kUnboundedPreceding;
  Bound end = Bound::kCurrentRow;
  expr::ExprPtr start_offset, end_offset;  // No columns.
  // kRange with offsets: functions of (order key, offset) for the bounds, and the comparison.
  const expr::ScalarFunction* minus = nullptr;
  const expr::ScalarFunction* plus = nullptr;
  Exclude exclude = Exclude::kNone;
};

// Output: the child's columns, then one for each call. All calls share partition and order.
struct WindowNode : Node {
  struct Call {
    const expr::WindowFunction* window = nullptr;        // Either this,
    const expr::AggregateFunction* aggregate = nullptr;  // or this.
    std::vector<expr::ExprPtr> arguments;
    expr::ExprPtr filter;
    SqlType type;
    WindowFrame frame;
  };
  WindowNode() : Node(NodeKind::kWindow) {}
  std::vector<expr::ExprPtr> partition_by;
  std::vector<PresortedKey> presorted;  // Plain columns alone.
  std::vector<SortKey> order_by;
  std::vector<Call> calls;
};

// The child runs where the rows of its table lie, in a data group, and only its rows travel. It is
// a scan below filters, projections, aggregates, sorts and limits.
struct GatherNode : Node {
  GatherNode() : Node(NodeKind::kGather) {}
  std::vector<uint32_t> groups;  // hidb::GroupId of each, ascending.
};

// Two plans for the same rows. Child 0 is cheap if the estimates hold. Once it has done more work
// than `work_max`, its rows are dropped and child 1 runs.
struct FallbackNode : Node {
  FallbackNode() : Node(NodeKind::kFallback) {}
  // Work is counted in rows that a scan reads by the primary key.
  static constexpr int64_t kScanWork = 30;
  static constexpr int64_t kIndexRowWork = 10;
  double work_max = 0;
  bool locks_rows = false;  // Then child 0 runs to its end once it has given a row.
};

}  // namespace helios::sql::plan
