#include "sql/optimizer/internal/access_path.h"
#include "sql/optimizer/internal/barrier.h"
#include "sql/optimizer/internal/decorrelate.h"
#include "sql/optimizer/internal/estimate.h"
#include "sql/optimizer/internal/join_order.h"
#include "sql/optimizer/internal/passes.h"
#include "sql/optimizer/internal/prune.h"
#include "sql/optimizer/internal/pushdown.h"
#include "sql/optimizer/optimizer.h"

namespace helios::sql::optimizer {

Status Optimize(PassContext& context) {
  plan::Plan& plan = context.plan;
  Estimator estimator(context);
  const auto each_tree = [&](auto&& visit) {
    visit(plan.root);
    for (plan::NodePtr& subplan : plan.subplans) {
      if (subplan != nullptr) visit(subplan);
    }
  };
  if (context.planner.settings.enable_optimizer) {
    InlineCtes(context);
    each_tree([&](plan::NodePtr& tree) { FoldConstants(tree, context); });
    // A sub-select whose value nobody reads would become a join, which runs and may fail.
    if (!plan.subplans.empty()) Prune(context).Run();
    each_tree([&](plan::NodePtr& tree) { ShareSums(tree, context); });
    const bool some_left = Decorrelate(context, estimator, Decorrelate::Way::kTakePredicates).Run();
    Pushdown(context).Run();
    // Not below writes: they hand on rows in stored form, which nobody else may look at.
    if (some_left && !context.plan.writes &&
        Decorrelate(context, estimator, Decorrelate::Way::kRepeatOuterRows).Run()) {
      Pushdown(context).Run();
    }
    each_tree([&](plan::NodePtr& tree) { estimator.Visit(*tree); });
    if (RepeatLargeCtes(context, estimator)) {
      Pushdown(context).Run();
      each_tree([&](plan::NodePtr& tree) { estimator.Visit(*tree); });
    }
    ShareEqualInputs(context, estimator);
    each_tree([&](plan::NodePtr& tree) { JoinOrder(context, estimator).Visit(tree); });
    each_tree([&](plan::NodePtr& tree) { GroupBelowJoins(*tree, context, estimator); });
    each_tree([&](plan::NodePtr& tree) { estimator.Visit(*tree); });
    AccessPaths paths(context, estimator);
    each_tree([&](plan::NodePtr& tree) { paths.MakeIndexJoins(tree); });
    each_tree([&](plan::NodePtr& tree) { DropBarriers(tree); });
    each_tree([&](plan::NodePtr& tree) { LimitWindows(*tree, context); });
    HELIOS_TRY(ExpandPartitions(context, estimator));
    each_tree([&](plan::NodePtr& tree) { UseVectorIndexes(tree, context, paths); });
    paths.Run();
    each_tree([&](plan::NodePtr& tree) { estimator.Visit(*tree); });
    each_tree([&](plan::NodePtr& tree) { UseKeyOrder(tree, context, estimator); });
    Prune(context).Run();
    MarkUnreadColumns(context);
    each_tree([&](plan::NodePtr& tree) { paths.TurnSemiJoins(*tree); });
  } else {
    HELIOS_TRY(ExpandPartitions(context, estimator));
  }
  each_tree([&](plan::NodePtr& tree) { estimator.Visit(*tree); });
  return Status::Ok();
}

}  // namespace helios::sql::optimizer
