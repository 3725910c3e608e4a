#pragma once

#include "query/sql/binder/internal/bind_context.h"
#include "query/sql/binder/internal/scope.h"

namespace helios::sql::binder {

// Where a dialect stores a zero date in place of NULL, `d IS NULL` finds it: as a conjunct, and for
// a column that is NOT NULL.
Result<ExprPtr> BindWhereCondition(BindContext& context, const ast::Expr& where, QueryScope& scope);

}  // namespace helios::sql::binder
