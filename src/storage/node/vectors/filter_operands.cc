#include "storage/node/vectors/filter_operands.h"

#include <algorithm>

#include "common/expr/function.h"

namespace helios::storage {
namespace {

// Conditions are left out: their constants differ from search to search.
bool IsPartOfDocument(const expr::Expr& part) {
  const bool tests_key = part.kind == expr::ExprKind::kFunction &&
                         expr::As<expr::FunctionExpr>(part).function->name == "jsonb_exists" &&
                         part.children[0]->kind == expr::ExprKind::kColumn;
  if (part.type.oid == type_oid::kBool && !tests_key) return false;
  bool fits = true;
  expr::Walk(part, [&fits](const expr::Expr& node) {
    const bool is_document = node.type.oid == type_oid::kJsonb || node.type.oid == type_oid::kJson;
    fits = fits && node.type.oid < kFirstUserOid && node.kind != expr::ExprKind::kParameter &&
           (node.kind != expr::ExprKind::kColumn || is_document);
    // What is kept outlives the plan, and with it the functions of users.
    if (node.kind == expr::ExprKind::kFunction)
      fits = fits && expr::As<expr::FunctionExpr>(node).function->oid < kFirstUserOid;
    return fits;
  });
  return fits && OutputsOf(part).size() == 1;
}

void TakeOperands(const hidb::ScanRequest& request, expr::ExprPtr& part,
                  std::vector<FilterOperand>* operands) {
  if (part->kind != expr::ExprKind::kColumn && !IsPartOfDocument(*part)) {
    for (expr::ExprPtr& child : part->children) TakeOperands(request, child, operands);
    return;
  }
  FilterOperand operand;
  operand.column_id = request.table->columns[request.columns[OutputsOf(*part)[0]]].id;
  operand.value = expr::Rewrite(std::move(part), [](expr::ExprPtr node) {
    if (node->kind == expr::ExprKind::kColumn) expr::As<expr::ColumnExpr>(*node).index = 0;
    return node;
  });
  const auto place =
      static_cast<uint32_t>(std::ranges::find(*operands, operand) - operands->begin());
  part = std::make_unique<expr::ColumnExpr>(place, operand.value->type);
  part->physical = operand.value->physical;
  if (place == operands->size()) operands->push_back(std::move(operand));
}

}  // namespace

std::optional<SplitFilter> SplitIntoOperands(const hidb::ScanRequest& request) {
  for (const uint32_t output : OutputsOf(*request.filter)) {
    if (output >= request.columns.size() || request.columns[output] == hidb::kWriterColumn)
      return std::nullopt;
  }
  SplitFilter split{{}, request.filter->Clone()};
  TakeOperands(request, split.condition, &split.operands);
  return split;
}

std::vector<uint32_t> OutputsOf(const expr::Expr& filter) {
  std::vector<uint32_t> outputs;
  expr::Walk(filter, [&outputs](const expr::Expr& node) {
    if (node.kind == expr::ExprKind::kColumn) {
      outputs.push_back(expr::As<expr::ColumnExpr>(node).index);
    }
    return true;
  });
  std::ranges::sort(outputs);
  outputs.erase(std::unique(outputs.begin(), outputs.end()), outputs.end());
  return outputs;
}

}  // namespace helios::storage
