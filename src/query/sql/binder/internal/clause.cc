#include "query/sql/binder/internal/clause.h"

#include <algorithm>
#include <iterator>
#include <string>

#include "common/base/error_reasons.h"
#include "query/sql/binder/internal/bind_context.h"
#include "query/sql/plan/walk.h"
#include "query/sql/resolve/type_rules.h"

namespace helios::sql::binder {

namespace {
// What may stand in a clause besides columns, operators and plain functions.
constexpr uint8_t kAggregates = 1;
constexpr uint8_t kWindows = 2;
constexpr uint8_t kSets = 4;  // Functions that return sets.
constexpr uint8_t kSubqueries = 8;
constexpr uint8_t kEverything = kAggregates | kWindows | kSets | kSubqueries;

struct ClauseRules {
  Clause clause;
  std::string_view name;  // As messages name it: "aggregate functions are not allowed in WHERE".
  uint8_t allowed;
  // The name of one of them, for "cannot use subquery in check constraint".
  std::string_view singular = "";
};

// In the order of the enumerators.
constexpr ClauseRules kClauses[] = {
    {Clause::kNone, "this context", kAggregates | kSubqueries},
    {Clause::kSelect, "SELECT", kEverything},
    {Clause::kFromFunction, "functions in FROM", kSubqueries},
    {Clause::kFromSubquery, "FROM clause of their own query level", kSubqueries},
    {Clause::kJoinOn, "JOIN conditions", kSubqueries},
    {Clause::kWhere, "WHERE", kSubqueries},
    {Clause::kGroupBy, "GROUP BY", kSets | kSubqueries},
    {Clause::kHaving, "HAVING", kAggregates | kSubqueries},
    {Clause::kFilter, "FILTER", kSubqueries},
    {Clause::kWindowPartition, "window definitions", kAggregates | kSubqueries},
    {Clause::kWindowOrder, "window definitions", kAggregates | kSubqueries},
    {Clause::kWindowFrame, "window definitions", kAggregates | kSubqueries},
    {Clause::kOrderBy, "ORDER BY", kEverything},
    {Clause::kDistinctOn, "DISTINCT ON", kEverything},
    {Clause::kLimit, "LIMIT", kSubqueries},
    {Clause::kOffset, "OFFSET", kSubqueries},
    {Clause::kValues, "VALUES", kSubqueries},
    {Clause::kInsertValues, "VALUES", kSets | kSubqueries},  // The one row of an INSERT.
    {Clause::kUpdateSource, "UPDATE", kSubqueries},
    {Clause::kReturning, "RETURNING", kSubqueries},
    {Clause::kOnConflict, "ON CONFLICT", kSubqueries},
    {Clause::kMergeWhen, "MERGE WHEN conditions", kSubqueries},
    {Clause::kCheck, "check constraints", 0, "check constraint"},
    {Clause::kDefault, "DEFAULT expressions", 0, "DEFAULT expression"},
    {Clause::kGenerated, "column generation expressions", 0, "column generation expression"},
    {Clause::kIndexExpression, "index expressions", 0, "index expression"},
    {Clause::kIndexPredicate, "index predicates", 0, "index predicate"},
    {Clause::kAlterUsing, "transform expressions", 0, "transform expression"},
    {Clause::kPolicy, "policy expressions", kSubqueries},
    {Clause::kCallArgument, "CALL arguments", 0, "CALL argument"},
    {Clause::kTriggerWhen, "trigger WHEN conditions", 0, "trigger WHEN condition"},
    {Clause::kStatistics, "statistics expressions", 0, "statistics expression"},
};
static_assert(std::ranges::all_of(kClauses, [](const ClauseRules& rules) {
  return &rules == &kClauses[static_cast<size_t>(rules.clause)];
}));
static_assert(std::size(kClauses) == static_cast<size_t>(Clause::kStatistics) + 1);

const ClauseRules& RulesOf(const QueryScope& scope) {
  return kClauses[static_cast<size_t>(scope.clause)];
}
bool Allows(const QueryScope& scope, uint8_t what) { return (RulesOf(scope).allowed & what) != 0; }
}  // namespace

Status CheckAggregate(const QueryScope& scope, int location) {
  if (Allows(scope, kAggregates)) return Status::Ok();
  return Error(ErrorCode::kGroupingError, ErrorReason::kMisplacedAggregate)
      .Message("aggregate functions are not allowed in {}", RulesOf(scope).name)
      .Position(PositionOf(location));
}

Status CheckWindowCall(const QueryScope& scope, int location) {
  if (!Allows(scope, kWindows)) {
    return Error(ErrorCode::kWindowingError)
        .Message("window functions are not allowed in {}", RulesOf(scope).name)
        .Position(PositionOf(location));
  }
  if (!scope.inside_aggregate) return Status::Ok();
  return Error(ErrorCode::kGroupingError, ErrorReason::kMisplacedAggregate)
      .Message("aggregate function calls cannot contain window function calls")
      .Position(PositionOf(location));
}

Status CheckSetReturning(const QueryScope& scope, int location) {
  if (scope.no_sets != nullptr) {
    const bool is_aggregate = scope.no_sets == std::string_view(kAggregateArguments);
    const std::string text =
        is_aggregate
            ? fmt::format("{} cannot contain set-returning function calls", kAggregateArguments)
            : fmt::format("set-returning functions are not allowed in {}", scope.no_sets);
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("{}", text)
        .Hint("You might be able to move the set-returning function into a LATERAL FROM item.")
        .Position(PositionOf(location));
  }
  if (Allows(scope, kSets)) return Status::Ok();
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("set-returning functions are not allowed in {}", RulesOf(scope).name)
      .Position(PositionOf(location));
}

Status CheckSubquery(const QueryScope& scope, int location) {
  if (Allows(scope, kSubqueries)) return Status::Ok();
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("cannot use subquery in {}", RulesOf(scope).singular)
      .Position(PositionOf(location));
}

Status CheckNoVariables(BindContext& context, const expr::Expr& expr, const QueryScope& scope,
                        std::string_view clause, int location) {
  plan::IdSet used;
  plan::CollectIds(expr, context.subplans(), &used);
  for (const uint32_t id : used) {
    if (context.columns().OwnerOf(id) != &scope) continue;
    return Error(ErrorCode::kInvalidColumnReference)
        .Message("argument of {} must not contain variables", clause)
        .Position(PositionOf(location));
  }
  return Status::Ok();
}

}  // namespace helios::sql::binder
