#include "common/expr/let.h"

#include "common/expr/expr.h"

namespace helios::expr {

namespace {

bool IsWorthSharing(const Expr& operand) {
  constexpr size_t kCopiedNodesMax = 64;
  size_t count = 0;
  Walk(operand, [&count](const Expr&) { return ++count <= kCopiedNodesMax; });
  return count > kCopiedNodesMax || ContainsVolatile(operand);
}

// Sub-selects become joins, and take their children along.
void FindCopies(ExprPtr& node, const Expr& operand, std::vector<ExprPtr*>* copies) {
  if (node->location == operand.location && Equal(*node, operand)) return copies->push_back(&node);
  if (node->kind == ExprKind::kLet || node->kind == ExprKind::kSubplan) return;
  for (ExprPtr& child : node->children) FindCopies(child, operand, copies);
}

}  // namespace

ExprPtr ShareOperands(ExprPtr whole, std::span<const ExprPtr> operands) {
  std::vector<ExprPtr> values;
  for (const ExprPtr& operand : operands) {
    if (operand == nullptr || !IsWorthSharing(*operand)) continue;
    std::vector<ExprPtr*> copies;
    FindCopies(whole, *operand, &copies);
    if (copies.size() < 2) continue;
    values.push_back(std::move(*copies[0]));
    for (ExprPtr* const copy : copies) {
      *copy = std::make_unique<LetValueExpr>(static_cast<uint32_t>(values.size()), operand->type);
      (*copy)->physical = operand->physical;
      (*copy)->location = operand->location;
    }
  }
  if (values.empty()) return whole;
  auto let = std::make_unique<LetExpr>(whole->type);
  let->physical = whole->physical;
  let->location = whole->location;
  let->children = std::move(values);
  let->children.insert(let->children.begin(), std::move(whole));
  return let;
}

}  // namespace helios::expr
