#include "query/sql/resolve/open_row.h"

namespace helios::sql::binder {

using expr::ExprKind;
using expr::ExprPtr;

const expr::RowExpr* FindRow(const expr::Expr& operand) {
  const expr::Expr* row = &operand;
  if (row->kind == ExprKind::kCase && row->children.size() == 3 &&
      row->children[0]->kind == ExprKind::kIsNull &&
      row->children[1]->kind == ExprKind::kConstant) {
    row = row->children[2].get();
  }
  return row->kind == ExprKind::kRow ? &expr::As<expr::RowExpr>(*row) : nullptr;
}

bool OpenRow(ExprPtr* operand) {
  const expr::RowExpr* const row = FindRow(**operand);
  if (row != nullptr && row != operand->get()) {
    ExprPtr inner = std::move((*operand)->children[2]);
    *operand = std::move(inner);
  }
  return row != nullptr;
}

}  // namespace helios::sql::binder
