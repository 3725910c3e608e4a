// Plans that are being made: expressions of nodes, columns used and provided by id, conditions.
#pragma once

#include <cstdint>
#include <functional>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "common/types/type_lookup.h"
#include "query/sql/plan/node.h"
#include "query/sql/plan/plan.h"

namespace helios::sql::plan {

using IdSet = std::unordered_set<uint32_t>;

// Calls `visit` on each expression of the node itself (not of its children), in a fixed order.
// `visit` may replace the expression.
void ForEachExpr(Node& node, const std::function<void(expr::ExprPtr&)>& visit);
// The same for those that only look.
void ForEachExpr(const Node& node, const std::function<void(const expr::Expr&)>& visit);

// The ids of columns that the expression uses; for sub-selects below it, those that come from
// outside of them.
void CollectIds(const expr::Expr& expr, const std::vector<NodePtr>& subplans, IdSet* ids);
// The ids that the tree uses and does not provide itself: its outer columns.
IdSet OuterIds(const Node& root, const std::vector<NodePtr>& subplans);
// Whether any of `ids` is in `set`.
bool Intersects(const IdSet& a, const IdSet& b);
bool IsSubset(const IdSet& small, const IdSet& large);
// Replaces each column of the expression, and of the sub-selects below it, whose id is a key of
// `map`.
using IdMap = std::unordered_map<uint32_t, uint32_t>;
void RenameIds(expr::Expr& expr, const IdMap& map, std::vector<NodePtr>& subplans);
void RenameIds(Node& root, const IdMap& map, std::vector<NodePtr>& subplans);
// Puts a copy of what `map` has for a column's id in the place of the column, in the expression or
// tree and in the sub-selects below it.
using ExprMap = std::unordered_map<uint32_t, expr::ExprPtr>;
void ReplaceColumns(expr::ExprPtr& expr, const ExprMap& map, std::vector<NodePtr>& subplans);
void ReplaceColumns(Node& root, const ExprMap& map, std::vector<NodePtr>& subplans);
// What each output column of a projection is, in the columns below it.
ExprMap OutputsOf(const ProjectNode& project);

// What a running plan and storage know a value's type as: they compare, hash and make keys by type
// and know no domains. Casts check what a domain asks for.
SqlType WithoutDomains(SqlType type, const TypeLookup& lookup);

// The conjuncts of an AND tree; a single expression is its own conjunct; null has none.
std::vector<expr::ExprPtr> SplitAnd(expr::ExprPtr expr);
// The reverse; null for none.
expr::ExprPtr JoinAnd(std::vector<expr::ExprPtr> conjuncts);
// `node` below a filter.
NodePtr MakeFilter(NodePtr node, expr::ExprPtr predicate);

}  // namespace helios::sql::plan
