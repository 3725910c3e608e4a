// DELETE FROM t WHERE ctid IN (SELECT ctid FROM t ... LIMIT 1000). A ctid is computed from the
// row's key, and for most primary keys it does not lead back there. So the keys themselves are
// compared.

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "common/expr/function_registry.h"
#include "common/expr/internal_functions.h"
#include "query/sql/optimizer/internal/build_nodes.h"
#include "query/sql/optimizer/internal/passes.h"
#include "query/sql/optimizer/internal/tree_copy.h"
#include "query/sql/plan/walk.h"

namespace helios::sql::optimizer {
namespace {

using expr::As;
using expr::ExprKind;
using expr::ExprPtr;
using plan::NodeKind;
using Test = expr::SubplanExpr::Test;

// The id of the row key whose ctid the expression is.
std::optional<uint32_t> RowKeyOf(const expr::Expr& value) {
  if (value.kind != ExprKind::kFunction || value.children.empty() ||
      value.children[0]->kind != ExprKind::kColumn)
    return std::nullopt;
  const expr::ScalarFunction* const function = As<expr::FunctionExpr>(value).function;
  const bool is_ctid = function == expr::GetInternalFunction(expr::InternalFunction::kTidOfRowId) ||
                       function == expr::GetInternalFunction(expr::InternalFunction::kTidOfRowKey);
  return is_ctid ? std::optional(As<expr::ColumnExpr>(*value.children[0]).index) : std::nullopt;
}

// Where the rows lie that have this key. 0: no scan of a plain table in the tree gives it.
hidb::SpaceId SpaceOf(uint32_t row_key, const plan::Node& tree) {
  if (tree.kind == NodeKind::kScan) {
    const auto& scan = static_cast<const plan::ScanNode&>(tree);
    return scan.with_row_key && scan.ids.back() == row_key ? scan.layout->space : 0;
  }
  hidb::SpaceId space = 0;
  for (const plan::NodePtr& child : tree.children)
    space = std::max(space, SpaceOf(row_key, *child));
  return space;
}

// If column `ctid` of the tree is that of a row in the space, has the tree give the row's key too.
std::optional<uint32_t> HandOnRowKey(plan::Node& node, uint32_t ctid, hidb::SpaceId space,
                                     const PassContext& context) {
  auto* const project =
      node.kind == NodeKind::kProject ? static_cast<plan::ProjectNode*>(&node) : nullptr;
  if (project == nullptr && node.kind != NodeKind::kLimit && node.kind != NodeKind::kSort &&
      node.kind != NodeKind::kLockRows)
    return std::nullopt;
  const bool computes = project != nullptr && !project->shape_only;
  const auto place = std::ranges::find(node.ids, ctid);
  if (place == node.ids.end()) return std::nullopt;
  const expr::Expr* const value =
      computes ? project->expressions[place - node.ids.begin()].get() : nullptr;
  std::optional<uint32_t> key;
  if (value == nullptr || value->kind == ExprKind::kColumn) {
    key =
        HandOnRowKey(*node.children[0],
                     value == nullptr ? ctid : As<expr::ColumnExpr>(*value).index, space, context);
  } else if (key = RowKeyOf(*value); key.has_value() && SpaceOf(*key, node) != space) {
    return std::nullopt;
  }
  if (!key.has_value() || std::ranges::find(node.ids, *key) != node.ids.end()) return key;
  node.ids.push_back(*key);
  if (computes) project->expressions.push_back(ColumnOf(context, *key));
  return key;
}

// The sub-select among whose values the first operand of the condition must be; null: there is
// none.
const expr::SubplanExpr* SubselectOf(const expr::Expr& condition) {
  if (condition.kind == ExprKind::kSubplan) {
    const auto& in = As<expr::SubplanExpr>(condition);
    return in.test == Test::kAny && IsEquality(*in.comparison) ? &in : nullptr;
  }
  const bool is_any = condition.kind == ExprKind::kScalarArrayOp &&
                      !As<expr::ScalarArrayOpExpr>(condition).all &&
                      As<expr::ScalarArrayOpExpr>(condition).operator_name == "=";
  if ((!is_any && !IsEquality(condition)) || condition.children[1]->kind != ExprKind::kSubplan)
    return nullptr;
  const auto& values = As<expr::SubplanExpr>(*condition.children[1]);
  return values.test == (is_any ? Test::kArray : Test::kScalar) ? &values : nullptr;
}

void CompareRowKeys(ExprPtr& condition, const plan::Node& input, PassContext& context) {
  if (condition->kind == ExprKind::kAnd) {
    for (ExprPtr& part : condition->children) CompareRowKeys(part, input, context);
    return;
  }
  const expr::SubplanExpr* const subselect = SubselectOf(*condition);
  const std::optional<uint32_t> own =
      subselect == nullptr ? std::nullopt : RowKeyOf(*condition->children[0]);
  if (!own.has_value() || SpaceOf(*own, input) == 0) return;
  plan::NodePtr& body = context.plan.subplans[subselect->subplan];
  // An array of all keys of a large table would not spill, as a join does.
  const auto is_limit = [](const plan::Node& node) { return node.kind == NodeKind::kLimit; };
  if (!plan::OuterIds(*body, context.plan.subplans).empty() ||
      (subselect->test == Test::kAny && !HasNode(*body, context.plan, is_limit)))
    return;
  const std::optional<uint32_t> key =
      HandOnRowKey(*body, body->ids[0], SpaceOf(*own, input), context);
  if (!key.has_value()) return;
  body = WithShape(std::move(body), {*key});
  if (subselect->test == Test::kScalar) {
    condition = CallOperator("=", ColumnOf(context, *own),
                             std::make_unique<expr::SubplanExpr>(
                                 SqlType{type_oid::kBytea}, Test::kScalar, subselect->subplan));
    return;
  }
  auto any = std::make_unique<expr::ScalarArrayOpExpr>(
      expr::EqualityOperator(type_oid::kBytea)->function, /*all=*/false);
  any->operator_name = "=";
  any->children.push_back(ColumnOf(context, *own));
  any->children.push_back(std::make_unique<expr::SubplanExpr>(
      SqlType{FindType(type_oid::kBytea)->array}, Test::kArray, subselect->subplan));
  condition = std::move(any);
}

}  // namespace

void ReplaceCtidSubselects(plan::Node& node, PassContext& context) {
  for (const plan::NodePtr& child : node.children) ReplaceCtidSubselects(*child, context);
  if (node.kind == NodeKind::kFilter)
    CompareRowKeys(static_cast<plan::FilterNode&>(node).predicate, node, context);
}

}  // namespace helios::sql::optimizer
