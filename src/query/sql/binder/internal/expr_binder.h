#pragma once

#include <string>
#include <vector>

#include "query/sql/binder/internal/bind_context.h"

namespace helios::sql::binder {

// Binds expressions that stand in one query, a function for each syntactic form.
class ExprBinder {
 public:
  ExprBinder(BindContext& context, QueryScope& scope)
      : context_(context), types_(context.types()), scope_(scope) {}

  Result<ExprPtr> Bind(const ast::Expr& expr);
  // The value after the first steps of the expression.
  Result<ExprPtr> BindSteps(const ast::Indirection& expr, size_t step_count);

 private:
  // --- bind_expr.cc
  Result<ExprPtr> BindOperatorExpr(const ast::Operator& op);
  Result<ExprPtr> BindLike(const ast::Like& like);
  Result<ExprPtr> BindBetween(const ast::Between& between);
  Result<ExprPtr> BindQuantified(const ast::Quantified& quantified);
  Result<ExprPtr> BindIsDistinct(const ast::IsDistinct& expr);
  Result<ExprPtr> BindNullIf(const ast::NullIf& expr);
  Result<ExprPtr> BindBooleanExpr(const ast::Boolean& expr);
  Result<ExprPtr> BindNullTest(const ast::NullTest& test);
  Result<ExprPtr> BindBooleanTest(const ast::BooleanTest& test);
  Result<std::vector<ExprPtr>> BindAll(const ast::ExprList& list);
  // The fields of a row, in which `t.*` stands for several.
  Result<std::vector<ExprPtr>> BindFields(const ast::Row& row);

  // --- bind_expr_forms.cc
  Result<ExprPtr> BindIn(const ast::In& in);
  // Rows, and lists whose items have no common type, become comparisons one by one.
  Result<ExprPtr> CompareEach(const ast::In& in, ExprPtr operand, std::vector<ExprPtr> items);
  Result<ExprPtr> BindCase(const ast::Case& expr);
  Result<ExprPtr> BindCoalesce(const ast::Coalesce& expr);
  Result<ExprPtr> BindMinMax(const ast::MinMax& expr);
  // Brings the arguments to one type. `construct` is named in errors.
  Result<std::vector<ExprPtr>> BindArms(const ast::ExprList& args, const char* construct);
  Result<ExprPtr> BindCast(const ast::Cast& cast);
  Result<ExprPtr> BindCollate(const ast::Collate& collate);
  // `target`: the array type that a cast around it asks for; may be invalid.
  Result<ExprPtr> BindArray(const ast::Array& array, SqlType target);
  Result<ExprPtr> BindRow(const ast::Row& row);
  Result<ExprPtr> BindIndirection(const ast::Indirection& expr);
  // Applies the subscripts from step `*at` on, and moves that behind them.
  Result<ExprPtr> BindSubscripts(const ast::Indirection& expr, ExprPtr container, size_t* at);
  Result<ExprPtr> BindCharOfName(ExprPtr name, const ast::Expr& position);

  BindContext& context_;
  TypeRules& types_;
  QueryScope& scope_;
};

// --- forms that see no columns (bind_literal.cc)
Result<ExprPtr> BindConstant(BindContext& context, const ast::Constant& constant);
Result<ExprPtr> BindParameter(BindContext& context, const ast::Parameter& parameter);
// CURRENT_DATE, USER and the like.
Result<ExprPtr> BindSqlValue(BindContext& context, const ast::SqlValue& value);

// --- sub-selects in expressions (bind_subquery.cc)
Result<ExprPtr> BindSubquery(BindContext& context, const ast::Subquery& subquery,
                             QueryScope& scope);
// ROW(...) `op` (SELECT ...)
Result<ExprPtr> CompareWithSubquery(BindContext& context, const std::string& op,
                                    const ast::Row& left, const ast::Subquery& subquery,
                                    int location, QueryScope& scope);
// The columns of a sub-select that gives one row at most, as values: fields of a record that it
// makes.
Result<std::vector<ExprPtr>> BindSubqueryFields(BindContext& context, const ast::Subquery& subquery,
                                                QueryScope& scope);

}  // namespace helios::sql::binder
