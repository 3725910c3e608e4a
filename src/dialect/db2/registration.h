#pragma once

#include "query/sql/dialect_registry.h"

namespace helios::sql::dialect::db2 {

inline constexpr CatalogMarks kMarks = {
    .dialect = "DB2", .rules_schema = "pg_db2", .view_option = "db2_query"};

// Hands the dialect to the engine. Requires: as RegisterDialect.
void Register();

}  // namespace helios::sql::dialect::db2
