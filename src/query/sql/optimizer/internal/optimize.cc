#include "query/sql/optimizer/estimates.h"
#include "query/sql/optimizer/internal/access_path.h"
#include "query/sql/optimizer/internal/barrier.h"
#include "query/sql/optimizer/internal/decorrelate.h"
#include "query/sql/optimizer/internal/estimate.h"
#include "query/sql/optimizer/internal/join_order.h"
#include "query/sql/optimizer/internal/passes.h"
#include "query/sql/optimizer/internal/prune.h"
#include "query/sql/optimizer/internal/pushdown.h"
#include "query/sql/optimizer/internal/remote_query.h"
#include "query/sql/optimizer/internal/text_scores.h"
#include "query/sql/optimizer/internal/tree_copy.h"
#include "query/sql/optimizer/optimizer.h"

namespace helios::sql::optimizer {

namespace {

template <typename Visit>
void ForEachTree(plan::Plan& plan, const Visit& visit) {
  visit(plan.root);
  for (plan::NodePtr& subplan : plan.subplans) {
    if (subplan != nullptr) visit(subplan);
  }
}

void EstimateTrees(plan::Plan& plan, Estimator& estimator) {
  ForEachTree(plan, [&](plan::NodePtr& tree) { estimator.Visit(*tree); });
}

void SimplifyTrees(PassContext& context) {
  InlineCtes(context);
  ForEachTree(context.plan, [&](plan::NodePtr& tree) { FoldConstants(tree, context); });
  if (context.plan.subplans.empty()) return;
  ReplaceCtidSubselects(*context.plan.root, context);
  // A sub-select whose value nobody reads would become a join, which runs and may fail.
  Prune(context).Run();
}

// Requires: estimates are filled. They stay so.
void PlanShortWays(PassContext& context, Estimator& estimator, AccessPaths& paths, Parts parts) {
  bool has_hoisted = false;
  ForEachTree(context.plan, [&](plan::NodePtr& tree) {
    has_hoisted |= HoistValues(tree, context, estimator, paths, parts);
  });
  if (has_hoisted) EstimateTrees(context.plan, estimator);
  if (PlanFirstRows(context, estimator, paths, parts)) EstimateTrees(context.plan, estimator);
}

// Makes joins of sub-selects, and moves conditions down. Fills the estimates. With `paths`, it also
// plans for the first rows.
void FlattenTrees(PassContext& context, Estimator& estimator, AccessPaths* paths) {
  const bool some_left = Decorrelate(context, estimator, Decorrelate::Way::kTakePredicates).Run();
  Pushdown(context).Run();
  if (paths != nullptr)
    ForEachTree(context.plan, [&](plan::NodePtr& tree) { LimitWindows(*tree, context); });
  EstimateTrees(context.plan, estimator);
  if (paths != nullptr) PlanShortWays(context, estimator, *paths, Parts::kIndependent);
  // Not below these: they hand on rows in stored form, which nobody else may look at.
  const auto changes_rows = [](const plan::Node& node) {
    return node.kind == plan::NodeKind::kUpdate || node.kind == plan::NodeKind::kDelete ||
           node.kind == plan::NodeKind::kMerge;
  };
  if (some_left && !HasNode(*context.plan.root, context.plan, changes_rows) &&
      Decorrelate(context, estimator, Decorrelate::Way::kRepeatOuterRows).Run()) {
    Pushdown(context).Run();
    EstimateTrees(context.plan, estimator);
  }
  if (RepeatLargeCtes(context, estimator)) {
    Pushdown(context).Run();
    EstimateTrees(context.plan, estimator);
  }
  if (paths != nullptr) PlanShortWays(context, estimator, *paths, Parts::kCorrelated);
}

}  // namespace

Status Optimize(PassContext& context) {
  plan::Plan& plan = context.plan;
  Estimator estimator(context);
  const auto each_tree = [&](const auto& visit) { ForEachTree(plan, visit); };
  AccessPaths paths(context, estimator);
  HELIOS_TRY(PlanTextScores(context, paths));
  if (context.planner.settings.enable_optimizer) {
    SimplifyTrees(context);
    each_tree([&](plan::NodePtr& tree) { ShareSums(tree, context); });
    if (!plan.subplans.empty() && context.planner.settings.enable_first_rows) {
      each_tree([&](plan::NodePtr& tree) { PostponeSubselects(tree, context, estimator); });
    }
    FlattenTrees(context, estimator, &paths);
    if (JoinWindowTotals(plan.root, context, estimator)) EstimateTrees(plan, estimator);
    ShareEqualInputs(context, estimator);
    JoinOrder join_order(context, estimator);
    each_tree([&](plan::NodePtr& tree) { join_order.Visit(tree); });
    each_tree([&](plan::NodePtr& tree) { GroupBelowJoins(*tree, context, estimator); });
    EstimateTrees(plan, estimator);
    if (plan.uses_foreign_tables) each_tree([](plan::NodePtr& tree) { MarkHiddenScans(*tree); });

    each_tree([&](plan::NodePtr& tree) { paths.MakeIndexJoins(tree); });
    each_tree([&](plan::NodePtr& tree) { DropBarriers(tree); });

    HELIOS_TRY(ExpandPartitions(context, estimator));
    each_tree([&](plan::NodePtr& tree) { UseVectorIndexes(tree, context, paths); });
    paths.Run();
    EstimateTrees(plan, estimator);
    each_tree([&](plan::NodePtr& tree) { UseKeyOrder(tree, context, estimator, paths); });
    Prune(context).Run();
    if (PushFields(*plan.root, context, estimator)) Prune(context).Run();
    MarkUnreadColumns(context);
    each_tree([&](plan::NodePtr& tree) { paths.TurnSemiJoins(*tree); });
  } else {
    HELIOS_TRY(ExpandPartitions(context, estimator));
  }
  EstimateTrees(plan, estimator);
  return Status::Ok();
}

Status OptimizeEstimate(PassContext& context) {
  // An estimate samples one scan of its large table.
  context.planner.settings.enable_bitmapscan = context.planner.settings.enable_skipscan = false;
  plan::Plan& plan = context.plan;
  Estimator estimator(context);
  SimplifyTrees(context);
  FlattenTrees(context, estimator, /*paths=*/nullptr);
  JoinOrder join_order(context, estimator);
  ForEachTree(plan, [&](plan::NodePtr& tree) { join_order.Visit(tree); });
  EstimateTrees(plan, estimator);
  HELIOS_TRY(PutLargeTableFirst(context));
  ForEachTree(plan, [&](plan::NodePtr& tree) { DropBarriers(tree); });
  HELIOS_TRY(ExpandPartitions(context, estimator));
  AccessPaths(context, estimator).Run();
  Prune(context).Run();
  EstimateTrees(plan, estimator);
  return Status::Ok();
}

}  // namespace helios::sql::optimizer
