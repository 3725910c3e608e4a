#include "sql/stored/view_rules.h"

#include "sql/dialect/databricks/databricks.h"
#include "sql/dialect/mysql/rules.h"
#include "sql/dialect/oracle/oracle.h"
#include "sql/dialect/snowflake/snowflake.h"
#include "sql/dialect/tsql/tsql.h"
#include "sql/lexemes.h"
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

Status CheckWrittenQuery(std::string_view option, std::string_view value) {
  const Dialect* const writer = option == kSnowflakeQueryOption          ? &Snowflake()
                                : option == kDatabricksQueryOption       ? &Databricks()
                                : option == dialect::oracle::kViewOption ? &Oracle()
                                                                         : nullptr;
  if (writer == nullptr || StaysInStatement(value, writer->QuotingOf({}))) return Status::Ok();
  return Error(ErrorCode::kInvalidParameterValue)
      .Message("option \"{}\" must be one query", option);
}

}  // namespace helios::sql
