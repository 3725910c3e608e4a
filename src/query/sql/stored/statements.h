// Binds the statements that routines and rules keep in the catalog.
#pragma once

#include "common/catalog/rule.h"
#include "query/sql/ast/rule.h"
#include "query/sql/planner.h"

namespace helios::sql {

// A statement of BEGIN ATOMIC, which may write. 0A000 for one that has no plan.
Result<ViewDefinition> AnalyzeBodyStatement(const ast::Statement& statement,
                                            PlannerContext& context);

// Gives the rule its condition and actions. 42P17; 0A000 for an action of a form that cannot run.
Status AnalyzeRule(const ast::CreateRuleStatement& statement, const catalog::Table& table,
                   PlannerContext& context, catalog::Rule* rule);

}  // namespace helios::sql
