// How expressions and queries of the catalog are shown to users: with the casts that analysis adds
// to them, and columns by their relations. The stored text has neither, so that it means the same
// when types and names around it change.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "query/sql/deparse/deparse.h"
#include "query/sql/planner.h"

namespace helios::sql {

// A check, default, generation or index expression over `columns`, those of the table unless its
// name is empty. `expected` is the type that the value is assigned to, invalid where there is none.
// Text that cannot be bound is shown as it is.
std::string ShowStoredExpression(std::string_view sql, std::string_view table_name,
                                 const std::vector<TableColumn>& columns, SqlType expected,
                                 const DeparseOptions& options, PlannerContext& context);

// The same for WHEN of a trigger on a table with these columns.
std::string ShowTriggerCondition(std::string_view sql, const std::vector<TableColumn>& columns,
                                 const DeparseOptions& options, PlannerContext& context);

// Adds casts and qualifiers to a view's query, which is returned.
ast::StatementPtr AnnotateQuery(ast::StatementPtr query, PlannerContext& context);

}  // namespace helios::sql
