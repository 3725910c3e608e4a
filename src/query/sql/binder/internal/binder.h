// Names to columns, syntax to bound plans.
//
// One BindContext binds one statement. The parts of the binder, a class for each kind of syntax,
// work on it and reach each other through these functions.
#pragma once

#include <string>
#include <vector>

#include "query/sql/binder/internal/bind_context.h"
#include "query/sql/binder/internal/bound_query.h"

namespace helios::sql::binder {

struct QueryOptions {
  bool resolve_unknown = true;   // Undecided literals become text.
  std::vector<SqlType> targets;  // Types that an INSERT wants of unknown literals.
};

// Fills the plan's root, output and needs.
Status BindStatement(BindContext& context, const ast::Statement& statement);
// `parent`: the query around it, whose columns it sees; null: none.
Result<BoundQuery> BindQuery(BindContext& context, const ast::SelectStatement& select,
                             QueryScope* parent, CteScope* ctes, const QueryOptions& options = {});
// INSERT, UPDATE, DELETE and MERGE.
Result<BoundQuery> BindDml(BindContext& context, const ast::Statement& statement,
                           QueryScope* parent, CteScope* ctes);
Result<ExprPtr> BindExpr(BindContext& context, const ast::Expr& expr, QueryScope& scope);

// Gives the scope a relation of columns, for expressions of definitions: with the ids 0, 1, ..., or
// those behind the relation before it. Requires: the context has no other columns.
ScopeRelation* AddDefinitionRelation(BindContext& context, QueryScope& scope,
                                     const std::string& name,
                                     const std::vector<TableColumn>& columns);

}  // namespace helios::sql::binder
