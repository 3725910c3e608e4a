#pragma once

#include "query/sql/binder/internal/bind_context.h"

namespace helios::sql::binder {

// Assignment to a part of a column: an element or slice of an array, a field of a row, a path in
// jsonb. The column's new value is an expression of its old one.
class PartAssigner {
 public:
  // `name`: the column with the steps that lead to the part.
  PartAssigner(BindContext& context, const ast::AssignmentTarget& name, QueryScope& scope)
      : context_(context), types_(context.types()), name_(name), scope_(scope) {}

  // `base`, of `type`, with the part set to `value`.
  Result<ExprPtr> Assign(ExprPtr base, SqlType type, ExprPtr value) {
    return AssignFrom(0, std::move(base), type, std::move(value));
  }

 private:
  // The same for the part that the steps from `step` on lead to.
  Result<ExprPtr> AssignFrom(size_t step, ExprPtr base, SqlType type, ExprPtr value);
  Result<ExprPtr> AssignField(size_t step, ExprPtr base, SqlType type, ExprPtr value);
  Result<ExprPtr> AssignElement(size_t step, ExprPtr base, SqlType type, ExprPtr value);
  Result<ExprPtr> AssignJson(size_t step, ExprPtr base, ExprPtr value);
  Result<ExprPtr> Coerce(size_t step, SqlType type, ExprPtr value);
  Result<ExprPtr> BindSubscript(const ast::Expr& index);
  Result<ExprPtr> BindJsonKey(const ast::Expr& index);

  BindContext& context_;
  TypeRules& types_;
  const ast::AssignmentTarget& name_;
  QueryScope& scope_;
};

// 0A000: a part cannot be set to DEFAULT.
Status CheckAssignable(const ast::AssignmentTarget& name, const ast::Expr& value);

}  // namespace helios::sql::binder
