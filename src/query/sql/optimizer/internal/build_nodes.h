// Columns, calls and joins that passes add to a plan.
#pragma once

#include <string_view>
#include <vector>

#include "common/expr/function.h"
#include "query/sql/optimizer/optimizer.h"
#include "query/sql/plan/node.h"
#include "query/sql/plan/walk.h"

namespace helios::sql::optimizer {

// What has an equality that a hash join or an aggregate can use may still be told apart by other
// means where equal: 1.0 and 1.00 have different texts.
bool AreEqualValuesAlike(Oid type);
// Whether values may be rows. Of a row with some fields NULL, neither IS NULL nor IS NOT NULL
// holds.
bool MayHaveFields(SqlType type);
// Over no rows the calls give what OrOverNoRows() says.
bool IsKnownOverNoRows(const plan::AggregateNode& aggregate);
// What a call of the aggregate gave, and where that is NULL because a group is missing, what it
// gives over no rows.
expr::ExprPtr OrOverNoRows(expr::ExprPtr value, const expr::AggregateFunction& function);

plan::IdSet SetOf(const plan::Node& node);
expr::ExprPtr ColumnOf(const PassContext& context, uint32_t id);
// A new column with the type, the name and the origin of this one.
uint32_t AddColumnLike(PassContext& context, uint32_t id);
// A built-in operator. Null: there is none for these types.
expr::ExprPtr CallOperator(std::string_view name, expr::ExprPtr left, expr::ExprPtr right);
// `expr IS [NOT] test`.
expr::ExprPtr TestOf(expr::ExprPtr expr, expr::IsBoolExpr::Test test, bool negated);
// `a = b`, and true where both are NULL. Requires: the type has an equality.
expr::ExprPtr SameValue(const PassContext& context, uint32_t a, uint32_t b);
// null for none.
expr::ExprPtr JoinOr(std::vector<expr::ExprPtr> arms);
bool IsEquality(const expr::Expr& expr);
// Of kMark, the caller adds the mark to the ids.
plan::NodePtr MakeJoin(plan::JoinType type, plan::NodePtr left, plan::NodePtr right,
                       std::vector<expr::ExprPtr> conjuncts);
// The ids of a join, of which the children may have changed; a mark stays.
void RefreshJoinIds(plan::JoinNode& join);

// The condition; for null, TRUE.
expr::ExprPtr OrTrue(expr::ExprPtr condition);
plan::NodePtr MakeSort(plan::NodePtr input, std::vector<plan::SortKey> keys);
plan::NodePtr MakeLimit(plan::NodePtr input, expr::ExprPtr rows);

}  // namespace helios::sql::optimizer
