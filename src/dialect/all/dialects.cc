#include "dialect/all/dialects.h"

#include "dialect/common/functions/kernels/families.h"
#include "dialect/databricks/registration.h"
#include "dialect/db2/registration.h"
#include "dialect/mysql/functions/library.h"
#include "dialect/mysql/registration.h"
#include "dialect/oracle/registration.h"
#include "dialect/pg/library.h"
#include "dialect/snowflake/registration.h"
#include "dialect/tsql/registration.h"

namespace helios::sql {

void RegisterDialects() {
  expr::RegisterFunctions(expr::WarehouseFunctions);
  dialect::snowflake::Register();
  dialect::databricks::Register();
  dialect::tsql::Register();
  dialect::oracle::Register();
  dialect::db2::Register();
  mysql::Register();
}

const compute::SystemLibrary& SystemLibraryOfDialects() {
  static const auto* const library = new compute::MySqlLibrary(compute::PostgreSqlLibrary());
  return *library;
}

}  // namespace helios::sql
