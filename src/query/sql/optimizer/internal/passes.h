// The small passes.
#pragma once

#include "query/sql/optimizer/internal/access_path.h"
#include "query/sql/optimizer/internal/estimate.h"
#include "query/sql/optimizer/optimizer.h"
#include "query/sql/plan/node.h"

namespace helios::sql::optimizer {

// Immutable expressions of constants become constants, AND, OR and NOT their shortest form.
expr::ExprPtr Fold(expr::ExprPtr expr, PassContext& context);
bool IsTrue(const expr::Expr& expr);
void FoldConstants(plan::NodePtr& node, PassContext& context);

// Sums of a column with constants added share one sum of the column.
void ShareSums(plan::NodePtr& node, PassContext& context);

// Whether it matters how often, and how far, the tree runs: it writes, locks, recurses or calls
// something volatile.
bool HasEffects(const plan::Node& node);

// WITH queries that are read once and have no effects move to where they are read; unread ones go.
void InlineCtes(PassContext& context);
// Puts `body` where the scan of a WITH query stands; the scan's columns are the body's by position.
void PutCteBody(plan::NodePtr* scan, plan::NodePtr body, PassContext& context);
// Readers of a WITH query that multiplies rows get copies of it. Returns whether any did. Requires:
// estimates are filled.
bool RepeatLargeCtes(PassContext& context, Estimator& estimator);

// Whether a table at or below the node lies in data groups, which may then do the node's work.
bool ReadsDataGroups(const plan::Node& node, const PassContext& context);

// Aggregates over the same join read one WITH query. Requires: estimates are filled.
void ShareEqualInputs(PassContext& context, Estimator& estimator);

// A side of a join below an aggregate is grouped first, where that leaves far fewer rows. Requires:
// estimates are filled.
void GroupBelowJoins(plan::Node& node, PassContext& context, Estimator& estimator);

// Parts of a plan that use outer columns are planned after the last attempt to make joins of them,
// and all others before it.
enum class Parts : uint8_t { kIndependent, kCorrelated };
// LIMIT, EXISTS, min, max and cursors get plans for their first rows, where those are cheaper.
// Requires: estimates are filled. Returns whether the plan has changed.
bool PlanFirstRows(PassContext& context, Estimator& estimator, AccessPaths& paths, Parts parts);
// Sub-selects and stable functions that a key is compared with are computed before its scan.
// Returns whether any are.
bool HoistValues(plan::NodePtr& node, PassContext& context, Estimator& estimator,
                 AccessPaths& paths, Parts parts);
// Sub-selects in select lists run only for the rows that limits, conditions and joins leave.
void PostponeSubselects(plan::NodePtr& node, PassContext& context, Estimator& estimator);
// Conditions between the ctids of a table and of a sub-select over it compare row keys instead.
void ReplaceCtidSubselects(plan::Node& node, PassContext& context);
// No sort where the chosen path gives the order. Scans and sorts below a LIMIT learn of it.
void UseKeyOrder(plan::NodePtr& node, PassContext& context, Estimator& estimator,
                 AccessPaths& paths);
// About how many rows a LIMIT reads; nothing: all.
std::optional<double> ExpectedRows(const plan::LimitNode& limit);
// The rows that a LIMIT lets through, with those that OFFSET skips; null when that is no bound.
expr::ExprPtr RowsWanted(const plan::LimitNode& limit);
// The value of an integer constant; nothing for NULL and other expressions.
std::optional<int64_t> IntegerOf(const expr::Expr& expr);
std::optional<int64_t> IntegerOf(const expr::ExprPtr& expr);

// Ranks of the first rows need no others: the LIMIT above them goes below the window as well.
void LimitWindows(plan::Node& node, PassContext& context);

// Fields of jsonb columns are read right above their scans. Returns whether the plan has changed.
// Requires: paths are chosen, and scans have only columns that are read.
bool PushFields(plan::Node& node, PassContext& context, Estimator& estimator);

// Aggregates `OVER ()` of many rows become an aggregate and a join. Returns whether any did.
// Requires: estimates are filled.
bool JoinWindowTotals(plan::NodePtr& node, PassContext& context, Estimator& estimator);

// Scans of partitioned tables become scans of their partitions. Without it no such plan can run.
Status ExpandPartitions(PassContext& context, Estimator& estimator);
Status ExpandPartitions(plan::NodePtr& tree, PassContext& context, Estimator& estimator);

// ORDER BY a distance with a LIMIT reads the rows from near to far by a vector index.
void UseVectorIndexes(plan::NodePtr& node, PassContext& context, AccessPaths& paths);

// Of rows that are changed, columns that nobody looks at: scans hand them on in stored form. After
// everything that moves or adds expressions.
void MarkUnreadColumns(PassContext& context);

}  // namespace helios::sql::optimizer
