// What may run for rows that the statement does not ask it of, such as those of another branch of a
// CASE: only what raises no error, whatever the values are.
#pragma once

#include "query/sql/optimizer/optimizer.h"
#include "query/sql/plan/node.h"

namespace helios::sql::optimizer {

// These answer true where they do not know.
bool MayFail(const expr::Expr& value, const PassContext& context);
// For the rows of a sub-select. A scalar one also fails if it has several.
bool MayFail(const plan::Node& body, bool is_scalar, const PassContext& context);

}  // namespace helios::sql::optimizer
