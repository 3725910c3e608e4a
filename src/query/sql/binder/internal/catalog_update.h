#pragma once

#include "query/sql/ast/dml.h"
#include "query/sql/binder/internal/bind_context.h"

namespace helios::sql::binder {

// The one change of a system catalog that programs count on: Rails checks its fixtures by
// `UPDATE pg_constraint SET convalidated = false` and VALIDATE CONSTRAINT. Returns a query that
// does it, with a row for each constraint. Null: it is another statement.
const ast::SelectStatement* QueryOfCatalogUpdate(BindContext& context,
                                                 const ast::UpdateStatement& update);

}  // namespace helios::sql::binder
