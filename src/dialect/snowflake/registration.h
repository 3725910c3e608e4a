#pragma once

#include "dialect/common/view_options.h"
#include "dialect/snowflake/parser/query_readers.h"
#include "query/sql/dialect_registry.h"

namespace helios::sql::dialect::snowflake {

inline constexpr CatalogMarks kMarks = {.dialect = "Snowflake",
                                        .rules_schema = kFormulaSchema,
                                        .view_option = kSnowflakeQueryOption,
                                        .view_option_is_query = true,
                                        .views_bind_late = true};

// Hands the dialect to the engine. Requires: as RegisterDialect.
void Register();

}  // namespace helios::sql::dialect::snowflake
