#pragma once

#include "query/sql/optimizer/optimizer.h"
#include "query/sql/plan/node.h"

namespace helios::sql::optimizer {

// Joins each row of `input` with the row of `body` that is closest in time, if `body` has the form
//
//   SELECT … FROM r WHERE r.key = l.key AND r.time <= l.time ORDER BY r.time DESC LIMIT 1
//
// `input` then has the columns of both, and `body` is null. False: both mean what they did.
// `condition`, of the join, may be null; it must follow from the equalities.
bool JoinAsOf(PassContext& context, bool keeps_unmatched, const expr::Expr* condition,
              plan::NodePtr* input, plan::NodePtr* body);

}  // namespace helios::sql::optimizer
