// Conditions of policies (common/catalog/policy.h). Unlike other expressions of a table, they have
// sub-selects.
#pragma once

#include <string>

#include "query/sql/deparse/deparse.h"
#include "query/sql/planner.h"

namespace helios::sql {

// USING or WITH CHECK of CREATE POLICY as it is to be stored. Errors have positions in the
// statement's text.
Result<catalog::Definition> BindPolicy(const ast::Expr& expr, const catalog::Table& table,
                                       PlannerContext& context);

// To show a condition: the query `SELECT condition FROM table`, and the condition that it selects
// afterwards.
Result<ast::StatementPtr> QueryOfPolicy(const std::string& sql, const catalog::Table& table,
                                        const catalog::Snapshot& snapshot);
std::string ConditionOf(ast::SelectStatement& query, const DeparseOptions& options = {});

}  // namespace helios::sql
