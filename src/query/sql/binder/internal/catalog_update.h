#pragma once

#include "query/sql/ast/dml.h"
#include "query/sql/binder/internal/bind_context.h"

namespace helios::sql::binder {

// The changes of system catalogs that programs count on:
// - Rails checks its fixtures by `UPDATE pg_constraint SET convalidated = false`.
// - Migrations save time by `UPDATE pg_index SET indisready`, a large write and REINDEX. Indexes
//   stay maintained here, so that changes no row.
// Returns a query that does it, with a row for each changed row. Null: it is another statement.
const ast::SelectStatement* QueryOfCatalogUpdate(BindContext& context,
                                                 const ast::UpdateStatement& update);

}  // namespace helios::sql::binder
