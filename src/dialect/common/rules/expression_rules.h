// What Snowflake's and Databricks' expressions mean where PostgreSQL's mean something else. Texts
// and variants become what they meet, and functions are formulas.
#pragma once

#include "dialect/common/rules/converter.h"
#include "query/sql/resolve/formula_rules.h"

namespace helios::sql::dialect::warehouse {

using Operands = std::vector<expr::ExprPtr>;

// Thread safety: any thread. Lifetime: for ever.
class ExpressionRules : public binder::FormulaRules {
 public:
  const expr::Cast* FindCast(Oid source, Oid target) const override;
  Status AdaptOperands(binder::TypeRules& types, std::string_view name, expr::ExprPtr* left,
                       expr::ExprPtr* right) const override;
  Result<Oid> CommonType(const binder::TypeRules& types, std::span<const SqlType> all,
                         std::span<const int> locations, std::string_view construct) const override;
  Result<expr::ExprPtr> Condition(binder::TypeRules& types, expr::ExprPtr value,
                                  std::string_view construct) const override;
  Result<expr::ExprPtr> Assign(binder::TypeRules& types, expr::ExprPtr value, SqlType type,
                               std::string_view column, int location) const override;
  bool AssignsArguments() const override { return true; }
  bool FollowsColumnOrder() const override { return true; }
  bool HavingSeesAliases() const override { return true; }

  Result<expr::ExprPtr> MakeCall(binder::FormulaBinder& binder, std::string_view name,
                                 Operands arguments, int location) const override;

 protected:
  explicit ExpressionRules(Vendor vendor) : vendor_(vendor) {}
  ExpressionRules(Vendor vendor, WithVariants with) : FormulaRules(with), vendor_(vendor) {}

  virtual const Formulas& formulas() const = 0;
  // Of a formula without a text, whose arguments have been converted. `name` is its first one.
  virtual Result<expr::ExprPtr> MakeOwnCall(binder::FormulaBinder& binder, std::string_view name,
                                            Operands arguments) const;
  // The elements of an array or of a jsonb, as an array.
  virtual Result<expr::ExprPtr> ToList(binder::FormulaBinder& binder, expr::ExprPtr value) const;
  virtual Result<expr::ExprPtr> ToText(binder::FormulaBinder& binder, expr::ExprPtr value) const;

  // The call of the schema's function with these arguments.
  template <typename... Arguments>
  Result<expr::ExprPtr> Call(binder::FormulaBinder& binder, std::string_view name,
                             Arguments... arguments) const {
    Operands list;
    (list.push_back(std::move(arguments)), ...);
    return MakeCall(binder, name, std::move(list), -1);
  }

 private:
  Status ConvertArguments(binder::FormulaBinder& binder, const Formula& formula,
                          Operands* arguments) const;
  Result<expr::ExprPtr> ConvertArgument(binder::FormulaBinder& binder, std::string_view kind,
                                        expr::ExprPtr value, Oid* element) const;
  Status AdaptArithmetic(const Converter& converter, std::string_view name, expr::ExprPtr* left,
                         expr::ExprPtr* right) const;

  const Vendor vendor_;
};

}  // namespace helios::sql::dialect::warehouse
