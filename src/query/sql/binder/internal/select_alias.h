#pragma once

#include <string>

#include "query/sql/binder/internal/bind_context.h"

namespace helios::sql::binder {

// What a name in HAVING means where it sees the select list (Rules::HavingSeesAliases): the item of
// that name. Null: there is none, or the name means a column of the input.
Result<ExprPtr> FindAlias(BindContext& context, const QueryScope& scope, const std::string& name,
                          int location);

}  // namespace helios::sql::binder
