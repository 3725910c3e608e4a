// Plan nodes for WITH and WITH RECURSIVE.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/expr/expr.h"
#include "query/sql/plan/node_base.h"

namespace helios::sql::plan {

// Child 0 is the statement, further children are CTE bodies, by index `first_cte` onwards: a body
// runs at most once, when it is first read (a data-modifying one to its end in any case), and is
// kept.
struct WithCteNode : Node {
  WithCteNode() : Node(NodeKind::kWithCte) {}
  uint32_t first_cte = 0;
  bool runs_bodies_first = false;     // Those that always run do so before the query, not after it.
  std::vector<bool> always_run;       // Data-modifying bodies.
  std::vector<uint32_t> cte_indexes;  // CteScanNode::cte of each body; normally from first_cte on.
  std::vector<bool> materialize;      // AS MATERIALIZED: not to be merged into the statement.
};
struct CteScanNode : Node {
  CteScanNode() : Node(NodeKind::kCteScan) {}
  uint32_t cte = 0;
  std::string name;
};

// WITH RECURSIVE: child 0 once, then child 1 over the rows of the round before (kWorkTable with the
// same id), until a round is empty. `distinct`: UNION drops rows seen before.
struct RecursiveUnionNode : Node {
  RecursiveUnionNode() : Node(NodeKind::kRecursiveUnion) {}
  uint32_t work_table = 0;
  bool distinct = false;
  // For each column, what decides in its place whether a row was seen: a key of its collation, over
  // the positions of the row. Null, or none at all: the column itself.
  std::vector<expr::ExprPtr> distinct_keys;
  expr::ExprPtr rounds_max;  // A bigint that reads no columns. Null: there is no limit.
};
struct WorkTableNode : Node {
  WorkTableNode() : Node(NodeKind::kWorkTable) {}
  uint32_t work_table = 0;
  std::string name;
};

}  // namespace helios::sql::plan
