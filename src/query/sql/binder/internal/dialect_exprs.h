// Hands calls and operators to the dialect that makes them itself (query/sql/resolve/expr_rules.h).
// Those of its schema mean the same in every text, also in that of the catalog.
#pragma once

#include "query/sql/binder/internal/bind_context.h"
#include "query/sql/resolve/expr_rules.h"

namespace helios::sql::binder {

// The rules that make the call. Null: it is bound like others.
const ExprRules* MakerOfCall(const BindContext& context, const ast::FunctionCall& call);
Result<ExprPtr> BindDialectCall(BindContext& context, const ExprRules& rules,
                                const ast::FunctionCall& call, QueryScope& scope);

// Null: it is an operator like others.
Result<ExprPtr> MakeDialectOperator(BindContext& context, std::string_view name, ExprPtr* left,
                                    ExprPtr* right, int location);

// A CASE or COALESCE as the statement's dialect wants it.
ExprPtr FinishChoice(const BindContext& context, ExprPtr choice);

}  // namespace helios::sql::binder
