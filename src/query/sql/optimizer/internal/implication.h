#pragma once

#include <vector>

#include "common/expr/expr.h"
#include "query/sql/optimizer/optimizer.h"

namespace helios::sql::optimizer {

// Whether `needed` is true for each row for which all conjuncts are. False says nothing.
bool Implies(const std::vector<expr::ExprPtr>& conjuncts, const expr::Expr& needed,
             PassContext& context);
bool Implies(const expr::Expr& known, const expr::Expr& needed, PassContext& context);

}  // namespace helios::sql::optimizer
