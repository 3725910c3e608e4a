// The procedures with which ODBC and JDBC drivers ask about tables and types: sp_tables,
// sp_columns and the like.
#pragma once

#include <optional>
#include <string_view>

namespace helios::tsql {

// Written in T-SQL over the views of `sys`, and run as a user's procedure is.
struct CatalogProcedure {
  std::string_view parameters;  // "@table_name nvarchar(384) = NULL, ..."
  std::string_view body;
};

// `name`: in lower case, without a schema. Thread safety: any thread. The texts live for ever.
std::optional<CatalogProcedure> FindCatalogProcedure(std::string_view name);

}  // namespace helios::tsql
