// Expressions that a dialect makes itself once it knows the types of their parts. In MySQL's, the
// type and the scale of a result follow from the arguments in ways that no list of overloads says.
#pragma once

#include <string_view>
#include <vector>

#include "query/sql/resolve/type_rules.h"

namespace helios::sql::binder {

// A text that the statement of such a dialect holds. It brings a collation, which yields to that of
// any column.
struct CollatedLiteral : expr::ConstantExpr {
  CollatedLiteral(Value text, Oid collation_in)
      : ConstantExpr(std::move(text)), collation(collation_in) {}
  ExprPtr Clone() const override { return std::make_unique<CollatedLiteral>(*this); }

  Oid collation;
};

// The Rules of a dialect may be these too.
//
// Thread safety: any thread. Lifetime: for ever.
class ExprRules {
 public:
  virtual ~ExprRules() = default;

  // The schema of the dialect's functions and operators.
  virtual std::string_view schema() const = 0;
  // Of literals and parameters.
  virtual Oid text_collation() const = 0;

  // Whether MakeCall makes the calls of this function of the schema. Nothing else may then.
  virtual bool MakesCall(std::string_view name) const = 0;
  // Requires: MakesCall.
  virtual Result<ExprPtr> MakeCall(TypeRules& types, std::string_view name,
                                   std::vector<ExprPtr> arguments, int location) const = 0;
  // Null: it is an operator like others, and the operands are still there. `left` null: a prefix.
  virtual Result<ExprPtr> MakeOperator(TypeRules& types, std::string_view name, ExprPtr* left,
                                       ExprPtr* right, int location) const = 0;
  // A CASE or COALESCE, whose results may have to get the same number of digits.
  virtual ExprPtr FinishChoice(ExprPtr choice) const = 0;
  // The type of a call of an aggregate or a window function, with the modifier that follows from
  // its arguments.
  virtual SqlType TypeOverRows(std::string_view name, std::span<const ExprPtr> arguments,
                               Oid result) const = 0;
  // What ORDER BY compares in place of the value.
  virtual Result<ExprPtr> SortValue(TypeRules& /*types*/, ExprPtr value) const { return value; }
  // What is assigned in place of the value to a routine's parameter of this declared type.
  virtual Result<ExprPtr> ForParameter(TypeRules& /*types*/, ExprPtr value,
                                       std::string_view /*declared*/) const {
    return value;
  }
  // The same for a default or a generated column, whichever client writes the row.
  virtual Result<ExprPtr> ForComputedColumn(TypeRules& /*types*/, ExprPtr value, SqlType /*type*/,
                                            std::string_view /*column*/) const {
    return value;
  }
  // The type of a routine's result, with the modifier that its declared type tells.
  virtual SqlType TypeOfResult(SqlType type, std::string_view /*declared*/) const { return type; }
  // The type of a recursive query's column that begins with this one.
  virtual SqlType WidenForRecursion(SqlType type) const = 0;
};

// Null: the dialect has none.
inline const ExprRules* ExprRulesOf(const Rules& rules) {
  return &rules == &PostgreSqlRules() ? nullptr : dynamic_cast<const ExprRules*>(&rules);
}

}  // namespace helios::sql::binder
