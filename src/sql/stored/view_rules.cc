#include "sql/stored/view_rules.h"

#include "sql/dialect/databricks/databricks.h"
#include "sql/dialect/mysql/rules.h"
#include "sql/dialect/oracle/oracle.h"
#include "sql/dialect/snowflake/snowflake.h"
#include "sql/dialect/tsql/tsql.h"
#include "sql/stored/warehouse_tables.h"

namespace helios::sql {

const binder::Rules& RulesOfView(const catalog::Table& view) {
  if (view.options.contains(kSnowflakeQueryOption)) return Snowflake().rules(Modes());
  if (view.options.contains(kDatabricksQueryOption)) return Databricks().rules(Modes());
  if (view.options.contains(dialect::tsql::kViewOption)) return dialect::tsql::RulesOf();
  if (view.options.contains(dialect::oracle::kViewOption)) return dialect::oracle::RulesOf();
  return view.options.contains(kMySqlQueryOption) ? mysql::RulesOf(Modes())
                                                  : binder::PostgreSqlRules();
}

}  // namespace helios::sql
