// Calls of operators and functions on operands that are bound already.
#pragma once

#include <string>
#include <vector>

#include "query/sql/binder/internal/bind_context.h"
#include "query/sql/plan/node.h"

namespace helios::sql::binder {

// The name that an expression has for its operator. Comparisons of geometric types have their full
// one: they compare areas or lengths, and take what is near for the same. So no rule that relies on
// = or < to be a type's equality or order may find them by name. Operators of other dialects keep
// their schema for the same reason.
std::string NameInExpression(const expr::Operator& op);

// `left` null: a prefix operator. `written`: where the user wrote the operator itself, which may be
// one that a user made; null: only those of the server are looked at.
Result<ExprPtr> MakeOperator(BindContext& context, const std::string& op, ExprPtr left,
                             ExprPtr right, int location, const ast::Expr* written = nullptr);
// Compares two rows of as many fields, from left to right.
Result<ExprPtr> MakeRowComparison(BindContext& context, const std::string& op,
                                  std::vector<ExprPtr> left, std::vector<ExprPtr> right,
                                  int location);
// A call of a built-in function.
Result<ExprPtr> MakeFunction(BindContext& context, const std::string& name,
                             std::vector<ExprPtr> arguments, int location);

// The operator that a name means, perhaps with a schema, as the registry lists it. One that a user
// made keeps its schema: "public.===". So does one of another dialect, which may have the name and
// the types of PostgreSQL's: "mysql./".
Result<std::string> OperatorName(BindContext& context, const ast::NameList& op, int location);

// A call whose function is known.
struct ResolvedCall {
  Callable callable;
  std::vector<ExprPtr> arguments;  // Coerced, defaults added.
  std::vector<SqlType> types;      // Of the arguments as coerced.
  Oid result = kInvalidOid;
};
// Brings the arguments to the form that the function takes: adds defaults, casts them, and gathers
// variadic ones into an array.
Status CoerceArguments(BindContext& context, ResolvedCall* call, int location);
ExprPtr MakeScalarCall(const TypeRules& types, ResolvedCall call, int location);

// 42883 when values of the type cannot be told apart, as DISTINCT, GROUP BY and UNION must.
Status RequireEquality(TypeRules& types, Oid type, int location = -1);

// The expression as a key of ORDER BY, sorted as `item` says. 42883 for a type without order.
Result<plan::SortKey> MakeSortKey(TypeRules& types, ExprPtr expr, const ast::SortItem& item);

std::vector<ExprPtr> CloneAll(std::span<const ExprPtr> values);

}  // namespace helios::sql::binder
