#include "query/sql/optimizer/internal/build_nodes.h"

#include <algorithm>

#include "common/expr/function_registry.h"

namespace helios::sql::optimizer {

using expr::As;
using expr::ExprKind;
using expr::ExprPtr;
using plan::JoinType;
using plan::NodePtr;

bool AreEqualValuesAlike(Oid type) {
  switch (type) {
    case type_oid::kBool:
    case type_oid::kInt2:
    case type_oid::kInt4:
    case type_oid::kInt8:
    case type_oid::kOid:
    case type_oid::kText:
    case type_oid::kVarchar:
    case type_oid::kDate:
    case type_oid::kTimestamp:
    case type_oid::kTimestamptz:
    case type_oid::kUuid:
      return true;
    default:
      return false;
  }
}

bool MayHaveFields(SqlType type) {
  return type.oid == type_oid::kRecord || type.oid >= kFirstUserOid;
}

bool IsKnownOverNoRows(const plan::AggregateNode& aggregate) {
  return std::none_of(aggregate.calls.begin(), aggregate.calls.end(), [](const auto& call) {
    return call.function->is_hypothetical || call.function->has_value_of_no_rows;
  });
}

ExprPtr OrOverNoRows(ExprPtr value, const expr::AggregateFunction& function) {
  const bool is_count = function.name == "count" || function.name == "regr_count";
  if (!is_count || function.oid >= kFirstUserOid) return value;
  auto zero = std::make_unique<expr::CoalesceExpr>(value->type);
  zero->children.push_back(std::move(value));
  zero->children.push_back(std::make_unique<expr::ConstantExpr>(Value::Int8(0)));
  return zero;
}

plan::IdSet SetOf(const plan::Node& node) { return {node.ids.begin(), node.ids.end()}; }

ExprPtr ColumnOf(const PassContext& context, uint32_t id) {
  const plan::ColumnRecord& record = context.columns[id];
  auto column = std::make_unique<expr::ColumnExpr>(id, record.type);
  column->physical = record.physical;
  column->name = record.name;
  return column;
}

uint32_t AddColumnLike(PassContext& context, uint32_t id) {
  return context.columns.Add(plan::ColumnRecord(context.columns[id]));
}

ExprPtr CallOperator(std::string_view name, ExprPtr left, ExprPtr right) {
  for (const expr::Operator* op : expr::OperatorsNamed(name)) {
    if (op->left != left->type.oid || op->right != right->type.oid) continue;
    auto call = std::make_unique<expr::FunctionExpr>(op->function, SqlType{op->function->result});
    call->operator_name = name;
    call->children.push_back(std::move(left));
    call->children.push_back(std::move(right));
    return call;
  }
  return nullptr;
}

ExprPtr TestOf(ExprPtr expr, expr::IsBoolExpr::Test test, bool negated) {
  auto result = std::make_unique<expr::IsBoolExpr>(test, negated);
  result->children.push_back(std::move(expr));
  return result;
}

ExprPtr SameValue(const PassContext& context, uint32_t a, uint32_t b) {
  const expr::Operator* equal = expr::EqualityOperator(context.columns[a].type.oid);
  HELIOS_CHECK(equal != nullptr);
  auto same = std::make_unique<expr::IsDistinctExpr>(equal->function, true);
  same->children.push_back(ColumnOf(context, a));
  same->children.push_back(ColumnOf(context, b));
  return same;
}

ExprPtr JoinOr(std::vector<ExprPtr> arms) {
  if (arms.empty()) return nullptr;
  if (arms.size() == 1) return std::move(arms[0]);
  auto result = std::make_unique<expr::OrExpr>();
  result->children = std::move(arms);
  return result;
}

bool IsEquality(const expr::Expr& expr) {
  return expr.kind == ExprKind::kFunction && expr.children.size() == 2 &&
         As<expr::FunctionExpr>(expr).operator_name == "=";
}

NodePtr MakeJoin(JoinType type, NodePtr left, NodePtr right, std::vector<ExprPtr> conjuncts) {
  auto join = std::make_unique<plan::JoinNode>();
  join->join_type = type;
  join->condition = plan::JoinAnd(std::move(conjuncts));
  join->children.push_back(std::move(left));
  join->children.push_back(std::move(right));
  RefreshJoinIds(*join);
  return join;
}

void RefreshJoinIds(plan::JoinNode& join) {
  const std::vector<uint32_t> right = join.children[1]->ids;
  const bool has_mark = join.join_type == JoinType::kMark && !join.ids.empty();
  const uint32_t mark = has_mark ? join.ids.back() : 0;
  join.ids = join.children[0]->ids;
  if (has_mark) join.ids.push_back(mark);
  if (join.join_type != JoinType::kMark && join.join_type != JoinType::kSemi &&
      join.join_type != JoinType::kAnti) {
    join.ids.insert(join.ids.end(), right.begin(), right.end());
  }
}

ExprPtr OrTrue(ExprPtr condition) {
  return condition != nullptr ? std::move(condition)
                              : std::make_unique<expr::ConstantExpr>(Value::Bool(true));
}

NodePtr MakeSort(NodePtr input, std::vector<plan::SortKey> keys) {
  auto sort = std::make_unique<plan::SortNode>();
  sort->ids = input->ids;
  sort->estimated_rows = input->estimated_rows;
  sort->keys = std::move(keys);
  sort->children.push_back(std::move(input));
  return sort;
}

NodePtr MakeLimit(NodePtr input, ExprPtr rows) {
  auto limit = std::make_unique<plan::LimitNode>();
  limit->ids = input->ids;
  limit->limit = std::move(rows);
  limit->children.push_back(std::move(input));
  return limit;
}

}  // namespace helios::sql::optimizer
