#pragma once

#include "common/base/status.h"
#include "common/types/type_lookup.h"
#include "query/sql/ast/expr.h"

namespace helios::sql {

// What a statement says to get this type, with its modifiers. `lookup` may be null for a built-in
// one.
Result<ast::TypeName> NameOfType(SqlType type, const TypeLookup* lookup);

}  // namespace helios::sql
