// How scans reach their rows: the whole table, a range of the primary key, or an index.
#pragma once

#include <optional>
#include <unordered_map>
#include <vector>

#include "query/sql/optimizer/internal/estimate.h"
#include "query/sql/optimizer/internal/key_matcher.h"
#include "query/sql/optimizer/optimizer.h"
#include "query/sql/plan/node.h"
#include "query/sql/stored/stored_expressions.h"

namespace helios::sql::optimizer {

// Whether a scan may use the index for values of its first part.
bool IsReadable(const catalog::Index* index);

class AccessPaths {
 public:
  AccessPaths(PassContext& context, Estimator& estimator)
      : context_(context), estimator_(estimator) {}
  // Chooses for every scan of the plan.
  void Run();

  // Joins of a small side with an indexed column of a large one become look-ups. For very few rows
  // the condition moves into the large side, which FinishPlan then runs for each row of the small
  // side. For more, the join stays, and tells the scan its keys (join_keys.cc).
  void MakeIndexJoins(plan::NodePtr& node);

  // Semi and anti joins build their hash table from the left side where that has far fewer rows
  // (semi_join.cc). After the passes that look at types of joins.
  void TurnSemiJoins(plan::Node& node);

  // The expression that a key of an index is made of, over the ids of the scan; null when the scan
  // does not read its columns.
  expr::ExprPtr IndexExpression(const catalog::Table& table, const catalog::Index& index,
                                const catalog::IndexKey& key, const plan::ScanNode& scan);
  // Whether rows that pass all conjuncts are in the partial index.
  bool PredicateHolds(const catalog::Index& index, const catalog::Table& table,
                      const plan::ScanNode& scan, const std::vector<expr::ExprPtr>& conjuncts);

  // Its predicate over the ids of the scan; null when the scan does not read its columns.
  expr::ExprPtr PredicateOf(const catalog::Index& index, const catalog::Table& table,
                            const plan::ScanNode& scan);
  const std::shared_ptr<const hidb::IndexLayout>& LayoutOf(const catalog::Index& index,
                                                           const catalog::Table& table);
  // Chooses for one scan, unless that has been done. For an OR it may become a union of scans.
  void Choose(plan::NodePtr& node);

 private:
  void Visit(plan::NodePtr& node);
  // False: the scan reads its whole table.
  bool ChoosePath(plan::ScanNode& scan);
  // Null: the scans would cost more than `cost_max`. Otherwise that becomes their cost.
  plan::NodePtr UniteArms(const plan::ScanNode& scan, const std::vector<expr::ExprPtr>& conjuncts,
                          const expr::Expr& either, double* cost_max);
  bool ChooseRows(plan::ScanNode& scan, const std::vector<expr::ExprPtr>& conjuncts);
  expr::ExprPtr OverScan(const Result<binder::SharedExpr>& stored,
                         const plan::ScanNode& scan) const;
  // `allows_keys`: also one that has the column's texts as keys of a collation.
  bool HasIndexOn(const plan::ScanNode& scan, uint32_t column, bool allows_keys = false);
  // The most different values of an indexed column that a conjunct compares for equality; 0: none.
  double DistinctOfLookup(const plan::ScanNode& scan, const std::vector<expr::ExprPtr>& conjuncts);
  // True: the join looks its rows up.
  bool TryIndexJoin(plan::JoinNode& join, size_t inner);
  bool CanLookUpTogether(const plan::JoinNode& join, size_t inner,
                         const std::vector<expr::ExprPtr>& conjuncts);
  // Fills wanted_keys_ for the children of the node.
  void NoteWantedKeys(const plan::Node& node);
  // What it costs to read the scan by the keys that are wanted of it; nothing: all are.
  std::optional<double> CostOfWantedKeys(const plan::ScanNode& scan);
  bool LeadsToFew(const plan::JoinNode& join, const std::vector<expr::ExprPtr>& conjuncts);
  // The same for a system table, whose rows are made when they are asked for (system_lookup.cc).
  bool TrySystemLookup(plan::JoinNode& join, size_t inner);

  PassContext& context_;
  Estimator& estimator_;
  std::unordered_map<Oid, std::shared_ptr<const hidb::IndexLayout>> layouts_;  // By index.
  // By column: how many of its values a join above an aggregate asks for.
  std::unordered_map<uint32_t, double> wanted_keys_;
};

}  // namespace helios::sql::optimizer
