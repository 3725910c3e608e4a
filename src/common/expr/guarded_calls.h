// Expressions that only those may evaluate who may call their functions.
//
// A statement lists the rights that it needs beside its plan. Texts of the catalog and arguments of
// statements that are not planned have no such list, so what they are bound to asks by itself.
#pragma once

#include <span>

#include "common/expr/expr.h"

namespace helios::expr {

// A privilege on an object, as the catalog numbers them.
struct CallRight {
  Oid object;
  int32_t privilege;
};

// The same expression, whose evaluation first asks the session for these rights, as the role that
// evaluates it: 42501. It asks once for each chunk of rows.
ExprPtr GuardCalls(ExprPtr expr, std::span<const CallRight> rights);
// What is guarded, to be compared with other expressions and never to be evaluated. An expression
// without a guard is itself.
const Expr& WithoutGuard(const Expr& expr);

}  // namespace helios::expr
