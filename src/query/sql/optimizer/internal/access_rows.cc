// ctid = ..., where it is the row's key.
#include <algorithm>

#include "common/expr/internal_functions.h"
#include "query/sql/optimizer/internal/access_path.h"
#include "query/sql/plan/walk.h"

namespace helios::sql::optimizer {

namespace {
using expr::As;
using expr::ExprKind;
using expr::ExprPtr;
namespace t = type_oid;
}  // namespace

bool AccessPaths::ChooseRows(plan::ScanNode& scan, const std::vector<ExprPtr>& conjuncts) {
  const expr::ScalarFunction* tid = expr::GetInternalFunction(expr::InternalFunction::kTidOfRowId);
  const auto is_row_key = [&](const expr::Expr& expr) {
    return scan.with_row_key && expr.kind == ExprKind::kColumn &&
           As<expr::ColumnExpr>(expr).index == scan.ids.back();
  };
  const auto is_tid = [&](const expr::Expr& expr) {
    return expr.kind == ExprKind::kFunction && As<expr::FunctionExpr>(expr).function == tid &&
           is_row_key(*expr.children[0]);
  };
  for (const ExprPtr& conjunct : conjuncts) {
    const bool equal = conjunct->kind == ExprKind::kFunction && conjunct->children.size() == 2 &&
                       As<expr::FunctionExpr>(*conjunct).operator_name == "=";
    const bool any = conjunct->kind == ExprKind::kScalarArrayOp &&
                     !As<expr::ScalarArrayOpExpr>(*conjunct).all &&
                     As<expr::ScalarArrayOpExpr>(*conjunct).operator_name == "=";
    if (!equal && !any) continue;
    for (const size_t side : {0, 1}) {
      const expr::Expr& value = *conjunct->children[1 - side];
      const bool has_keys = is_row_key(*conjunct->children[side]);
      if ((any && side == 1) || (!has_keys && !is_tid(*conjunct->children[side])) ||
          expr::ContainsSubplan(value) || !IsSameForRows(scan, value, context_.plan)) {
        continue;
      }
      auto key = std::make_unique<expr::FunctionExpr>(
          expr::GetInternalFunction(expr::InternalFunction::kRowIdOfTid),
          SqlType{any ? FindType(t::kBytea)->array : Oid{t::kBytea}, -1});
      key->children.push_back(value.Clone());
      scan.bounds.emplace_back();
      scan.bounds.back().row_key = has_keys ? value.Clone() : std::move(key);
      std::vector<ExprPtr> rest;
      for (const ExprPtr& other : conjuncts) {
        if (!has_keys || other != conjunct) rest.push_back(other->Clone());
      }
      scan.filter = plan::JoinAnd(std::move(rest));
      scan.bound_selectivity = 1 / std::max(1.0, estimator_.TableRows(scan));
      return true;
    }
  }
  return false;
}

}  // namespace helios::sql::optimizer
