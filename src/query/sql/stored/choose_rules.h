// By whose rules the catalog keeps an expression that a dialect has written (kWrittenRulesCall).
#pragma once

#include <functional>

#include "query/sql/ast/expr_forms.h"
#include "query/sql/planner.h"

namespace helios::sql {

struct TableExpressionBinders {
  using Bind = std::function<Result<BoundTableExpression>(const ast::Expr&)>;
  Bind whole;  // For the purpose that the expression has.
  Bind part;   // As a value of any type, which may be mutable.
};

// Binds the argument of `written` to what it means in a query of its dialect. The result has the
// call around it only where PostgreSQL's rules, which all its tools know, would give other values.
//
// A literal of a date or time means for ever what it means to PostgreSQL in this session, also
// where the dialect would read it in the zone or format of each session.
Result<BoundTableExpression> ChooseRules(const ast::FunctionCall& written,
                                         ExpressionPurpose purpose,
                                         const TableExpressionBinders& bind);

}  // namespace helios::sql
