// Conditions by which a sub-select hangs on the query around it. Taken out of the sub-select, they
// are the condition of a join with it.
#pragma once

#include <vector>

#include "query/sql/optimizer/optimizer.h"
#include "query/sql/plan/node.h"
#include "query/sql/plan/walk.h"

namespace helios::sql::optimizer {

class OuterPredicates {
 public:
  using Conjuncts = std::vector<expr::ExprPtr>;

  explicit OuterPredicates(PassContext& context) : context_(context) {}

  bool Uses(const expr::Expr& expr, const plan::IdSet& ids) const;
  // Whether every use of `outer` below is in a conjunct that Take() reaches.
  bool CanTake(plan::Node& node, const plan::IdSet& outer) const;
  // Moves these conjuncts to `taken`. The node hands on what they use. Requires: CanTake().
  void Take(plan::NodePtr& node, const plan::IdSet& outer, Conjuncts* taken);
  // By conjunct, which side of an equality has columns of `inner` only, and the other none: of such
  // a conjunct a hash join can make a key. -1: it is not one.
  static std::vector<int> InnerSides(const Conjuncts& conjuncts, const plan::IdSet& inner);

 private:
  bool CanTakeFromJoin(plan::JoinNode& join, const plan::IdSet& outer) const;
  void TakeFromJoin(plan::JoinNode& join, const plan::IdSet& outer, Conjuncts* taken);
  // Makes the projection hand on these columns of its input too.
  void Expose(plan::ProjectNode& project, const plan::IdSet& wanted);

  PassContext& context_;
};

}  // namespace helios::sql::optimizer
