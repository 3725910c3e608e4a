// Conditions of policies (common/catalog/policy.h) as the catalog keeps them: every name that a
// search path would resolve is qualified. Unlike other expressions of a table, they have
// sub-selects. There each column is written with its relation, and those of the policy's own row
// with the table's name.
#pragma once

#include <string>

#include "query/sql/deparse/deparse.h"
#include "query/sql/planner.h"

namespace helios::sql {

// USING or WITH CHECK of CREATE POLICY as it is to be stored. Errors have positions in the
// statement's text.
Result<std::string> BindPolicy(const ast::Expr& expr, const catalog::Table& table,
                               PlannerContext& context);

// What a stored condition uses, as the query `SELECT condition FROM table` would. Its privileges
// name the columns.
Result<ViewDefinition> AnalyzePolicy(const std::string& sql, const catalog::Table& table,
                                     PlannerContext& context);

// For edits of the names in it: that query, with each column by its relation, and the condition
// that it selects after them.
Result<ast::StatementPtr> QueryOfPolicy(const std::string& sql, const catalog::Table& table,
                                        const catalog::Snapshot& snapshot);
std::string ConditionOf(ast::SelectStatement& query, const DeparseOptions& options = {});

}  // namespace helios::sql
