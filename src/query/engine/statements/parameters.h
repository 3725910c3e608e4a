// Which statements take parameters, and of which types.
#pragma once

#include "common/base/status.h"
#include "query/session/queries/portal.h"

namespace helios::compute {

// 42P02 if the statement has one. For who has no values for $1: a simple query, and most statements
// that are not planned.
Status CheckNoParameters(const sql::ast::Statement& statement);
// The query of a statement that is not planned itself, but takes parameters for it. Null: none.
const sql::ast::Statement* QueryWithParameters(const sql::ast::Statement& statement);
// Gives the statement's description the types that its plan has found.
void DescribeParameters(const sql::plan::Plan& plan, PreparedStatement* prepared);

}  // namespace helios::compute
