#pragma once

#include <string>
#include <vector>

#include "query/sql/ast/base.h"

namespace helios::sql::binder {

// Puts into GROUP BY, ORDER BY and DISTINCT ON the expressions that names and positions of output
// columns stand for, as PostgreSQL shows views. Requires: columns of FROM items are qualified.
void ShowKeys(ast::Statement& query);
// Gives the columns of a query that is shown, and so of each query of a UNION, these names.
// Requires: its keys are shown as above.
void NameOutput(const std::vector<std::string>& names, ast::Statement& query);

}  // namespace helios::sql::binder
