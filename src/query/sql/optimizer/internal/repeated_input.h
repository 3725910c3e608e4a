// Parts of a plan that may run twice in place of keeping their rows: scans, inner joins and
// projections without effects.
#pragma once

#include <optional>

#include "query/sql/optimizer/internal/estimate.h"
#include "query/sql/optimizer/optimizer.h"
#include "query/sql/plan/walk.h"

namespace helios::sql::optimizer {

// The rows of the tables in a tree of such nodes. None: it has something else.
std::optional<double> CountRepeatedRows(const plan::Node& node, Estimator& estimator);
// A copy of such a tree with columns of its own. `new_ids` gets them, by the ids of the original.
plan::NodePtr CopyWithNewIds(const plan::Node& tree, PassContext& context, plan::IdMap* new_ids);

}  // namespace helios::sql::optimizer
