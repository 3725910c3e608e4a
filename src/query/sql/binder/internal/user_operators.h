// Operators that users made: CREATE OPERATOR.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "query/sql/binder/internal/bind_context.h"

namespace helios::sql::binder {

// Those that a name means, either "===" by the search path or "public.===", as the registry would
// list them, but for their functions. Names lie in the snapshot.
std::vector<expr::Operator> UserOperatorsNamed(const catalog::CatalogTypeLookup& lookup,
                                               std::string_view name);

// A call of the user's operator that fits the operands best. Null, with the operands as they were:
// one of the server fits better, or users have none of this name. 42883 when nothing fits.
Result<ExprPtr> MakeUserOperator(BindContext& context, const std::string& name, ExprPtr* left,
                                 ExprPtr* right, const ast::Expr& written);

}  // namespace helios::sql::binder
