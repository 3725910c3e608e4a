// FLOAT(M,D) and DOUBLE(M,D) show D digits behind the point, and so does what is computed of them.
// Such a result keeps all its bits. Only its text and comparisons go by the digits.
#pragma once

#include <span>

#include "dialect/mysql/rules/converter.h"

namespace helios::sql::mysql {

// Of a DOUBLE that is computed of the operands. kUnknownDigits: none of them is such a float, or
// one has no fixed number of digits.
int FloatDigitsAmong(std::span<const expr::Expr* const> operands);
inline int FloatDigitsAmong(const expr::Expr& left, const expr::Expr& right) {
  const expr::Expr* const both[] = {&left, &right};
  return FloatDigitsAmong(both);
}
inline int FloatDigitsAmong(const expr::Expr& value) { return FloatDigitsAmong(value, value); }

// Other types than floats stay as they are, and so do all for kUnknownDigits.
SqlType WithFloatDigits(SqlType type, int digits);
ExprPtr WithFloatDigits(ExprPtr value, int digits);
// Whether WithFloatDigits has made the type, whose values are not rounded.
bool HasComputedDigits(SqlType type);
ExprPtr WithoutFloatDigits(ExprPtr value);

}  // namespace helios::sql::mysql
