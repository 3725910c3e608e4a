// From the syntax tree of a query to a plan that estimates its result.
#pragma once

#include <memory>

#include "query/sql/planner.h"

namespace helios::sql {

// As PlanStatement, but the root is a plan::EstimateNode. 0A000 with the reason for a statement
// whose result cannot be estimated. Requires: 0 < confidence < 1.
Result<std::unique_ptr<plan::Plan>> PlanEstimate(const ast::Statement& statement, double confidence,
                                                 PlannerContext& context);

}  // namespace helios::sql
