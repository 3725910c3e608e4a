// The names that Databricks has for types.
#pragma once

#include "dialect/common/parser/parser.h"
#include "dialect/common/statements/statements.h"
#include "dialect/databricks/registration.h"

namespace helios::sql::dialect::databricks {

// A type as it is written, as the type of PostgreSQL that holds its values.
ast::TypeName ReadType(Parser& parser);
// The same with what a column keeps of the written name: "struct<a:int,b:array<string>>".
warehouse::ColumnType ReadColumnType(Parser& parser);

inline constexpr warehouse::System kSystem = {.is_snowflake = false,
                                              .read_type = ReadColumnType,
                                              .dialect = kMarks.dialect,
                                              .rules_schema = kMarks.rules_schema};

}  // namespace helios::sql::dialect::databricks
