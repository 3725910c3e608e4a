#include "dialect/all/dialects.h"

#include "dialect/mysql/library.h"
#include "dialect/pg/library.h"
#include "expr/internal/warehouse_families.h"
#include "sql/dialect/databricks/registration.h"
#include "sql/dialect/mysql/registration.h"
#include "sql/dialect/oracle/registration.h"
#include "sql/dialect/snowflake/registration.h"
#include "sql/dialect/tsql/registration.h"

namespace helios::sql {

void RegisterDialects() {
  expr::RegisterFunctions(expr::WarehouseFunctions);
  dialect::snowflake::Register();
  dialect::databricks::Register();
  dialect::tsql::Register();
  dialect::oracle::Register();
  mysql::Register();
}

const compute::SystemLibrary& SystemLibraryOfDialects() {
  static const auto* const library = new compute::MySqlLibrary(compute::PostgreSqlLibrary());
  return *library;
}

}  // namespace helios::sql
