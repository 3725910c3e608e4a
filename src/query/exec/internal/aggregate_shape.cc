#include "query/exec/internal/aggregate_shape.h"

#include <algorithm>
#include <numeric>

#include "query/exec/internal/filtered_argument.h"

namespace helios::exec {
namespace {

using plan::AggregateNode;

// Whether the only argument is CASE WHEN condition THEN column END. Such a call gives what a call
// on the column gives with the condition as its filter, which copies nothing.
bool IsFilterInDisguise(const AggregateNode::Call& call) {
  if (call.arguments.size() != 1 || call.filter != nullptr || !call.order_by.empty() ||
      !call.function->ignores_nulls || call.arguments[0]->kind != expr::ExprKind::kCase) {
    return false;
  }
  const std::vector<expr::ExprPtr>& parts = call.arguments[0]->children;
  const bool is_null_otherwise =
      parts.size() == 2 || (parts.size() == 3 && parts[2]->kind == expr::ExprKind::kConstant &&
                            expr::As<expr::ConstantExpr>(*parts[2]).value.is_null());
  return is_null_otherwise && parts[1]->kind == expr::ExprKind::kColumn &&
         parts[1]->type.oid == call.arguments[0]->type.oid;
}

// A percentile whose values sort as they are, without a collation, needs them in no order.
bool SelectsItself(const AggregateNode::Call& call) {
  return call.function->is_ordered_set && call.function->combine != nullptr && !call.distinct &&
         call.order_by.size() == 1 &&
         expr::Equal(*call.order_by[0].expression, *call.arguments.back());
}

}  // namespace

bool AggregateShape::CanShare(const AggregateNode& node) {
  return std::ranges::all_of(node.calls, [&node](const AggregateNode::Call& call) {
    if (SelectsItself(call)) return true;
    const expr::AggregateFunction& function = *call.function;
    return function.combine != nullptr && !function.order_matters && !function.is_ordered_set &&
           (!call.distinct || node.grouping_sets.size() <= 1);
  });
}

uint32_t AggregateShape::Add(const expr::Expr& expression) {
  expressions.push_back(&expression);
  types.push_back(expression.type);
  physicals.push_back(expression.physical);
  takes_scaled.push_back(false);
  return static_cast<uint32_t>(expressions.size() - 1);
}

uint32_t AggregateShape::AddFiltered(const expr::Expr& expression, const expr::Expr* filter) {
  expr::ExprPtr guard = GuardByFilter(expression, filter);
  return Add(guard == nullptr ? expression : *own_expressions.emplace_back(std::move(guard)));
}

AggregateShape::Call AggregateShape::AddCall(const AggregateNode::Call& plan_call) {
  Call call;
  call.plan = &plan_call;
  call.first_argument = static_cast<uint32_t>(expressions.size());
  call.argument_count = static_cast<uint32_t>(plan_call.arguments.size());
  const expr::Expr* filter = plan_call.filter.get();
  for (const expr::ExprPtr& argument : plan_call.arguments) {
    call.argument_types.push_back(argument->type);
    if (IsFilterInDisguise(plan_call)) {
      Add(*argument->children[1]);
      filter = argument->children[0].get();
    } else {
      AddFiltered(*argument, filter);
    }
  }
  const expr::AggregateFunction& function = *plan_call.function;
  call.sort_keys.push_back({0, {}});  // The group.
  if (SelectsItself(plan_call)) {
    call.sort_orders.push_back(
        {plan_call.order_by[0].descending, plan_call.order_by[0].nulls_first});
  } else if (function.order_matters || function.is_ordered_set) {
    for (const plan::SortKey& key : plan_call.order_by) {
      const uint32_t column = AddFiltered(*key.expression, filter) - call.first_argument;
      call.sort_keys.push_back({1 + column, {key.descending, key.nulls_first}});
      call.sort_orders.push_back({key.descending, key.nulls_first});
    }
    // PostgreSQL finds distinct values by sorting, and clients came to rely on the order.
    if (plan_call.distinct && plan_call.order_by.empty()) {
      for (uint32_t i = 0; i < call.argument_count; ++i) call.sort_keys.push_back({1 + i, {}});
    }
    call.sorted = call.sort_keys.size() > 1;
  }
  if (function.takes_scaled && !plan_call.distinct && !call.sorted) {
    takes_scaled[call.first_argument + call.argument_count - 1] = true;
  }
  if (filter != nullptr) call.filter = static_cast<int32_t>(Add(*filter));
  states.Add(&function);
  return call;
}

AggregateShape::AggregateShape(const AggregateNode& node, bool is_shared)
    : group_count(node.groups.size()),
      sets(node.grouping_sets),
      grouping_calls(node.grouping_calls) {
  for (const expr::ExprPtr& group : node.groups) {
    Add(*group);
    takes_scaled.back() = true;
  }
  for (const AggregateNode::Call& plan_call : node.calls) {
    Call call = AddCall(plan_call);
    call.physical = PhysicalOf(node, group_count + calls.size());
    call.drops_repeats = plan_call.distinct && !is_shared;
    if (plan_call.distinct && is_shared) call.origin = static_cast<int32_t>(calls.size());
    has_origins |= call.origin != kInput;
    calls.push_back(std::move(call));
  }
  if (has_origins) {
    Add(*own_expressions.emplace_back(std::make_unique<expr::ConstantExpr>(Value::Int4(kInput))));
  }
  if (sets.empty()) {
    sets.emplace_back(group_count);
    std::iota(sets[0].begin(), sets[0].end(), 0);
  }
  if (!node.determined_groups.empty()) {
    const auto is_compared = [&](uint32_t group) {
      return std::ranges::find(node.determined_groups, group) == node.determined_groups.end();
    };
    std::stable_partition(sets[0].begin(), sets[0].end(), is_compared);
    determined_count = node.determined_groups.size();
  }
}

AggregateShape::AggregateShape(const AggregateShape& whole, size_t call)
    : sets(whole.sets), determined_count(whole.determined_count) {
  for (const uint32_t column : whole.DistinctColumns(call)) {
    if (column >= whole.group_count) {
      sets[0].insert(sets[0].end() - static_cast<ptrdiff_t>(determined_count),
                     static_cast<uint32_t>(types.size()));
    }
    types.push_back(whole.types[column]);
    physicals.push_back(whole.physicals[column]);
  }
  group_count = types.size();
}

Expressions AggregateShape::MakeExpressions(expr::EvalContext& context) const {
  Expressions all;
  for (size_t i = 0; i < expressions.size(); ++i)
    all.Add(*expressions[i], context, takes_scaled[i]);
  return all;
}

std::vector<uint32_t> AggregateShape::DistinctColumns(size_t call) const {
  std::vector<uint32_t> columns(group_count + calls[call].argument_count);
  const auto arguments = columns.begin() + static_cast<ptrdiff_t>(group_count);
  std::iota(columns.begin(), arguments, 0);
  std::iota(arguments, columns.end(), calls[call].first_argument);
  if (calls[call].filter >= 0) columns.push_back(static_cast<uint32_t>(calls[call].filter));
  return columns;
}

}  // namespace helios::exec
