#pragma once

#include "dialect/tsql/tsql.h"
#include "query/sql/dialect_registry.h"

namespace helios::sql::dialect::tsql {

inline constexpr CatalogMarks kMarks = {.dialect = "T-SQL",
                                        .rules_schema = kFormulaSchema,
                                        .view_option = kViewOption,
                                        .views_bind_late = true,
                                        .option_prefix = kOptionPrefix,
                                        .routine_prefix = kRoutineMark,
                                        .primary_key_option = kPrimaryKeyOption};

// Hands the dialect to the engine. Requires: as RegisterDialect.
void Register();

}  // namespace helios::sql::dialect::tsql
