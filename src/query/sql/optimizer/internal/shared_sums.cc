// Sums of one column with different constants added, as reports and benchmarks ask for them:
//
//   sum(x + 1), sum(x + 2), sum(x - 3)  ->  sum(x) + 1 * count(x), sum(x) + 2 * count(x), …
//
// Only for smallint columns: their sum with a constant cannot leave the range of integer, so that
// no error is lost.
#include <algorithm>
#include <map>
#include <optional>

#include "common/expr/function_registry.h"
#include "query/sql/optimizer/internal/build_nodes.h"
#include "query/sql/optimizer/internal/passes.h"

namespace helios::sql::optimizer {

namespace {

using expr::As;
using expr::ExprKind;
using expr::ExprPtr;
using plan::AggregateNode;
namespace t = type_oid;

constexpr int64_t kAddendMax = INT32_MAX - INT16_MAX;
// Fewer calls are not worth the multiplications.
constexpr size_t kCallCountMin = 3;

struct Shifted {
  uint32_t column = 0;
  int64_t addend = 0;
};

// The column and the constant of `sum(column + constant)`.
std::optional<Shifted> FindShifted(const AggregateNode::Call& call) {
  if (call.function->name != "sum" || call.function->oid >= kFirstUserOid || call.distinct ||
      call.filter != nullptr || !call.order_by.empty() || call.arguments.size() != 1) {
    return std::nullopt;
  }
  const expr::Expr& argument = *call.arguments[0];
  if (argument.kind != ExprKind::kFunction || argument.type.oid != t::kInt4 ||
      argument.children.size() != 2) {
    return std::nullopt;
  }
  const std::string& name = As<expr::FunctionExpr>(argument).operator_name;
  const bool column_first = argument.children[0]->kind == ExprKind::kColumn;
  const expr::Expr& column = *argument.children[column_first ? 0 : 1];
  const expr::Expr& constant = *argument.children[column_first ? 1 : 0];
  if (!(name == "+" || (name == "-" && column_first)) || column.kind != ExprKind::kColumn ||
      column.type.oid != t::kInt2 || constant.kind != ExprKind::kConstant ||
      constant.type.oid != t::kInt4) {
    return std::nullopt;
  }
  const Value& value = As<expr::ConstantExpr>(constant).value;
  if (value.is_null()) return std::nullopt;
  const int64_t addend = value.As<int32_t>();
  if (addend < -kAddendMax || addend > kAddendMax) return std::nullopt;
  return Shifted{As<expr::ColumnExpr>(column).index, name == "-" ? -addend : addend};
}

// Adds a call of the aggregate over a column behind the others, and gives the id of its result.
uint32_t AddCall(PassContext& context, AggregateNode* aggregate, std::string_view name,
                 Oid argument, uint32_t column) {
  const auto functions = expr::AggregatesNamed(name);
  const auto function =
      std::ranges::find_if(functions, [argument](const expr::AggregateFunction* candidate) {
        return candidate->arguments == std::vector<Oid>{argument};
      });
  HELIOS_CHECK(function != functions.end());
  AggregateNode::Call call;
  call.function = *function;
  call.arguments.push_back(ColumnOf(context, column));
  call.type = {t::kInt8};
  const uint32_t id = context.columns.Add(
      {.name = std::string(name), .type = call.type, .physical = PhysicalType::kInt64});
  const size_t behind = aggregate->groups.size() + aggregate->calls.size();
  aggregate->ids.insert(aggregate->ids.begin() + static_cast<ptrdiff_t>(behind), id);
  aggregate->calls.push_back(std::move(call));
  return id;
}

}  // namespace

void ShareSums(plan::NodePtr& node, PassContext& context) {
  for (plan::NodePtr& child : node->children) ShareSums(child, context);
  if (node->kind != plan::NodeKind::kAggregate) return;
  auto& aggregate = static_cast<AggregateNode&>(*node);
  std::map<uint32_t, std::vector<std::pair<size_t, int64_t>>> by_column;
  for (size_t i = 0; i < aggregate.calls.size(); ++i) {
    if (const std::optional<Shifted> found = FindShifted(aggregate.calls[i])) {
      by_column[found->column].emplace_back(i, found->addend);
    }
  }
  std::erase_if(by_column, [](const auto& entry) { return entry.second.size() < kCallCountMin; });
  if (by_column.empty()) return;
  auto project = std::make_unique<plan::ProjectNode>();
  project->ids = aggregate.ids;
  for (const uint32_t id : project->ids) project->expressions.push_back(ColumnOf(context, id));
  for (const auto& [column, calls] : by_column) {
    const uint32_t sum = AddCall(context, &aggregate, "sum", t::kInt2, column);
    const uint32_t count = AddCall(context, &aggregate, "count", t::kAny, column);
    for (const auto& [index, addend] : calls) {
      const size_t position = aggregate.groups.size() + index;
      // Nobody reads the old call any more, so that it goes.
      aggregate.ids[position] = AddColumnLike(context, aggregate.ids[position]);
      project->expressions[position] =
          CallOperator("+", ColumnOf(context, sum),
                       CallOperator("*", std::make_unique<expr::ConstantExpr>(Value::Int8(addend)),
                                    ColumnOf(context, count)));
    }
  }
  project->children.push_back(std::move(node));
  node = std::move(project);
}

}  // namespace helios::sql::optimizer
