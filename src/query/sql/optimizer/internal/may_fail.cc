#include "query/sql/optimizer/internal/may_fail.h"

#include <algorithm>

#include "query/sql/optimizer/internal/barrier.h"
#include "query/sql/optimizer/internal/passes.h"
#include "query/sql/optimizer/internal/tree_copy.h"
#include "query/sql/plan/walk.h"

namespace helios::sql::optimizer {
namespace {

using plan::NodeKind;

bool MayAggregateFail(const plan::AggregateNode::Call& call) {
  const expr::AggregateFunction& function = *call.function;
  if (function.oid >= kFirstUserOid) return true;
  if (function.name == "count" || function.name == "min" || function.name == "max") return false;
  // Sums of floating-point numbers, intervals and money overflow.
  const bool is_exact = function.result == type_oid::kNumeric || function.result == type_oid::kInt8;
  return !is_exact || (function.name != "sum" && function.name != "avg");
}

bool MayLimitFail(const plan::LimitNode& limit) {
  const auto is_count = [](const expr::ExprPtr& rows) {
    return rows == nullptr || IntegerOf(rows).value_or(-1) >= 0;
  };
  return !is_count(limit.limit) || !is_count(limit.offset);
}

// Its expressions aside.
bool MayOperatorFail(const plan::Node& node) {
  switch (node.kind) {
    case NodeKind::kFilter:
    case NodeKind::kProject:
    case NodeKind::kSort:
      return false;
    case NodeKind::kScan:  // Without storage it may be foreign, or a view that is not populated.
      return static_cast<const plan::ScanNode&>(node).layout->space == 0;
    case NodeKind::kJoin:
      return static_cast<const plan::JoinNode&>(node).join_type == plan::JoinType::kSingle;
    case NodeKind::kLimit:
      return MayLimitFail(static_cast<const plan::LimitNode&>(node));
    case NodeKind::kAggregate:
      return std::ranges::any_of(static_cast<const plan::AggregateNode&>(node).calls,
                                 MayAggregateFail);
    default:
      return true;
  }
}

bool HasOneRowAtMost(const plan::Node& node) {
  switch (node.kind) {
    case NodeKind::kFilter:
    case NodeKind::kProject:
    case NodeKind::kSort:
      return HasOneRowAtMost(*node.children[0]);
    case NodeKind::kLimit: {
      const auto& limit = static_cast<const plan::LimitNode&>(node);
      return !limit.with_ties && IntegerOf(limit.limit) == 1;
    }
    case NodeKind::kAggregate: {
      const auto& aggregate = static_cast<const plan::AggregateNode&>(node);
      return aggregate.groups.empty() && aggregate.grouping_sets.empty();
    }
    default:
      return false;
  }
}

}  // namespace

bool MayFail(const expr::Expr& value, const PassContext& context) {
  // A leakproof function raises no error. KeepsSecrets does not look at calls without columns.
  bool may_fail = !KeepsSecrets(value, context);
  expr::Walk(value, [&may_fail](const expr::Expr& part) {
    switch (part.kind) {
      case expr::ExprKind::kFunction:
      case expr::ExprKind::kCast: {
        plan::IdSet columns;
        plan::CollectIds(part, {}, &columns);
        may_fail = may_fail || columns.empty();
        break;
      }
      case expr::ExprKind::kColumn:
      case expr::ExprKind::kConstant:
      case expr::ExprKind::kParameter:
      case expr::ExprKind::kAnd:
      case expr::ExprKind::kOr:
      case expr::ExprKind::kNot:
      case expr::ExprKind::kIsNull:
      case expr::ExprKind::kIsBool:
      case expr::ExprKind::kIsDistinct:
      case expr::ExprKind::kInList:
      case expr::ExprKind::kCase:
      case expr::ExprKind::kCoalesce:
        break;
      default:
        may_fail = true;
    }
    return !may_fail;
  });
  return may_fail;
}

bool MayFail(const plan::Node& body, bool is_scalar, const PassContext& context) {
  return (is_scalar && !HasOneRowAtMost(body)) ||
         HasNode(body, context.plan, [&context](const plan::Node& node) {
           bool may_fail = MayOperatorFail(node);
           plan::ForEachExpr(node, [&](const expr::Expr& value) {
             may_fail = may_fail || MayFail(value, context);
           });
           return may_fail;
         });
}

}  // namespace helios::sql::optimizer
