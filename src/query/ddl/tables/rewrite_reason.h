#pragma once

#include "common/catalog/objects.h"
#include "query/session/session_catalog.h"
#include "query/sql/ast/alter.h"

namespace helios::compute {

// Whether values of the type have to pass conditions of a domain.
bool HasConditions(const catalog::Snapshot& snapshot, Oid type);

// Whether PostgreSQL would write a table anew for ALTER COLUMN ... TYPE. HeliosDB always does, but
// event triggers of table_rewrite are told of what PostgreSQL does.
bool ChangesValues(SessionCatalog& catalog, const catalog::Column& column, SqlType type,
                   const sql::ast::AlterCommand& command);

}  // namespace helios::compute
