// The order of inner joins: by exhaustive search over connected pairs for a few relations, greedily
// for many (Moerkotte and Neumann, "Dynamic Programming Strikes Back", SIGMOD 2008; the greedy
// order is Fegaras' GOO). The smaller input of each join becomes the build side.
#pragma once

#include <vector>

#include "query/sql/optimizer/internal/estimate.h"
#include "query/sql/optimizer/internal/join_travel.h"
#include "query/sql/optimizer/optimizer.h"
#include "query/sql/plan/node.h"
#include "query/sql/plan/walk.h"

namespace helios::sql::optimizer {

class JoinOrder {
 public:
  JoinOrder(PassContext& context, Estimator& estimator)
      : context_(context), estimator_(estimator), travel_(context) {}
  // Reorders below `node`. Requires: estimates of the tree are filled.
  void Visit(plan::NodePtr& node);

 private:
  struct Edge {
    expr::ExprPtr conjunct;
    uint64_t relations = 0;  // Bits of the relations that it uses.
    bool is_equality = false;
    // Of an equality of two columns: their ids, and the bit of the first one's relation.
    JoinTravel::Equality columns;
    uint64_t first_relation = 0;
  };
  struct Entry {
    double rows = 0;
    double cost = 0;
    uint64_t left = 0, right = 0;  // 0: a single relation.
    bool valid = false;
    JoinSite site;
  };

  bool Flatten(plan::NodePtr& node, std::vector<plan::NodePtr>* leaves,
               std::vector<expr::ExprPtr>* conjuncts);
  bool CanReorder(const plan::Node& node) const;
  double JoinRows(double left, double right, uint64_t left_set, uint64_t right_set) const;
  // Equalities between the sets, which a hash join can use. Without one, each pair of rows is
  // looked at.
  size_t CountKeys(uint64_t left, uint64_t right) const;
  // What it costs to bring the rows of both sets together.
  double TravelCost(uint64_t left, uint64_t right, JoinSite* joined);
  Edge MakeEdge(expr::ExprPtr conjunct) const;
  void SearchAll(size_t count);
  void SearchGreedy(size_t count);
  plan::NodePtr Build(uint64_t set);
  plan::NodePtr BuildChain(std::vector<expr::ExprPtr> conjuncts);
  Entry& At(uint64_t set) { return table_[set]; }
  void SinkSemi(plan::NodePtr& node);
  void OrientOuter(plan::JoinNode& join);

  PassContext& context_;
  Estimator& estimator_;
  const JoinTravel travel_;
  std::vector<plan::NodePtr> leaves_;
  std::vector<Edge> edges_;
  std::unordered_map<uint64_t, Entry> table_;
};

}  // namespace helios::sql::optimizer
