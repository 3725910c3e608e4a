// The passes for queries whose result is estimated (plan::EstimateNode).
#pragma once

#include <string_view>

#include "common/base/status.h"
#include "query/sql/optimizer/optimizer.h"

namespace helios::sql::optimizer {

// 0A000: `what` cannot be estimated. `why`: whole sentences.
Status CannotEstimate(std::string_view what, std::string_view why);

// In the place of Optimize. It leaves out the passes that split the query's aggregate, or keep the
// rows of its large table from streaming to it.
Status OptimizeEstimate(PassContext& context);

// Puts the largest table on the left side of all joins below the query's aggregate. Refuses plans
// in which each row of that table does not count by itself. Requires: estimates are filled.
Status PutLargeTableFirst(PassContext& context);

// Makes an EstimateNode of a finished plan, or refuses its aggregates.
Status FinishEstimate(plan::Plan& plan, double confidence);

}  // namespace helios::sql::optimizer
