#pragma once

#include "query/sql/binder/internal/bind_context.h"

namespace helios::sql::binder {

// Casts of users call functions that the statement does not name. Notes what that takes, as for
// calls that are written. Call it when the whole statement is bound.
void NoteCastFunctions(BindContext& context);

}  // namespace helios::sql::binder
