// Expressions of tables are read by PostgreSQL's rules, under which a bit is no number and a text
// is none either.
#pragma once

#include "dialect/tsql/procedural/internal/objects.h"

namespace helios::tsql {

// Has T-SQL's rules read the comparisons and choices whose operands may be of different kinds.
void KeepOwnRules(const StoredTable& table, ast::ExprPtr& expression);

}  // namespace helios::tsql
