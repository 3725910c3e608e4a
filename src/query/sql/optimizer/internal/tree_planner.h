#pragma once

#include <optional>
#include <vector>

#include "query/sql/optimizer/internal/access_path.h"
#include "query/sql/optimizer/internal/estimate.h"
#include "query/sql/plan/node.h"

namespace helios::sql::optimizer {

// Compares ways to the rows of a part of a plan (docs/adr/0090-plans-for-the-first-rows.md). It
// changes no tree: what it proposes is a copy. Costs are those of cost_model.h.
//
// All calls require: CanCopy holds for the tree, its conditions are pushed down, and its estimates
// are filled.
class TreePlanner {
 public:
  TreePlanner(PassContext& context, Estimator& estimator, AccessPaths& paths)
      : context_(context), estimator_(estimator), paths_(paths) {}

  // --- all rows (tree_cost.cc)
  // What the tree will cost after the remaining passes.
  double Cost(const plan::Node& node);
  // The same if its root gets no plan for the first rows.
  double PlainCost(const plan::Node& node);
  // Of reading each of its tables through. Takes any tree.
  double TableCost(const plan::Node& node);

  // One side of a join with the condition inside, to be run for each row of the other side.
  struct Lookup {
    plan::NodePtr tree;
    double cost = 0;  // Of one run.
  };
  // Nothing: the side, or the condition, must not run again and again.
  std::optional<Lookup> PlanLookup(const plan::Node& side, const expr::Expr& condition,
                                   plan::JoinType type);

  // --- the first rows (pipelines.cc)
  struct Goal {
    std::vector<plan::SortKey> keys;
    double part = 1;          // Of the rows that is wanted.
    bool reads_ties = false;  // And all that equal the last one in the keys.
  };
  // A tree that gives its first rows early.
  struct Pipeline {
    plan::NodePtr tree;
    size_t sorted_count =
        0;                  // Keys of the goal that it is sorted by; at least one, if there is any.
    double part = 1;        // Of its rows that it makes until the goal is met.
    double cost = 0;        // Of those.
    bool is_guess = false;  // It may have to read far more than estimated.
    bool has_open_limit = false;  // Far more rows may be wanted than estimated.
  };
  std::optional<Pipeline> PlanPipeline(const plan::Node& node, const Goal& goal);
  // Of a LIMIT, or of an aggregate of min and max. Nothing for other nodes.
  std::optional<Pipeline> PlanFirstRows(const plan::Node& node);

 private:
  // Inner joins that may run in any order.
  struct JoinSet {
    std::vector<const plan::Node*> inputs;
    std::vector<const expr::Expr*> conjuncts;
  };
  struct JoinStep {
    const plan::Node* input;
    expr::ExprPtr condition;
    double rows;  // Of the join.
  };

  bool IsFreeJoin(const plan::Node& node) const;
  void Flatten(const plan::Node& node, JoinSet* set) const;
  // The other inputs, each time the one that leaves the fewest rows.
  std::vector<JoinStep> StepsFrom(const JoinSet& set, const plan::Node& first);
  double ScanCostOf(const plan::ScanNode& scan);
  double JoinCost(const plan::JoinNode& join);
  double StepCost(double outer_rows, const plan::Node& side, const expr::Expr& condition,
                  plan::JoinType type);
  // Of the sub-selects in the node's own expressions, for so many rows.
  double SubplanCost(const plan::Node& node, double rows);

  std::optional<Pipeline> PlanScan(const plan::ScanNode& scan, const Goal& goal);
  std::optional<Pipeline> PlanAbove(const plan::Node& node, const Goal& below);
  std::optional<Pipeline> PlanProject(const plan::ProjectNode& project, const Goal& goal);
  std::optional<Pipeline> PlanSort(const plan::SortNode& sort, const Goal& goal);
  std::optional<Pipeline> PlanGroups(const plan::Node& node, const Goal& goal);
  std::optional<Pipeline> PlanUnion(const plan::SetOperationNode& all, const Goal& goal);
  std::optional<Pipeline> PlanJoin(const plan::JoinNode& join, const Goal& goal);
  std::optional<Pipeline> PlanFreeJoins(const plan::Node& node, const Goal& goal);
  std::optional<Pipeline> PlanOuterSide(const plan::Node& side, const plan::Node& join,
                                        const Goal& goal);
  std::optional<Pipeline> PlanExtremes(const plan::AggregateNode& aggregate);
  // A pipeline, or else a sort of all rows.
  std::optional<Pipeline> PlanOrSort(const plan::Node& node, const Goal& goal);
  bool CompleteOrder(const std::vector<plan::SortKey>& keys, Pipeline* pipeline) const;
  bool AddLookup(const JoinStep& step, plan::JoinType type, Pipeline* pipeline);

  PassContext& context_;
  Estimator& estimator_;
  AccessPaths& paths_;
  int tries_left_ = 200;  // Look-ups and nested goals multiply with the depth of a tree.
};

// Whether a node calls something that may answer anew each time.
bool IsVolatileNode(const plan::Node& node);

}  // namespace helios::sql::optimizer
