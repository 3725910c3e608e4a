// Eager aggregation (Yan and Larson, VLDB 1995). Where all calls of an aggregate look at one side
// of the join below it, that side is grouped by its keys first. The join then pairs groups instead
// of rows, and the aggregate above merges the results:
//
//   count(o.id) GROUP BY c.id over c LEFT JOIN o ON o.customer = c.id
//   ->  the total of n GROUP BY c.id over c LEFT JOIN (count(id) AS n GROUP BY customer over o)

#include <algorithm>
#include <limits>
#include <optional>
#include <set>

#include "common/expr/split_aggregate.h"
#include "common/types/numeric/numeric.h"
#include "query/sql/optimizer/internal/build_nodes.h"
#include "query/sql/optimizer/internal/cost_model.h"
#include "query/sql/optimizer/internal/passes.h"

namespace helios::sql::optimizer {
namespace {

using expr::As;
using expr::ExprKind;
using expr::ExprPtr;
using plan::AggregateNode;
using plan::IdSet;
using plan::JoinType;
using plan::NodeKind;

// The side of the join that would be grouped.
struct Side {
  IdSet ids;
  bool may_be_null = false;  // The join makes rows without it.
};

bool IsColumnOf(const expr::Expr& expr, const Side& side) {
  return expr.kind == ExprKind::kColumn && side.ids.contains(As<expr::ColumnExpr>(expr).index);
}

// Arguments are now evaluated for rows without a partner too, so they must not fail. For a row that
// the join fills up they must be NULL.
bool IsSafeArgument(const expr::Expr& argument, const Side& side) {
  if (IsColumnOf(argument, side)) return true;
  if (argument.kind != ExprKind::kFunction) return false;
  const expr::ScalarFunction& function = *As<expr::FunctionExpr>(argument).function;
  if (function.oid >= kFirstUserOid || argument.children.size() != 2 ||
      !IsSafeArgument(*argument.children[0], side)) {
    return false;
  }
  const expr::Expr& right = *argument.children[1];
  if (function.name == "numeric_div" && right.kind == ExprKind::kConstant) {
    const Value& divisor = As<expr::ConstantExpr>(right).value;
    return !divisor.is_null() && Numeric::Decode(divisor.bytes()).Sign() != 0;
  }
  return (function.name == "numeric_add" || function.name == "numeric_sub") &&
         IsSafeArgument(right, side);
}

bool CanSplit(const AggregateNode::Call& call, const Side& side) {
  const expr::SplitAggregate* const split = expr::FindSplit(*call.function);
  if (split == nullptr || split->merge->combine == nullptr || call.distinct ||
      call.filter != nullptr || !call.order_by.empty() ||
      (call.arguments.empty() && side.may_be_null)) {
    return false;
  }
  return std::ranges::all_of(split->parts,
                             [](const auto& part) { return part.argument == kInvalidOid; }) &&
         std::ranges::all_of(call.arguments,
                             [&side](const ExprPtr& one) { return IsSafeArgument(*one, side); });
}

// The side's columns that the join and the groups above look at. None: the side cannot be grouped.
std::optional<std::set<uint32_t>> FindKeys(const AggregateNode& aggregate,
                                           const plan::JoinNode& join, const Side& side,
                                           PassContext& context) {
  IdSet used;
  plan::CollectIds(*join.condition, context.plan.subplans, &used);
  for (const ExprPtr& group : aggregate.groups)
    plan::CollectIds(*group, context.plan.subplans, &used);
  std::set<uint32_t> keys;
  for (const uint32_t id : used) {
    if (!side.ids.contains(id)) continue;
    if (!AreEqualValuesAlike(context.columns[id].type.oid)) return std::nullopt;
    keys.insert(id);
  }
  if (keys.empty()) return std::nullopt;
  return keys;
}

// The part of the keys' values that pass the conditions which scans below `node` have on them
// alone.
double PassingPart(const plan::Node& node, const std::set<uint32_t>& keys, PassContext& context,
                   Estimator& estimator) {
  double part = 1;
  for (const plan::NodePtr& child : node.children)
    part *= PassingPart(*child, keys, context, estimator);
  if (node.kind != NodeKind::kScan) return part;
  const auto& filter = static_cast<const plan::ScanNode&>(node).filter;
  if (filter == nullptr) return part;
  for (const ExprPtr& conjunct : plan::SplitAnd(filter->Clone())) {
    IdSet used;
    plan::CollectIds(*conjunct, context.plan.subplans, &used);
    if (used.size() == 1 && keys.contains(*used.begin())) part *= estimator.Selectivity(*conjunct);
  }
  return part;
}

// Moves the calls into `below`, and leaves those that merge their results.
void SplitCalls(AggregateNode& aggregate, AggregateNode* below, PassContext& context) {
  for (size_t i = 0; i < aggregate.calls.size(); ++i) {
    AggregateNode::Call& call = aggregate.calls[i];
    const expr::SplitAggregate& split = *expr::FindSplit(*call.function);
    const std::vector<ExprPtr> arguments = std::exchange(call.arguments, {});
    for (const expr::SplitAggregate::Part& part : split.parts) {
      plan::ColumnRecord result = context.columns[aggregate.ids[aggregate.groups.size() + i]];
      if (part.function != call.function) {
        result = {std::string(part.function->name),
                  {part.function->result},
                  PhysicalTypeOf(part.function->result)};
      }
      AggregateNode::Call& partial = below->calls.emplace_back();
      partial.function = part.function;
      partial.type = result.type;
      for (const ExprPtr& argument : arguments) partial.arguments.push_back(argument->Clone());
      below->ids.push_back(context.columns.Add(std::move(result)));
      call.arguments.push_back(ColumnOf(context, below->ids.back()));
    }
    call.function = split.merge;
  }
}

// The smaller side builds the hash table.
void OrderSides(plan::JoinNode& join) {
  if (join.children[0]->estimated_rows < join.children[1]->estimated_rows) {
    std::swap(join.children[0], join.children[1]);
    if (join.join_type != JoinType::kInner) {
      join.join_type = join.join_type == JoinType::kLeft ? JoinType::kRight : JoinType::kLeft;
    }
  }
  RefreshJoinIds(join);
}

bool TryToGroup(AggregateNode& aggregate, size_t child, PassContext& context,
                Estimator& estimator) {
  auto& join = static_cast<plan::JoinNode&>(*aggregate.children[0]);
  plan::NodePtr& input = join.children[child];
  const double rows = input->estimated_rows;
  const Side side{SetOf(*input),
                  join.join_type == (child == 0 ? JoinType::kRight : JoinType::kLeft)};
  if (rows < kEarlyGroupingRowsMin || join.estimated_rows * 2 < rows ||
      join.children[1 - child]->estimated_rows < kEarlyGroupingPartnersMin ||
      !std::ranges::all_of(aggregate.calls,
                           [&](const auto& call) { return CanSplit(call, side); })) {
    return false;
  }
  const std::optional<std::set<uint32_t>> keys = FindKeys(aggregate, join, side, context);
  if (!keys.has_value()) return false;
  auto below = std::make_unique<AggregateNode>();
  below->grouping_sets.emplace_back();
  for (const uint32_t id : *keys) {
    below->grouping_sets[0].push_back(static_cast<uint32_t>(below->groups.size()));
    below->groups.push_back(ColumnOf(context, id));
  }
  const double combinations =
      estimator.GroupCount(below->groups, std::numeric_limits<double>::max());
  below->estimated_rows =
      std::clamp(combinations * PassingPart(*input, *keys, context, estimator), 1.0, rows);
  const bool has_many_strings = std::ranges::count_if(aggregate.groups, [](const ExprPtr& group) {
                                  return group->physical == PhysicalType::kVarlen;
                                }) >= kEarlyGroupStringsMin;
  const double group_rows_min = has_many_strings ? kEarlyStringGroupRowsMin : kEarlyGroupRowsMin;
  if (rows < below->estimated_rows * group_rows_min) return false;
  // So many groups leave the cache, while the join's table may stay in it.
  if (!has_many_strings &&
      below->estimated_rows >
          std::max(kEarlyGroupingRowsMin, 2 * join.children[1 - child]->estimated_rows)) {
    return false;
  }
  plan::IdMap renamed;
  for (const uint32_t id : *keys) below->ids.push_back(renamed[id] = AddColumnLike(context, id));
  plan::RenameIds(*join.condition, renamed, context.plan.subplans);
  for (const ExprPtr& group : aggregate.groups)
    plan::RenameIds(*group, renamed, context.plan.subplans);
  SplitCalls(aggregate, below.get(), context);
  below->children.push_back(std::move(input));
  input = std::move(below);
  OrderSides(join);
  return true;
}

// Whether the inner side of an outer join is a table whose rows have to go to other groups: the
// join does not look at its shard key.
bool MustTravel(const plan::JoinNode& join, const plan::Node& side, PassContext& context) {
  if (side.kind != NodeKind::kScan) return false;
  const auto& scan = static_cast<const plan::ScanNode&>(side);
  IdSet used;
  plan::CollectIds(*join.condition, context.plan.subplans, &used);
  for (size_t i = 0; i < scan.columns.size(); ++i) {
    const bool is_in_key = std::ranges::count(scan.layout->shard_columns, scan.columns[i]) > 0;
    if (is_in_key && used.contains(scan.ids[i])) return false;
  }
  return scan.layout->shards != nullptr;
}

}  // namespace

void GroupBelowJoins(plan::Node& node, PassContext& context, Estimator& estimator) {
  for (const plan::NodePtr& child : node.children) GroupBelowJoins(*child, context, estimator);
  if (node.kind != NodeKind::kAggregate || node.children[0]->kind != NodeKind::kJoin) return;
  auto& aggregate = static_cast<AggregateNode&>(node);
  const auto& join = static_cast<const plan::JoinNode&>(*node.children[0]);
  const bool gives_pairs = join.join_type == JoinType::kInner ||
                           join.join_type == JoinType::kLeft || join.join_type == JoinType::kRight;
  if (!gives_pairs || join.condition == nullptr || aggregate.calls.empty() ||
      join.estimated_rows * 2 < kEarlyGroupingRowsMin || HasEffects(node) ||
      expr::ContainsSubplan(*join.condition) ||
      std::ranges::any_of(aggregate.groups,
                          [](const ExprPtr& one) { return expr::ContainsSubplan(*one); }) ||
      !plan::OuterIds(*join.children[1], context.plan.subplans).empty()) {
    return;
  }
  if (ReadsDataGroups(node, context)) {
    // A join that data groups can run in place, or by a broadcast, stays whole.
    const size_t side = join.join_type == JoinType::kLeft ? 1 : 0;
    if (join.join_type != JoinType::kInner && MustTravel(join, *join.children[side], context)) {
      TryToGroup(aggregate, side, context, estimator);
    }
    return;
  }
  if (!TryToGroup(aggregate, 0, context, estimator)) TryToGroup(aggregate, 1, context, estimator);
}

}  // namespace helios::sql::optimizer
