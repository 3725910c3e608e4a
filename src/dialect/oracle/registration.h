#pragma once

#include "dialect/oracle/oracle.h"
#include "dialect/oracle/procedural/parser/stored.h"
#include "query/sql/dialect_registry.h"

namespace helios::sql::dialect::oracle {

inline constexpr CatalogMarks kMarks = {.dialect = "Oracle",
                                        .rules_schema = kFormulaSchema,
                                        .view_option = kViewOption,
                                        .view_option_is_query = true,
                                        .views_bind_late = true,
                                        .default_on_null = kOnNullMark,
                                        .routine_prefix = plsql::kRoutineMark,
                                        .date_result = plsql::kDateResult};

// Hands the dialect to the engine. Requires: as RegisterDialect.
void Register();

}  // namespace helios::sql::dialect::oracle
