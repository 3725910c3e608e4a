#include "query/exec/internal/write/single_rows.h"

#include <algorithm>
#include <optional>

#include "common/expr/routine_call.h"
#include "query/exec/internal/expressions.h"
#include "query/sql/plan/partition_targets.h"
#include "query/sql/plan/walk.h"

namespace helios::exec {
namespace {

using plan::NodeKind;

// What the session knows of the function. Without a session nothing is known.
bool MayUseTables(const QueryState& query, Oid function) {
  if (query.eval.session == nullptr) return true;
  const Vector argument = Value::Fixed<uint32_t>({type_oid::kOid}, function).ToConstant();
  const Vector* const arguments[] = {&argument};
  Vector answer({type_oid::kBool}, PhysicalType::kBool, 1);
  return !query.eval.session->Call("routine_may_use_tables", arguments, 0, &answer, 0).ok() ||
         answer.At<uint8_t>(0) != 0;
}

bool SeesWritesBelow(const QueryState& query, const plan::Node& node) {
  return SeesWrites(query, node) ||
         std::ranges::any_of(node.children, [&query](const plan::NodePtr& child) {
           return SeesWritesBelow(query, *child);
         });
}

// What a domain asks of its values.
bool ChecksSeeWrites(const QueryState& query, const expr::CastExpr& cast) {
  return std::ranges::any_of(cast.conditions, [&query](const auto& condition) {
    return condition.condition != nullptr && SeesWrites(query, *condition.condition);
  });
}

template <typename Test>
bool AnyPartition(const plan::WriteTarget& target, const Test& test) {
  return target.partitions != nullptr &&
         std::ranges::any_of(target.partitions->leaves,
                             [&test](const auto& leaf) { return test(*leaf.target); });
}

// Whether the expression takes values of a row outside of its sub-select.
bool HasOuterValues(const QueryState& query, const expr::Expr& expression) {
  bool found = false;
  expr::Walk(expression, [&](const expr::Expr& node) {
    found |= node.kind == expr::ExprKind::kParameter &&
             expr::As<expr::ParameterExpr>(node).slot >= query.plan->statement_parameter_count;
    return !found;
  });
  return found;
}

// A function in FROM runs anew for each row outside whose values it takes, else once.
bool FunctionSeesWrites(const QueryState& query, const plan::TableFunctionNode::Call& call) {
  if (call.scalar != nullptr) {
    return HasOuterValues(query, *call.scalar) && SeesWrites(query, *call.scalar);
  }
  return call.function->start == nullptr &&
         call.function->volatility == expr::Volatility::kVolatile &&
         std::ranges::any_of(
             call.arguments,
             [&query](const expr::ExprPtr& one) { return HasOuterValues(query, *one); }) &&
         MayUseTables(query, call.function->oid);
}

bool IsWriter(NodeKind kind) {
  return kind == NodeKind::kInsert || kind == NodeKind::kUpdate || kind == NodeKind::kDelete ||
         kind == NodeKind::kMerge;
}

// Whether rows of the child go on before the node asks for further ones.
bool HandsOn(const plan::Node& node) {
  using Operation = plan::SetOperationNode::Operation;
  switch (node.kind) {
    case NodeKind::kFilter:
    case NodeKind::kProject:
    case NodeKind::kProjectSet:
    case NodeKind::kLimit:
    case NodeKind::kDistinctOn:
    case NodeKind::kLockRows:
    case NodeKind::kApply:
    case NodeKind::kWithCte:
      return true;
    case NodeKind::kSetOperation:
      return static_cast<const plan::SetOperationNode&>(node).operation == Operation::kUnionAll;
    default:
      return IsWriter(node.kind);
  }
}

// Whether a writer above `wanted` gets its rows at once. `is_fed`: those of `node`. No value: it
// lies elsewhere.
std::optional<bool> FeedsWriter(const plan::Node& node, const plan::Node& wanted, bool is_fed) {
  if (&node == &wanted) return is_fed;
  const bool feeds = IsWriter(node.kind) || (is_fed && HandsOn(node));
  for (const plan::NodePtr& child : node.children) {
    if (const auto found = FeedsWriter(*child, wanted, feeds)) return found;
  }
  return std::nullopt;
}

// MySQL's @n := @n + 1 reads what it has set for the row in front.
bool SetsVariable(const expr::Expr& expression) {
  bool found = false;
  expr::Walk(expression, [&found](const expr::Expr& node) {
    found |= node.kind == expr::ExprKind::kFunction &&
             expr::As<expr::FunctionExpr>(node).function->sets_variable;
    return !found;
  });
  return found;
}

}  // namespace

bool SeesWrites(const QueryState& query, const expr::Expr& expression) {
  if (!query.plan->calls_routines) return false;
  bool found = SetsVariable(expression);
  expr::Walk(expression, [&](const expr::Expr& node) {
    if (node.kind == expr::ExprKind::kFunction) {
      const expr::ScalarFunction& function = *expr::As<expr::FunctionExpr>(node).function;
      found |= function.volatility == expr::Volatility::kVolatile && expr::IsRoutine(function) &&
               MayUseTables(query, function.oid);
    } else if (node.kind == expr::ExprKind::kCast) {
      found |= ChecksSeeWrites(query, expr::As<expr::CastExpr>(node));
    } else if (node.kind == expr::ExprKind::kSubplan) {
      const auto& subplan = query.plan->subplans[expr::As<expr::SubplanExpr>(node).subplan];
      found |= subplan != nullptr && SeesWritesBelow(query, *subplan);
    }
    return !found;
  });
  return found;
}

bool TriggersSeeWrites(const QueryState& query, const plan::WriteTarget& target) {
  const auto sees = [&query](const plan::TriggerTarget& trigger) {
    return trigger.trigger.Is(catalog::Trigger::kEachRow | catalog::Trigger::kBefore) &&
           (MayUseTables(query, trigger.trigger.function) ||
            (trigger.when != nullptr && SeesWrites(query, *trigger.when)));
  };
  return std::ranges::any_of(target.triggers, sees) ||
         AnyPartition(target, [&query](const plan::WriteTarget& partition) {
           return TriggersSeeWrites(query, partition);
         });
}

bool SeesWrites(const QueryState& query, const plan::WriteTarget& target) {
  if (!query.plan->calls_routines) return false;
  const auto sees = [&query](const expr::ExprPtr& expression) {
    return SeesWrites(query, *expression);
  };
  return TriggersSeeWrites(query, target) ||
         std::ranges::any_of(target.checks, sees, &plan::CheckTarget::expression) ||
         std::ranges::any_of(target.generated, [&](const auto& one) { return sees(one.second); }) ||
         AnyPartition(target, [&query](const plan::WriteTarget& partition) {
           return SeesWrites(query, partition);
         });
}

bool SeesWrites(const QueryState& query, const plan::Node& node) {
  if (!query.plan->calls_routines) return false;
  if (node.kind == NodeKind::kTableFunction) {
    const auto& calls = static_cast<const plan::TableFunctionNode&>(node).calls;
    return std::ranges::any_of(
        calls, [&query](const auto& call) { return FunctionSeesWrites(query, call); });
  }
  bool found = false;
  plan::ForEachExpr(
      node, [&](const expr::Expr& expression) { found = found || SeesWrites(query, expression); });
  return found;
}

bool MakesSingleRows(const QueryState& query, const plan::Node& node) {
  if (!query.plan->calls_routines) return false;
  bool sets = false;
  plan::ForEachExpr(node, [&sets](const expr::Expr& one) { sets = sets || SetsVariable(one); });
  if (sets || !query.plan->writes) return sets;
  // The right side of this one runs anew for each row.
  const bool sees = node.kind == NodeKind::kApply ? SeesWritesBelow(query, *node.children[1])
                                                  : SeesWrites(query, node);
  return sees && FeedsWriter(*query.plan->root, node, false).value_or(false);
}

}  // namespace helios::exec
