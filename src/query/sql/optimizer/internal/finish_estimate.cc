// Cuts a finished plan in two at its aggregate. Below the cut, threads sum up what they read. Above
// it, the rest of the plan runs once for each answer, so the last one is the query's own result.

#include <algorithm>
#include <numeric>
#include <set>
#include <utility>

#include "common/expr/collation.h"
#include "common/types/io.h"
#include "query/sql/optimizer/estimates.h"
#include "query/sql/optimizer/internal/split_aggregate.h"
#include "query/sql/plan/estimate_node.h"

namespace helios::sql::optimizer {
namespace {

bool IsCollationCall(const expr::Expr& expression, expr::CollationFunction function) {
  return expression.kind == expr::ExprKind::kFunction &&
         expr::As<expr::FunctionExpr>(expression).function == expr::GetCollationFunction(function);
}

// Where a collation holds different texts to be equal, the least of them stands for its group.
bool SpellsGroup(const plan::AggregateNode::Call& call, const plan::AggregateNode& aggregate) {
  if (call.function->name != "min" || call.arguments.size() != 1 ||
      !IsCollationCall(*call.arguments[0], expr::CollationFunction::kTextKey)) {
    return false;
  }
  return std::ranges::any_of(aggregate.groups, [&call](const expr::ExprPtr& group) {
    return IsCollationCall(*group, expr::CollationFunction::kKey) &&
           std::ranges::equal(group->children, call.arguments[0]->children,
                              [](const auto& a, const auto& b) { return expr::Equal(*a, *b); });
  });
}

// The positions of all other calls. Each becomes a measure.
std::vector<size_t> EstimatedCallsOf(const plan::AggregateNode& aggregate) {
  std::vector<size_t> calls;
  for (size_t call = 0; call < aggregate.calls.size(); ++call) {
    if (!SpellsGroup(aggregate.calls[call], aggregate)) calls.push_back(call);
  }
  return calls;
}

Status CheckEstimatedCall(const plan::AggregateNode::Call& call) {
  const std::string_view name = call.function->name;
  const bool is_built_in = call.function->oid < kFirstUserOid;
  if (is_built_in && (name == "min" || name == "max")) {
    return CannotEstimate(name, "Any row that is not read yet may change it by any amount.");
  }
  if (!is_built_in || (name != "sum" && name != "count" && name != "avg")) {
    return CannotEstimate(name, "Only sum, count and avg can be estimated.");
  }
  if (call.distinct) {
    return CannotEstimate(fmt::format("{}(DISTINCT)", name),
                          "Some rows do not tell how often their values repeat in the others.");
  }
  if (!call.order_by.empty()) {
    return CannotEstimate(fmt::format("{} with ORDER BY", name), "Rows come in random order.");
  }
  const Oid type = call.type.oid;
  if (type != type_oid::kInt8 && type != type_oid::kNumeric && type != type_oid::kFloat4 &&
      type != type_oid::kFloat8) {
    return CannotEstimate(fmt::format("{} of type {}", name, FormatType(call.type, nullptr)),
                          "Only numbers can be estimated.");
  }
  return Status::Ok();
}

Status CheckEstimatedAggregate(const plan::AggregateNode& aggregate) {
  const auto& sets = aggregate.grouping_sets;
  if (sets.size() > 1 || !aggregate.grouping_calls.empty() ||
      (sets.size() == 1 && sets[0].size() != aggregate.groups.size())) {
    return CannotEstimate("GROUPING SETS, ROLLUP or CUBE", "Only plain GROUP BY can be estimated.");
  }
  const std::vector<size_t> calls = EstimatedCallsOf(aggregate);
  if (calls.empty()) {
    return CannotEstimate("a query without aggregates",
                          "Only sum, count and avg can be estimated.");
  }
  for (const size_t call : calls) HELIOS_TRY(CheckEstimatedCall(aggregate.calls[call]));
  return Status::Ok();
}

// What a column above the aggregate has to do with its calls.
struct CallUse {
  std::optional<uint32_t> measure;  // It is this one's result.
  bool uses_calls = false;
};

std::vector<CallUse> CallUsesOf(const plan::Node& node) {
  if (node.kind == plan::NodeKind::kAggregate) {
    const auto& aggregate = static_cast<const plan::AggregateNode&>(node);
    std::vector<CallUse> uses(aggregate.groups.size() + aggregate.calls.size());
    uint32_t measure = 0;
    for (const size_t call : EstimatedCallsOf(aggregate)) {
      uses[aggregate.groups.size() + call] = {measure++, true};
    }
    return uses;
  }
  std::vector<CallUse> below = CallUsesOf(*node.children[0]);
  if (node.kind == plan::NodeKind::kSort) return below;
  std::vector<CallUse> uses;
  for (const expr::ExprPtr& expression : static_cast<const plan::ProjectNode&>(node).expressions) {
    CallUse& use = uses.emplace_back();
    expr::Walk(*expression, [&](const expr::Expr& part) {
      if (part.kind != expr::ExprKind::kColumn) return true;
      const CallUse& input = below[expr::As<expr::ColumnExpr>(part).index];
      use.uses_calls |= input.uses_calls;
      if (&part == expression.get()) use.measure = input.measure;
      return true;
    });
  }
  return uses;
}

Result<std::vector<plan::EstimateNode::Column>> EstimatedColumnsOf(const plan::Plan& plan) {
  const std::vector<CallUse> uses = CallUsesOf(*plan.root);
  std::vector<plan::EstimateNode::Column> columns;
  std::set<std::string> names;
  for (size_t i = 0; i < plan.output.size(); ++i) {
    const std::string& name = plan.output[i].name;
    if (uses[i].uses_calls && !uses[i].measure.has_value()) {
      return CannotEstimate("an expression over aggregates",
                            fmt::format("Column {} has no bounds. Select the aggregates "
                                        "themselves, and compute inside their parentheses.",
                                        i + 1));
    }
    std::string own = name;
    for (int number = 2; !names.insert(own).second; ++number) {
      own = fmt::format("{}_{}", name, number);
    }
    columns.push_back({std::move(own), uses[i].measure});
  }
  return columns;
}

void TakeColumnsOf(const plan::Node& from, plan::Node* to) {
  to->types = from.types;
  to->physicals = from.physicals;
  to->names = from.names;
}

// Has the groups of the aggregate handed on up to the node. Returns their positions there.
std::vector<uint32_t> HandOnGroups(plan::Node& node) {
  if (node.kind == plan::NodeKind::kAggregate) {
    std::vector<uint32_t> positions(static_cast<plan::AggregateNode&>(node).groups.size());
    std::iota(positions.begin(), positions.end(), 0);
    return positions;
  }
  const plan::Node& child = *node.children[0];
  std::vector<uint32_t> positions = HandOnGroups(*node.children[0]);
  if (node.kind == plan::NodeKind::kSort) {
    TakeColumnsOf(child, &node);
    return positions;
  }
  for (uint32_t& position : positions) {
    auto column = std::make_unique<expr::ColumnExpr>(position, child.types[position]);
    column->physical = child.physicals[position];
    node.types.push_back(column->type);
    node.physicals.push_back(column->physical);
    node.names.push_back(child.names[position]);
    static_cast<plan::ProjectNode&>(node).expressions.push_back(std::move(column));
    position = static_cast<uint32_t>(node.types.size() - 1);
  }
  return positions;
}

// Requires: the aggregate is a final one. A call merges a sum or a count, or for avg both.
std::vector<plan::EstimateNode::Measure> MeasuresOf(const plan::AggregateNode& aggregate,
                                                    const std::vector<size_t>& calls) {
  const auto call_of = [&aggregate](const expr::ExprPtr& argument) {
    return static_cast<uint32_t>(expr::As<expr::ColumnExpr>(*argument).index -
                                 aggregate.groups.size());
  };
  std::vector<plan::EstimateNode::Measure> measures;
  for (const size_t position : calls) {
    const plan::AggregateNode::Call& call = aggregate.calls[position];
    measures.push_back({.call = call_of(call.arguments[0])});
    if (call.arguments.size() > 1) measures.back().divisor_call = call_of(call.arguments[1]);
  }
  return measures;
}

}  // namespace

Status FinishEstimate(plan::Plan& plan, double confidence) {
  plan::Node* node = plan.root.get();
  while (node->kind != plan::NodeKind::kAggregate) node = node->children[0].get();
  auto& aggregate = static_cast<plan::AggregateNode&>(*node);
  HELIOS_TRY(CheckEstimatedAggregate(aggregate));
  auto estimate = std::make_unique<plan::EstimateNode>();
  estimate->confidence = confidence;
  HELIOS_TRY(estimate->columns, EstimatedColumnsOf(plan));
  estimate->group_columns = HandOnGroups(*plan.root);

  const std::vector<size_t> calls = EstimatedCallsOf(aggregate);
  plan::NodePtr partial = TakePartialAggregate(aggregate);
  HELIOS_CHECK(partial != nullptr);
  estimate->measures = MeasuresOf(aggregate, calls);
  auto so_far = std::make_unique<plan::WorkTableNode>();
  so_far->work_table = plan::EstimateNode::kWorkTable;
  TakeColumnsOf(*partial, so_far.get());
  aggregate.children.push_back(std::move(so_far));
  estimate->children.push_back(std::move(partial));
  estimate->children.push_back(std::move(plan.root));

  plan.output = {{"answer", {type_oid::kInt4}},
                 {"share_read", {type_oid::kFloat8}},
                 {"is_exact", {type_oid::kBool}},
                 {"elapsed_ms", {type_oid::kFloat8}},
                 {"result", {type_oid::kJson}}};
  for (const plan::OutputColumn& column : plan.output) {
    estimate->types.push_back(column.type);
    estimate->physicals.push_back(PhysicalTypeOf(column.type.oid));
    estimate->names.push_back(column.name);
  }
  plan.root = std::move(estimate);
  return Status::Ok();
}

}  // namespace helios::sql::optimizer
