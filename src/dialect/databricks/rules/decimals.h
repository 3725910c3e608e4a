#pragma once

#include <cstdint>
#include <optional>

#include "common/expr/expr.h"

namespace helios::sql::dialect::databricks {

// The digits behind the point that Spark gives a quotient of decimals or whole numbers. They follow
// from the precisions of the operands. Nothing: one of these is not known.
std::optional<int32_t> ScaleOfQuotient(const expr::Expr& dividend, const expr::Expr& divisor);

}  // namespace helios::sql::dialect::databricks
