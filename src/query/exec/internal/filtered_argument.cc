#include "query/exec/internal/filtered_argument.h"

#include <memory>
#include <utility>

#include "common/types/value.h"

namespace helios::exec {

expr::ExprPtr GuardByFilter(const expr::Expr& argument, const expr::Expr* filter) {
  using expr::ExprKind;
  if (filter == nullptr || argument.kind == ExprKind::kColumn ||
      argument.kind == ExprKind::kConstant || argument.kind == ExprKind::kParameter ||
      expr::ContainsVolatile(*filter)) {  // It must be asked only once for each row.
    return nullptr;
  }
  auto guarded = std::make_unique<expr::CaseExpr>(argument.type);
  guarded->children.push_back(filter->Clone());
  guarded->children.push_back(argument.Clone());
  guarded->children.push_back(std::make_unique<expr::ConstantExpr>(Value::Null(argument.type)));
  return guarded;
}

}  // namespace helios::exec
