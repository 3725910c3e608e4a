// Searches among paths, the type ltree. What lies below a path is a range of the column, and what
// lies above it are few values. So every index in order answers them.
#include "common/expr/ltree_bounds.h"
#include "common/types/ltree.h"
#include "query/sql/optimizer/internal/access_path.h"
#include "query/sql/optimizer/internal/cost_model.h"
#include "query/sql/optimizer/internal/scan_conditions.h"

namespace helios::sql::optimizer {

namespace {
using expr::As;
using expr::ExprKind;
using expr::ExprPtr;
namespace t = type_oid;

// A path with more levels has too many above it to look them up one by one.
constexpr size_t kAncestorsMax = 60;

ExprPtr Constant(std::string path) {
  return std::make_unique<expr::ConstantExpr>(Value::Bytes({t::kLtree, -1}, std::move(path)));
}
ExprPtr Call(const expr::ScalarFunction* function, const expr::Expr& argument) {
  auto call = std::make_unique<expr::FunctionExpr>(function, SqlType{function->result, -1});
  call->children.push_back(argument.Clone());
  return call;
}
}  // namespace

void ConditionFinder::AddPathSearch(const expr::Expr& conjunct) {
  const std::string& op = As<expr::FunctionExpr>(conjunct).operator_name;
  for (const size_t side : {0, 1}) {
    const auto column = ColumnOf(*conjunct.children[side]);
    const expr::Expr& value = *conjunct.children[1 - side];
    if (!column || scan_.layout->columns[*column].type.oid != t::kLtree || !IsFixed(value)) {
      continue;
    }
    if (value.type.oid == t::kLtree && op != "~") {
      return (op == "<@") == (side == 0) ? AddBelow(*column, value) : AddAbove(*column, value);
    }
    if (value.type.oid != t::kLquery || op != "~" || value.kind != ExprKind::kConstant) return;
    const Value& pattern = As<expr::ConstantExpr>(value).value;
    const Result<Lquery> query = ParseLquery(pattern.is_null() ? "*" : pattern.bytes());
    if (query.ok()) AddBelow(*column, *Constant(LqueryAncestor(*query)));
    return;
  }
}

void ConditionFinder::AddBelow(uint32_t column, const expr::Expr& path) {
  KeyCondition lower = On(column, Kind::kLower);
  KeyCondition upper = On(column, Kind::kUpper);
  if (path.kind == ExprKind::kConstant) {
    const Value& value = As<expr::ConstantExpr>(path).value;
    if (value.is_null() || value.bytes().empty()) return;
    upper.value = Constant(LtreeEnd(value.bytes()));
  } else {
    upper.value = Call(expr::LtreeEndFunction(), path);
  }
  lower.value = path.Clone();
  lower.exact = false;
  upper.inclusive = false;
  upper.exact = false;
  found_.push_back(std::move(lower));
  found_.push_back(std::move(upper));
}

void ConditionFinder::AddAbove(uint32_t column, const expr::Expr& path) {
  KeyCondition any = On(column, Kind::kAny);
  if (path.kind == ExprKind::kConstant) {
    const Value& value = As<expr::ConstantExpr>(path).value;
    if (value.is_null()) return;
    const size_t levels = LtreeLevels(value.bytes());
    if (levels > kAncestorsMax) return;
    for (size_t count = 0; count <= levels; ++count) {
      any.values.push_back(Constant(std::string(LtreePart(value.bytes(), 0, count))));
    }
  } else {
    any.value = Call(expr::LtreeAncestorsFunction(), path);
  }
  found_.push_back(std::move(any));
}

}  // namespace helios::sql::optimizer
