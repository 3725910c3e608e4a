#pragma once

#include <vector>

#include "query/sql/planner.h"

namespace helios::sql {

// For a table or view that is made from the query: the collation of each of its columns,
// kInvalidOid where it is that of the column's type. 42P22 when nothing decides. Empty: no
// collation is involved.
Result<std::vector<Oid>> ResultCollations(const ast::Statement& query, bool is_view,
                                          PlannerContext& context);

}  // namespace helios::sql
