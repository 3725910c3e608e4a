// Where in a statement an expression stands, and what it may hold there.
//
// The table in clause.cc answers "what may stand in GROUP BY?" for every clause. Messages are
// PostgreSQL's.
#pragma once

#include <cstdint>
#include <string_view>

#include "common/base/status.h"

namespace helios::expr {
struct Expr;
}

namespace helios::sql::binder {

class BindContext;
struct QueryScope;

enum class Clause : uint8_t {
  kNone,
  kSelect,
  kFromFunction,
  kFromSubquery,
  kJoinOn,
  kWhere,
  kGroupBy,
  kHaving,
  kFilter,
  kWindowPartition,
  kWindowOrder,
  kWindowFrame,
  kOrderBy,
  kDistinctOn,
  kLimit,
  kOffset,
  kValues,
  kInsertValues,
  kUpdateSource,
  kReturning,
  kOnConflict,
  kMergeWhen,
  kCheck,
  kDefault,
  kGenerated,
  kIndexExpression,
  kIndexPredicate,
  kAlterUsing,
  kPolicy,
  kCallArgument,
  kTriggerWhen,
  kStatistics,
};

// A value of QueryScope::no_sets.
inline constexpr char kAggregateArguments[] = "aggregate function calls";

// Whether the clause that `scope` is in, and the constructs around the expression there, allow it.
// `location` is that of the call or sub-select, for the error.
Status CheckAggregate(const QueryScope& scope, int location);     // 42803
Status CheckWindowCall(const QueryScope& scope, int location);    // 42P20, 42803
Status CheckSetReturning(const QueryScope& scope, int location);  // 0A000
Status CheckSubquery(const QueryScope& scope, int location);      // 0A000

// 42P10 unless the expression is free of the query's own columns, as LIMIT, OFFSET and the bounds
// of window frames must be. The error names `clause` and points at `location`.
Status CheckNoVariables(BindContext& context, const expr::Expr& expr, const QueryScope& scope,
                        std::string_view clause, int location);

}  // namespace helios::sql::binder
