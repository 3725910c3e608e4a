// Filters that hide rows (plan::FilterNode::is_barrier): those of policies, and of views with
// security_barrier.
//
// A barrier stands above what decides which rows are seen, and its own condition is TRUE. What
// comes from above passes it only if it tells nobody of the rows that it is asked about.
#pragma once

#include "query/sql/optimizer/optimizer.h"

namespace helios::sql::optimizer {

bool IsBarrier(const plan::Node& node);

// Whether evaluating the condition shows nothing of its columns but by the result: every function
// that gets a column is leakproof.
bool KeepsSecrets(const expr::Expr& condition, const PassContext& context);

// Takes the barriers out of the tree. Requires: no later pass moves a condition down.
void DropBarriers(plan::NodePtr& node);

}  // namespace helios::sql::optimizer
