// What the rules of Oracle do with bound expressions: conversions, arithmetic and calls.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "dialect/common/functions/formulas.h"
#include "dialect/common/rules/converter.h"
#include "query/sql/resolve/formula_rules.h"

namespace helios::sql::dialect::oracle {

using Operands = std::vector<expr::ExprPtr>;
using warehouse::Kind;

// Oracle's DATE.
inline constexpr SqlType kDateType = {type_oid::kTimestamp, 0};

// --- conversions.cc

inline Kind KindOf(const binder::TypeRules& types, const expr::Expr& value) {
  return warehouse::KindOf(types, value.type.oid);
}
// A text, or a literal that holds one.
bool IsText(const binder::TypeRules& types, const expr::Expr& value);
// A DATE, or a parameter that may be one: its type has no modifier to tell.
bool IsDate(const expr::Expr& value);
// The text that a formula has given as a varchar. An index over the formula has it so.
expr::ExprPtr WithoutVarchar(expr::ExprPtr value);
// As Oracle converts unasked. Of the modifier only that of a DATE counts.
Result<expr::ExprPtr> Convert(binder::TypeRules& types, expr::ExprPtr value, SqlType target);
// To a TIMESTAMP(0), which rounds the fraction that a DATE cuts off.
Result<expr::ExprPtr> ToWholeSeconds(binder::TypeRules& types, expr::ExprPtr value);
// A number stays what it is.
Result<expr::ExprPtr> ToNumber(binder::TypeRules& types, expr::ExprPtr value);
// Converts the value if it is of another family than `model`, as NVL and DECODE do.
Result<expr::ExprPtr> ConvertLike(binder::TypeRules& types, expr::ExprPtr value,
                                  const expr::Expr& model);
// A text as a timestamp or, if `target` is one, a timestamptz.
Result<expr::ExprPtr> ReadDateTime(binder::TypeRules& types, expr::ExprPtr text,
                                   expr::ExprPtr format, Oid target);
// Gives a CASE, COALESCE or GREATEST the type that Oracle's has: a DATE, or a text that is no CLOB.
void KeepTypeOfChoice(expr::Expr* choice);

// --- formulas.cc

const warehouse::Formulas& FormulasOf();
// The rows of functions.def with this name, in the order in which they are tried.
std::span<const warehouse::Formula* const> FormulasNamed(std::string_view name);
// 42883: there is no such function, or none for these arguments.
Result<expr::ExprPtr> MakeFormulaCall(binder::FormulaBinder& binder, std::string_view name,
                                      Operands arguments);

}  // namespace helios::sql::dialect::oracle
