// What MySQL's expressions mean where PostgreSQL's mean something else.
//
// Conditions and comparisons have PostgreSQL's boolean type, which becomes 0 and 1 where a number
// or a text is wanted. Texts become numbers and dates in the same way. Where a constant meets a
// column, the constant changes its type, and not the column: so the indexes of the column stay of
// use.
#pragma once

#include "query/sql/dialect.h"
#include "query/sql/resolve/expr_rules.h"

namespace helios::sql::mysql {

class ExpressionRules : public binder::Rules, public binder::ExprRules {
 public:
  explicit ExpressionRules(Modes modes) : Rules(WithVariants()), modes_(modes) {}

  Modes modes() const { return modes_; }

  Oid LiteralType(const ast::Constant& literal) const override;
  const expr::Cast* FindCast(Oid source, Oid target) const override;
  Status AdaptOperands(binder::TypeRules& types, std::string_view name, expr::ExprPtr* left,
                       expr::ExprPtr* right) const override;
  Result<const expr::Operator*> FindOperator(const binder::Resolver& resolver,
                                             const binder::OperatorQuery& query) const override;
  bool TakesFirstFunction() const override { return true; }
  Result<Oid> CommonType(const binder::TypeRules& types, std::span<const SqlType> all,
                         std::span<const int> locations, std::string_view construct) const override;
  Result<expr::ExprPtr> Condition(binder::TypeRules& types, expr::ExprPtr value,
                                  std::string_view construct) const override;

  expr::ExprPtr ConditionOfWrite(binder::TypeRules& types, expr::ExprPtr condition) const override;
  expr::ExprPtr RecursionLimit(binder::TypeRules& types) const override;

  std::string_view schema() const override { return "mysql"; }
  Oid text_collation() const override;
  bool MakesCall(std::string_view name) const override;
  Result<expr::ExprPtr> MakeCall(binder::TypeRules& types, std::string_view name,
                                 std::vector<expr::ExprPtr> arguments, int location) const override;
  Result<expr::ExprPtr> MakeOperator(binder::TypeRules& types, std::string_view name,
                                     expr::ExprPtr* left, expr::ExprPtr* right,
                                     int location) const override;
  expr::ExprPtr FinishChoice(expr::ExprPtr choice) const override;
  SqlType TypeOverRows(std::string_view name, std::span<const expr::ExprPtr> arguments,
                       Oid result) const override;
  Result<expr::ExprPtr> SortValue(binder::TypeRules& types, expr::ExprPtr value) const override;
  Result<expr::ExprPtr> ForParameter(binder::TypeRules& types, expr::ExprPtr value,
                                     std::string_view declared) const override;
  Result<expr::ExprPtr> ForComputedColumn(binder::TypeRules& types, expr::ExprPtr value,
                                          SqlType type, std::string_view column) const override;
  SqlType WidenForRecursion(SqlType type) const override;

 protected:
  // The value before a column of the type takes it. A number gets all digits of a quotient, and a
  // division by zero is an error where the modes say so.
  expr::ExprPtr ForColumn(binder::TypeRules& types, expr::ExprPtr value, Oid type) const;

 private:
  // The same types under these rules, whatever text is being bound.
  binder::TypeRules Own(binder::TypeRules& types) const {
    return {types.lookup(), &types.format(), &types.parameters(), *this};
  }

  const Modes modes_;
};

// For MySQL's functions in PostgreSQL's text. Lives for ever.
const ExpressionRules& DefaultExpressionRules();

}  // namespace helios::sql::mysql
