#pragma once

#include "common/expr/expr.h"

namespace helios::expr {

// Whether the expression gives the same for the same columns and parameters, whoever asks and
// whenever: it calls nothing that looks at settings, at the session or at other tables.
bool IsSameForAll(const Expr& expr);

}  // namespace helios::expr
