#pragma once

namespace helios::sql {

// Of a view: its query as it was written. It says whose rules the view has.
inline constexpr char kSnowflakeQueryOption[] = "snowflake_query";
inline constexpr char kDatabricksQueryOption[] = "databricks_query";

}  // namespace helios::sql
