// What the rules of T-SQL do with bound expressions: conversions, arithmetic and calls.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "dialect/common/functions/formulas.h"
#include "dialect/common/rules/converter.h"
#include "dialect/tsql/functions/kernels/conversions.h"
#include "query/sql/resolve/formula_rules.h"

namespace helios::sql::dialect::tsql {

using Operands = std::vector<expr::ExprPtr>;
using warehouse::Kind;

// --- conversions.cc

inline Kind KindOf(const binder::TypeRules& types, const expr::Expr& value) {
  return warehouse::KindOf(types, value.type.oid);
}
// As CONVERT does, with the bits and the style of dialect/tsql/functions/kernels/conversions.h.
Result<expr::ExprPtr> Convert(binder::TypeRules& types, expr::ExprPtr value, SqlType target,
                              int32_t bits = 0, int32_t style = expr::kTSqlNoStyle);
// What texts and bits become unasked. Null: PostgreSQL's cast holds. The result lives for ever.
const expr::Cast* FindImplicitCast(Oid source, Oid target);
// Gives the operand of lower precedence the type of the other one.
Status MakeAlike(binder::TypeRules& types, expr::ExprPtr* left, expr::ExprPtr* right);

// --- formulas.cc

// The rows of functions.def with this name, in the order in which they are tried.
std::span<const warehouse::Formula* const> FormulasNamed(std::string_view name);
// The tree of a text as the rows have them. All of it is at `location`.
Result<ast::ExprPtr> ReadFormula(std::string_view text, int location);
// 42883: there is no such function, or none for these arguments.
Result<expr::ExprPtr> MakeFormulaCall(binder::FormulaBinder& binder, std::string_view name,
                                      Operands arguments);

// --- arithmetic.cc

// `sign` is one of + - * / %.
Result<expr::ExprPtr> MakeArithmetic(binder::FormulaBinder& binder, char sign, Operands operands);
// The type of SUM or AVG over values of this type. Invalid: it is PostgreSQL's.
SqlType TypeOfTotal(SqlType added, bool is_average);

// The value of an int. None: it is no constant, or NULL.
std::optional<int32_t> KnownNumber(const expr::Expr& value);

// Also smallmoney.
bool IsMoney(binder::FormulaBinder& binder, const expr::Expr& value);
// The number with the four digits of money.
Result<expr::ExprPtr> MakeMoney(binder::FormulaBinder& binder, expr::ExprPtr number);

}  // namespace helios::sql::dialect::tsql
