#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "query/sql/plan/node.h"

namespace helios::sql::plan {

// Online aggregation. It is the root of its plan, and gives one row for each answer: its number,
// the share that is read, whether it is exact, the milliseconds so far, and the result as JSON.
//
// Child 0 is a partial aggregate. Below it, the large table is the first child of all nodes, and
// these hand on its rows chunk by chunk. Child 1 makes the query's rows of what that aggregate has
// so far, which it reads as the work table kWorkTable.
struct EstimateNode : TableFunctionNode {
  static constexpr uint32_t kWorkTable = ~uint32_t{0};

  // What is estimated: the total of a call of the partial aggregate, or the ratio of two totals.
  struct Measure {
    uint32_t call = 0;
    std::optional<uint32_t> divisor_call;
  };
  // Of the query's result: the first columns of child 1.
  struct Column {
    std::string name;                 // No other column has it.
    std::optional<uint32_t> measure;  // None: the groups alone determine it.
  };
  std::vector<Measure> measures;
  std::vector<Column> columns;
  std::vector<uint32_t> group_columns;  // Where child 1 gives the groups of the aggregate.
  double confidence = 0;                // How often bounds are to hold, between 0 and 1.
};

// Null when the node is another one.
inline const EstimateNode* AsEstimate(const Node& node) {
  return node.kind == NodeKind::kTableFunction ? dynamic_cast<const EstimateNode*>(&node) : nullptr;
}

}  // namespace helios::sql::plan
