#pragma once

#include <vector>

#include "common/expr/jsonb_fields.h"
#include "query/exec/internal/operator.h"

namespace helios::exec {

// For a projection of `*input`. If that is a long scan, it is asked for the fields of
// jsonb columns that the expressions read: storage may have them as columns.
//
// Returns the expressions over the new `*input`, which has the fields behind its columns. Empty:
// nothing has changed.
std::vector<expr::ExprPtr> ReadFieldsInScan(QueryState& query,
                                            const std::vector<expr::ExprPtr>& expressions,
                                            expr::EachRow each_row, OperatorPtr* input);

}  // namespace helios::exec
