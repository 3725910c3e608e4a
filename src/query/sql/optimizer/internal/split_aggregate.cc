#include "query/sql/optimizer/internal/split_aggregate.h"

#include <algorithm>
#include <numeric>
#include <optional>
#include <string_view>
#include <utility>

#include "common/base/check.h"
#include "common/expr/function_registry.h"
#include "common/expr/split_aggregate.h"

namespace helios::sql::optimizer {
namespace {

using expr::ExprPtr;
using plan::AggregateNode;

// Whether the aggregate gives the same for values that are there once and for those that repeat.
bool IgnoresRepeats(const expr::AggregateFunction& function) {
  static constexpr std::string_view kNames[] = {"min",   "max",     "bool_and", "bool_or",
                                                "every", "bit_and", "bit_or"};
  return std::ranges::find(kNames, function.name) != std::end(kNames);
}

// Null: one call has to get all rows.
const expr::SplitAggregate* FindSplit(const AggregateNode::Call& call) {
  const bool needs_all = (call.distinct && !IgnoresRepeats(*call.function)) ||
                         !call.order_by.empty() || call.function->oid >= kFirstUserOid;
  return needs_all ? nullptr : expr::FindSplit(*call.function);
}

ExprPtr ColumnOf(const plan::Node& node, size_t position) {
  auto column =
      std::make_unique<expr::ColumnExpr>(static_cast<uint32_t>(position), node.types[position]);
  column->physical = node.physicals[position];
  column->name = node.names[position];
  return column;
}

// Requires: the cast loses nothing, and calls a function.
ExprPtr Convert(ExprPtr value, Oid type) {
  const expr::Cast* const known = expr::FindCast(value->type.oid, type);
  HELIOS_CHECK(known != nullptr && known->function != nullptr);
  auto cast =
      std::make_unique<expr::CastExpr>(SqlType{type}, expr::CastExpr::Method::kFunction, false);
  cast->function = known->function;
  cast->children.push_back(std::move(value));
  return cast;
}

// What becomes of the parts of all calls: the same part of several calls runs once.
class PartialCalls {
 public:
  explicit PartialCalls(AggregateNode& partial) : partial_(partial) {}

  // The position of the part's result in the output of the partial aggregate.
  size_t Add(const expr::SplitAggregate::Part& part, const AggregateNode::Call& whole) {
    AggregateNode::Call call;
    call.function = part.function;
    for (const ExprPtr& argument : whole.arguments) {
      const bool stays = part.argument == kInvalidOid || part.argument == argument->type.oid;
      call.arguments.push_back(stays ? argument->Clone()
                                     : Convert(argument->Clone(), part.argument));
    }
    if (whole.filter != nullptr) call.filter = whole.filter->Clone();
    const bool keeps_type = part.function == whole.function;
    call.type = keeps_type ? whole.type : SqlType{part.function->result};
    const auto is_same = [&call](const AggregateNode::Call& other) {
      return other.function == call.function && AreEqual(other.filter, call.filter) &&
             std::ranges::equal(other.arguments, call.arguments, AreEqual);
    };
    const auto known = std::ranges::find_if(partial_.calls, is_same);
    const size_t position =
        partial_.groups.size() + static_cast<size_t>(known - partial_.calls.begin());
    if (known == partial_.calls.end()) partial_.calls.push_back(std::move(call));
    return position;
  }

 private:
  static bool AreEqual(const ExprPtr& a, const ExprPtr& b) {
    if (a == nullptr || b == nullptr) return a == b;
    return expr::Equal(*a, *b);
  }

  AggregateNode& partial_;
};

void AddColumn(SqlType type, PhysicalType physical, std::string name, plan::Node* node) {
  node->types.push_back(type);
  node->physicals.push_back(physical);
  node->names.push_back(std::move(name));
}

}  // namespace

bool CanSplit(const AggregateNode& aggregate) {
  return std::ranges::all_of(aggregate.calls,
                             [](const auto& call) { return FindSplit(call) != nullptr; });
}

plan::NodePtr TakePartialAggregate(AggregateNode& aggregate) {
  if (!CanSplit(aggregate)) return nullptr;
  auto partial = std::make_unique<AggregateNode>();
  partial->phase = AggregateNode::Phase::kPartial;
  partial->estimated_rows = aggregate.estimated_rows;
  partial->estimated_cost = aggregate.estimated_cost;
  partial->determined_groups = aggregate.determined_groups;
  const size_t group_count = aggregate.groups.size();
  for (size_t i = 0; i < group_count; ++i) {
    AddColumn(aggregate.groups[i]->type, aggregate.groups[i]->physical, aggregate.names[i],
              partial.get());
  }
  partial->groups = std::move(aggregate.groups);
  aggregate.groups.clear();
  for (size_t i = 0; i < group_count; ++i) aggregate.groups.push_back(ColumnOf(*partial, i));
  if (group_count > 0) {
    partial->grouping_sets.emplace_back(group_count);
    std::iota(partial->grouping_sets[0].begin(), partial->grouping_sets[0].end(), 0);
  }

  aggregate.phase = AggregateNode::Phase::kFinal;
  aggregate.shown_calls = std::move(aggregate.calls);
  aggregate.calls.clear();
  PartialCalls parts(*partial);
  for (size_t i = 0; i < aggregate.shown_calls.size(); ++i) {
    const AggregateNode::Call& whole = aggregate.shown_calls[i];
    const expr::SplitAggregate& split = *FindSplit(whole);
    AggregateNode::Call& merge = aggregate.calls.emplace_back();
    merge.function = split.merge;
    merge.type = whole.type;
    for (const expr::SplitAggregate::Part& part : split.parts) {
      const size_t position = parts.Add(part, whole);
      if (position == partial->types.size()) {
        const bool keeps_type = part.function == whole.function;
        const SqlType type = partial->calls.back().type;
        AddColumn(type,
                  keeps_type ? aggregate.physicals[group_count + i] : PhysicalTypeOf(type.oid),
                  std::string(part.function->name), partial.get());
      }
      merge.arguments.push_back(ColumnOf(*partial, position));
    }
  }
  partial->children = std::move(aggregate.children);
  aggregate.children.clear();
  return partial;
}

}  // namespace helios::sql::optimizer
