#include "cluster/router/gather_filter.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "common/expr/any_thread.h"

namespace helios::router {
namespace {

bool DependsOnRow(const expr::Expr& expression) {
  bool depends = false;
  expr::Walk(expression, [&depends](const expr::Expr& node) {
    depends |= node.kind == expr::ExprKind::kColumn || node.kind == expr::ExprKind::kLetValue;
    return !depends;
  });
  return depends || expr::ContainsVolatile(expression) || expr::ContainsSubplan(expression);
}

expr::ExprPtr AskSession(expr::ExprPtr expression, expr::EvalContext& context) {
  return expr::Rewrite(std::move(expression), [&context](expr::ExprPtr node) -> expr::ExprPtr {
    if (expr::IsForAnyThread(*node) || DependsOnRow(*node)) return node;
    Result<Value> value = expr::EvaluateConstant(*node, context);
    // An error counts only if a row needs the value.
    if (!value.ok()) return node;
    auto constant = std::make_unique<expr::ConstantExpr>(*std::move(value));
    constant->type = node->type;
    constant->physical = node->physical;
    return constant;
  });
}

expr::ExprPtr Join(std::vector<expr::ExprPtr> conjuncts) {
  if (conjuncts.empty()) return nullptr;
  if (conjuncts.size() == 1) return std::move(conjuncts[0]);
  auto all = std::make_unique<expr::AndExpr>();
  all->children = std::move(conjuncts);
  return all;
}

}  // namespace

DividedFilter DivideFilter(std::shared_ptr<const expr::Expr> filter, expr::EvalContext& context) {
  if (filter == nullptr || expr::IsForAnyThread(*filter)) return {std::move(filter), nullptr};
  expr::ExprPtr known = AskSession(filter->Clone(), context);
  std::vector<expr::ExprPtr> conjuncts;
  if (known->kind == expr::ExprKind::kAnd) {
    conjuncts = std::move(known->children);
  } else {
    conjuncts.push_back(std::move(known));
  }
  // From the first that has to stay: the later ones may fail for rows that this one refuses.
  const auto first = std::ranges::find_if(
      conjuncts, [](const expr::ExprPtr& conjunct) { return !expr::IsForAnyThread(*conjunct); });
  std::vector<expr::ExprPtr> here(std::make_move_iterator(first),
                                  std::make_move_iterator(conjuncts.end()));
  conjuncts.erase(first, conjuncts.end());
  return {Join(std::move(conjuncts)), Join(std::move(here))};
}

}  // namespace helios::router
