// Runs a sub-select once for all outer rows (Neumann and Kemper, "Unnesting Arbitrary Queries",
// BTW 2015).
//
// The rows of the query around it become a WITH query, and their different outer values another
// one: the domain. The domain then sinks into the sub-select:
//
// - a filter, projection, sort or window lets it pass; aggregates group by it, windows have it in
//   their partitions; LIMIT numbers the rows of each domain value;
// - a join hands it to the side that uses outer columns, or to both, which then must agree;
// - what uses no outer column is joined with it, and the conditions above tie the two;
// - below what has no such rule (functions of outer values, RIGHT and FULL joins, WITH), the rest
//   runs once for each domain value.
//
// The result has the domain's columns, by which it is joined to the outer rows.
#pragma once

#include <vector>

#include "query/sql/optimizer/internal/correlated_lookup.h"
#include "query/sql/optimizer/optimizer.h"
#include "query/sql/plan/node.h"
#include "query/sql/plan/walk.h"

namespace helios::sql::optimizer {

class DependentJoin {
 public:
  DependentJoin(PassContext& context, const CorrelatedLookup& lookup)
      : context_(context), lookup_(lookup) {}

  // Whether a sub-select that uses columns of `input` may run so, and gains by it: it has an
  // equality with them, or reads few rows for very many outer ones.
  bool IsWorthIt(plan::Node& input, const plan::Node& body, Estimator& estimator);
  // Takes the outer rows and the uses of them out of the sub-select. Then `input` reads the rows
  // from a WITH query, and `conjuncts` has the conditions that tie `body` to them.
  // Requires: IsWorthIt().
  void Unnest(plan::NodePtr* input, plan::NodePtr* body, std::vector<expr::ExprPtr>* conjuncts);
  // `node`, made of the two, below the WITH.
  plan::NodePtr Finish(plan::NodePtr node);

 private:
  // By outer column, the column of the domain that a subtree hands on.
  using Domain = plan::IdMap;

  bool Depends(const plan::Node& node) const;
  bool IsRepeatable(const plan::Node& node) const;
  bool UsesValuesAlike(const plan::Node& body) const;
  bool ReadsFewRows(const plan::Node& node, Estimator& estimator) const;
  bool HasEquality(const plan::Node& node, bool below_limit) const;
  bool IsEqualityWithOuter(const expr::Expr& conjunct, bool below_limit) const;
  // Whether Sink() has a rule for the node.
  bool HasRule(const plan::Node& node) const;
  bool HasRuleForJoin(const plan::JoinNode& join) const;
  static bool HasRuleForLimit(const plan::LimitNode& limit);

  plan::NodePtr ReadDomain(Domain* domain);
  Domain Sink(plan::NodePtr& node);
  Domain SinkProject(plan::ProjectNode& project);
  Domain SinkAggregate(plan::NodePtr& node);
  Domain SinkJoin(plan::JoinNode& join);
  Domain SinkWindow(plan::WindowNode& window);
  Domain SinkDistinctOn(plan::DistinctOnNode& distinct);
  Domain SinkSetOperation(plan::SetOperationNode& node);
  Domain SinkLimit(plan::NodePtr& node);
  // Joins the domain with the node: without a condition, or once for each value if it depends.
  Domain JoinDomain(plan::NodePtr& node);
  // Gives domain values without rows the row that an aggregate has over no rows.
  Domain AddEmptyGroups(plan::NodePtr& node, const Domain& domain);
  void Rename(plan::Node& node, const Domain& domain);
  std::vector<expr::ExprPtr> Agree(const Domain& a, const Domain& b) const;

  PassContext& context_;
  const CorrelatedLookup& lookup_;
  std::vector<uint32_t> outer_;  // The outer columns that the sub-select uses, in order.
  plan::IdSet outer_set_;
  uint32_t domain_cte_ = 0;
  std::unique_ptr<plan::WithCteNode> with_;
};

}  // namespace helios::sql::optimizer
