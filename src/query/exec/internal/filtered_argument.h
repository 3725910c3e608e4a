// Arguments of aggregates with FILTER.

#pragma once

#include "common/expr/expr.h"

namespace helios::exec {

// The argument as it is evaluated beside its filter: only for rows that pass, since it may fail for
// others. Null: it cannot fail, and may be evaluated as it is.
expr::ExprPtr GuardByFilter(const expr::Expr& argument, const expr::Expr* filter);

}  // namespace helios::exec
