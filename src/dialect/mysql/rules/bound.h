#pragma once

#include "common/expr/expr.h"

namespace helios::sql::mysql {

// Null: the bound expression is of another kind.
template <typename T>
const T* BoundAs(const expr::Expr* bound) {
  return bound->kind == T::kKind ? &expr::As<T>(*bound) : nullptr;
}

}  // namespace helios::sql::mysql
