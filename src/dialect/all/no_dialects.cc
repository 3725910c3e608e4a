// PostgreSQL's dialect alone. Under its rules, the views and routines of the others would give
// wrong answers, so their marks stay known.
#include "dialect/all/dialects.h"
#include "dialect/databricks/registration.h"
#include "dialect/db2/registration.h"
#include "dialect/mysql/registration.h"
#include "dialect/oracle/registration.h"
#include "dialect/pg/library.h"
#include "dialect/snowflake/registration.h"
#include "dialect/tsql/registration.h"

namespace helios::sql {

void RegisterDialects() {
  for (const CatalogMarks& marks :
       {dialect::snowflake::kMarks, dialect::databricks::kMarks, dialect::tsql::kMarks,
        dialect::oracle::kMarks, dialect::db2::kMarks, mysql::kMarks}) {
    RegisterDialect({.marks = marks});
  }
}

const compute::SystemLibrary& SystemLibraryOfDialects() { return compute::PostgreSqlLibrary(); }

}  // namespace helios::sql
