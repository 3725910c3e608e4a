// Chooses by cost where joins over data groups run, and how their rows come there
// (docs/adr/0071-groups-exchange-rows.md).
//
// It takes the order of the joins as it is, and goes through a tree from the scans upwards. For
// each node it keeps the cheapest ways in which the groups can make its rows, and the cheapest way
// to have these on the compute node. The ways differ in how the rows are spread afterwards, on
// which the next join's cost depends.
#pragma once

#include <unordered_map>
#include <vector>

#include "query/sql/optimizer/internal/estimate.h"
#include "query/sql/optimizer/internal/run_ways.h"
#include "query/sql/optimizer/optimizer.h"

namespace helios::sql::optimizer {

// Thread safety: none.
class RunPlanner {
 public:
  explicit RunPlanner(PassContext& context);

  // Finds the ways for all nodes of a finished tree. `may_stop`: not all of its rows may be read.
  void Study(const plan::Node& tree, bool may_stop);
  // Makes a run of the node, or of a part of its work, if that is the cheapest way. False: nothing
  // has changed. `sent` gets the parts of the run that stay on the compute node.
  bool MakeRun(plan::NodePtr& node, std::vector<plan::NodePtr*>* sent) const;

 private:
  struct Choice : RunChild {
    bool reads_groups = false;
    RunWayPtr run;  // Null: the compute node carries out the node.
    bool is_divided =
        false;  // `run` is the way of the child, and the groups do a part of the node.
  };

  const Choice& Study(const plan::Node& node, const Used& used, bool may_stop);
  std::vector<RunWay> FindWays(const plan::Node& node, const Flow& flow);
  RunCost CostOfScan(const plan::ScanNode& scan, const Flow& flow);
  RunCost CostAtServer(const plan::Node& node, const Choice& choice);
  void ChooseRun(const plan::Node& node, Choice* choice) const;
  const Choice& ChoiceOf(const plan::Node& node, size_t child) const {
    return choices_.at(node.children[child].get());
  }

  PassContext& context_;
  Estimator estimator_;
  const bool has_effects_;  // Some sub-select has.
  std::unordered_map<const plan::Node*, Choice> choices_;
};

}  // namespace helios::sql::optimizer
