// The type that a dialect has declared (catalog::Column::declared_type) goes with a value through
// the statement. Columns of tables have it from the catalog, and casts and variables from their
// dialect. An empty result means that the engine's type tells all. Results live as long as the
// values.
#pragma once

#include <span>
#include <string_view>

#include "query/sql/binder/internal/bind_context.h"

namespace helios::sql::binder {

std::string_view DeclaredTypeOf(BindContext& context, const expr::Expr& value);
// Of a column that takes any of these values, as those of VALUES and UNION do.
std::string_view DeclaredTypeOfAny(BindContext& context, std::span<const ExprPtr> values);
// Of an aggregate or window function with this result.
std::string_view DeclaredTypeOverRows(BindContext& context, std::string_view function,
                                      SqlType result, std::span<const ExprPtr> arguments);

}  // namespace helios::sql::binder
