// The bytes of a text are UTF-16 for nvarchar, and code page 1252 for varchar. The engine has one
// type for both, so the difference is traced through the expression: it is an nvarchar if one of
// the values that give it its type is one.
#pragma once

#include <functional>
#include <string>

#include "common/base/status.h"
#include "dialect/common/parser/parser.h"
#include "dialect/tsql/functions/formulas.h"
#include "query/sql/ast/expr.h"

namespace helios::sql::dialect::tsql {

// A call that gives the bytes of the value. Requires: the parser is a Reader that has read the
// value.
ast::ExprPtr MakeTextBytes(Parser& parser, ast::ExprPtr value);

// If the expression is such a call, settles it for a table's definition, whose columns the binder
// knows by their stored types only.
void SettleTextBytes(ast::Expr& expression,
                     const std::function<bool(const std::string& column)>& is_national);

// Binds the call. 0A000: the value is a text, and nothing says whether it is an nvarchar.
Result<expr::ExprPtr> BindTextBytes(binder::FormulaBinder& binder, Operands arguments);

}  // namespace helios::sql::dialect::tsql
