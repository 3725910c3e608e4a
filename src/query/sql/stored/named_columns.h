#pragma once

#include <set>
#include <utility>

#include "query/sql/planner.h"

namespace helios::sql {

// A column of a table, by the table's OID and its own number.
using ColumnName = std::pair<Oid, int16_t>;

// The columns that the query names. Others it may still read, as parts of whole rows: it means the
// same without them.
Result<std::set<ColumnName>> FindNamedColumns(const ast::Statement& query, PlannerContext& context);

}  // namespace helios::sql
