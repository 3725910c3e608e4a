// Values of one type that are compared with keys of another.

#pragma once

#include <cstdint>

#include "common/expr/expr.h"
#include "query/sql/optimizer/optimizer.h"

namespace helios::sql::optimizer {

enum class BoundSide : uint8_t { kEqual, kLower, kUpper };

struct BoundValue {
  expr::ExprPtr value;  // Null: there is none.
  // False: as an inclusive bound it lets all matching rows pass, and perhaps others.
  bool is_exact = true;
};
// What a key of the type of `part` is bounded by, where it is compared with `value`.
BoundValue ValueForKey(const expr::Expr& value, const expr::Expr& part, BoundSide side,
                       const PassContext& context);
// The array with `element` in place of each of its elements, which that names as column 0.
expr::ExprPtr MapElements(expr::ExprPtr array, expr::ExprPtr element);

// Whether a hash join can compare the two sides of the equality, once MakeKeyTypesEqual has run.
bool HasHashableTypes(const expr::Expr& equality);
// Brings both sides of such an equality to one type, if possible to that of `left`. `keeps_nulls`:
// a value that the type lacks must not become NULL.
void MakeKeyTypesEqual(expr::ExprPtr* left, expr::ExprPtr* right, bool keeps_nulls);

inline bool IsTextLike(Oid type) { return type == type_oid::kText || type == type_oid::kVarchar; }
// As expr::Equal, but varchar counts as text.
bool IsSameValue(const expr::Expr& a, const expr::Expr& b);

}  // namespace helios::sql::optimizer
