#pragma once

#include "common/expr/expr.h"

namespace helios::sql::binder {

// Makes ROW(...) of a whole row that may be missing (a CASE that ends in it), for those who ask for
// its fields. Whether it is a row.
bool OpenRow(expr::ExprPtr* operand);

// The row that OpenRow finds; null: none.
const expr::RowExpr* FindRow(const expr::Expr& operand);

}  // namespace helios::sql::binder
