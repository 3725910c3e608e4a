// Stored text names functions and operators by schema and name, which several may share.
#pragma once

#include <optional>
#include <set>
#include <unordered_set>
#include <vector>

#include "common/catalog/routine.h"
#include "query/sql/planner.h"

namespace helios::sql {

// Each is a FunctionCall, or an Operator that a user made.
using RoutineCalls = std::unordered_set<const ast::Expr*>;

// The calls in an expression over `columns` that mean the function or operator, by the types of
// their arguments. None: the context's catalog cannot bind the text.
std::optional<RoutineCalls> CallsOf(Oid called, const std::vector<TableColumn>& columns,
                                    const ast::Expr& expr, PlannerContext& context);

// The same for a query. `body`: the function to whose body it belongs; null: it belongs to none.
std::optional<RoutineCalls> CallsOf(Oid called, const ast::Statement& query,
                                    const catalog::Routine* body, PlannerContext& context);

// All functions and operators of users that an expression over `columns` calls.
std::set<Oid> CalledIn(const std::vector<TableColumn>& columns, const ast::Expr& expr,
                       PlannerContext& context);

}  // namespace helios::sql
