// Any bytes have a shape, whose text is bounded and whose id does not depend on the options.

#include <cstddef>
#include <cstdint>

#include "common/base/check.h"
#include "dialect/databricks/databricks.h"
#include "dialect/mysql/mysql.h"
#include "dialect/oracle/oracle.h"
#include "dialect/snowflake/snowflake.h"
#include "dialect/tsql/tsql.h"
#include "query/sql/secrets.h"
#include "query/sql/shape.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  if (size == 0) return 0;
  namespace sql = helios::sql;
  const std::array dialects = {&sql::PostgreSql(), &sql::MySql(), &sql::Snowflake(),
                               &sql::Databricks(), &sql::TSql(),  &sql::Oracle()};
  const sql::Quoting quoting = dialects[data[0] % dialects.size()]->QuotingOf({});
  const std::string_view text(reinterpret_cast<const char*>(data) + 1, size - 1);
  const helios::sql::Shape cut = sql::ShapeOf(text, quoting, {.text_bytes_max = 16});
  HELIOS_CHECK(cut.text.size() <= 16 * 12 + 4);
  HELIOS_CHECK(cut.id == sql::ShapeOf(text, quoting, {.keeps_comments = true}).id);
  HELIOS_CHECK(sql::FindSecret(text, quoting) <= text.size());
  return 0;
}
