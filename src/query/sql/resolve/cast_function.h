#pragma once

#include "common/catalog/cast.h"
#include "query/sql/resolve/type_rules.h"

namespace helios::sql::binder {

// A cast of a user as FindPath tells of it: its context alone. The result lives forever.
const expr::Cast* DescribeCast(const catalog::Cast& cast);

// The value converted by the function of a user's cast. Requires: the value is of the source's
// type, or of a domain over it.
Result<ExprPtr> CallCastFunction(const TypeRules& types, const catalog::Cast& cast, ExprPtr value,
                                 SqlType target, bool is_explicit);

}  // namespace helios::sql::binder
