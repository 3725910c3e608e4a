// Calls, names and clauses of dialects whose functions are formulas
// (query/sql/resolve/formula_rules.h).
#pragma once

#include "query/sql/binder/internal/bind_context.h"
#include "query/sql/resolve/formula_rules.h"

namespace helios::sql::binder {

// The rules in whose schema the call is. Null: it is bound like others.
const FormulaRules* FormulasOfCall(const ast::FunctionCall& call);
Result<ExprPtr> BindFormulaCall(BindContext& context, const FormulaRules& rules,
                                const ast::FunctionCall& call, QueryScope& scope);

// The expression as the call of this name that stands for a clause; null: it is none. `expr` may
// be null.
const ast::FunctionCall* AsClauseCall(const ast::Expr* expr, std::string_view name);

// What a name means under such rules that is no column: a position, or fields of a column. Null:
// nothing.
Result<ExprPtr> BindOtherName(BindContext& context, const ast::ColumnRef& ref, QueryScope& scope);

// Whether the rules in force select the fields of this value themselves.
bool HasDialectFields(BindContext& context, const expr::Expr& value);
// Requires: HasDialectFields.
Result<ExprPtr> SelectDialectField(BindContext& context, ExprPtr value, const std::string& name,
                                   QueryScope& scope, int location);

// FormulaRules::FitDeclared, under rules that have it.
Result<ExprPtr> FitDeclared(BindContext& context, ExprPtr value, std::string_view declared,
                            QueryScope& scope);

// A second copy of what has been bound; 54001 if it is large. Copies of copies grow exponentially.
Result<ExprPtr> CopyIfSmall(const expr::Expr& value);

}  // namespace helios::sql::binder
