// Expressions in text of the catalog that keep the rules of their dialect (kOwnRulesCall).
#pragma once

#include "query/sql/binder/internal/bind_context.h"

namespace helios::sql::binder {

// Those by which the call's argument is read. Null: it is no such call.
const Rules* OwnRulesOf(const ast::Expr& expr);

Result<ExprPtr> BindByRules(BindContext& context, const Rules& rules, const ast::Expr& expr,
                            QueryScope& scope);

// `value`, which is bound of `tree`, as the tree's dialect prepares it for a column of the type.
Result<ExprPtr> ForOwnColumn(BindContext& context, const ast::Expr& tree, ExprPtr value,
                             SqlType type, std::string_view column);

}  // namespace helios::sql::binder
