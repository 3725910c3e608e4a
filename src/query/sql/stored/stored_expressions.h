// The expressions of the catalog, ready to be computed.
//
// Each is made from its definition once for each catalog snapshot, and kept with that: it refers to
// types, functions and sequences as the snapshot has them. It holds for all sessions, because it is
// made without a search path, a role or settings. Where a literal means something else under other
// settings ('now'), nothing is kept and each caller gets the expression as its own session reads
// it.
#pragma once

#include <memory>

#include "common/catalog/objects.h"
#include "common/catalog/partition.h"
#include "common/catalog/statistics_object.h"
#include "query/sql/planner.h"
#include "query/sql/resolve/type_rules.h"

namespace helios::sql::binder {

using SharedExpr = std::shared_ptr<const expr::Expr>;

// Over the table's columns by position in its layout, without dropped ones.
Result<SharedExpr> BoundCheck(const catalog::Table& table, const catalog::Constraint& check,
                              PlannerContext& context);
// Over the columns of the old row, then those of the new one. Requires: the trigger has a
// condition.
Result<SharedExpr> BoundWhen(const catalog::Table& table, const catalog::Trigger& trigger,
                             PlannerContext& context);
Result<SharedExpr> BoundGenerated(const catalog::Table& table, const catalog::Column& column,
                                  PlannerContext& context);
// Requires: the part is an expression, or a column of which the index keeps keys (KeyCollation).
Result<SharedExpr> BoundIndexPart(const catalog::Table& table, const catalog::Index& index,
                                  const catalog::IndexKey& key, PlannerContext& context);
// Requires: the index is partial.
Result<SharedExpr> BoundPredicate(const catalog::Table& table, const catalog::Index& index,
                                  PlannerContext& context);

// Requires: the expression is one of the object's, which is on the table.
Result<SharedExpr> BoundStatistics(const catalog::Table& table,
                                   const catalog::StatisticsObject& object,
                                   const catalog::StatisticsObject::Expression& expression,
                                   PlannerContext& context);

// Requires: the part is an expression.
Result<SharedExpr> BoundPartitionKey(const catalog::Table& table,
                                     const catalog::PartitionKey::Part& part,
                                     PlannerContext& context);
// What the partition asks of rows that are written to it directly (stored/partitions.h).
Result<SharedExpr> BoundPartitionCheck(const catalog::Table& partition, PlannerContext& context);

// What the column gets when no value is given; null: NULL. Identity columns count their sequence.
Result<SharedExpr> BoundDefault(const catalog::Table& table, const catalog::Column& column,
                                PlannerContext& context);

// What a domain asks of its values, over the value as column 0, without what the domain below it
// asks.
Result<DomainConditions> BoundConditions(const catalog::UserType& domain, PlannerContext& context);

}  // namespace helios::sql::binder
