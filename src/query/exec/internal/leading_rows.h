#pragma once

#include <optional>
#include <vector>

#include "query/exec/internal/operator.h"
#include "query/sql/plan/node.h"

namespace helios::exec {

// Of each partition only the first `count` rows and their peers matter.
struct LeadingRows {
  std::vector<const expr::Expr*> partition;
  const plan::SortKey* first_key = nullptr;
  size_t count = 1;
};

// For WHERE rank <= 3 over a window, and for DISTINCT ON over a sort. Nothing: all rows may matter.
std::optional<LeadingRows> FindLeadingRows(const plan::Node& node);

// Drops rows that so many earlier rows of their partition beat. Others that do not matter may stay.
OperatorPtr MakeLeadingRowsFilter(QueryState& query, const LeadingRows& wanted, OperatorPtr input);

}  // namespace helios::exec
