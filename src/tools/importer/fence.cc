#include "tools/importer/internal/fence.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/sys/clock.h"
#include "tools/importer/internal/console.h"
#include "tools/importer/internal/inventory.h"

namespace helios::importer {
namespace {

constexpr const char* kFenceFunction = R"(
CREATE SCHEMA heliosdb_fence;
CREATE FUNCTION heliosdb_fence.refuse() RETURNS trigger LANGUAGE plpgsql
SET search_path = pg_catalog, pg_temp AS $$
BEGIN
  IF current_setting('heliosdb_import.is_importer', true) IS DISTINCT FROM 'on' AND EXISTS (
      SELECT FROM pg_db_role_setting JOIN pg_database d ON d.oid = setdatabase
      WHERE setrole = 0 AND datname = current_database()
        AND 'default_transaction_read_only=on' = ANY (setconfig)) THEN
    RAISE read_only_sql_transaction USING
      MESSAGE = format('cannot execute %s: this database has moved and is read-only', TG_OP);
  END IF;
  RETURN NULL;
END $$)";

// A transaction for each statement: holding one table while waiting for another would deadlock with
// clients.
Status RunOneByOne(Site& site, const std::vector<std::string>& statements, int64_t wait_us) {
  std::string sql;
  for (const std::string& statement : statements) {
    sql += fmt::format(
        "BEGIN; SET LOCAL synchronous_commit = off; SET LOCAL lock_timeout = {}; {}; COMMIT;",
        std::max<int64_t>(wait_us / sys::kMicrosPerMilli, 1), statement);
  }
  Status status = sql.empty() ? Status::Ok() : site.Run(sql);
  if (!status.ok() && !site.connection().is_broken()) HELIOS_TRY(site.Run("ROLLBACK"));
  return status;
}

}  // namespace

Status RaiseFence(Site& site, int64_t deadline_us) {
  // One that is there may be anybody's, and its function would run as each writer.
  HELIOS_TRY(RemoveFence(site));
  HELIOS_TRY(site.Run(kFenceFunction));
  HELIOS_TRY(const std::vector<std::string> statements,
             site.Column(fmt::format(R"(
SELECT format('CREATE TRIGGER {0} BEFORE INSERT OR UPDATE OR DELETE OR TRUNCATE ON %s '
              || 'EXECUTE FUNCTION {0}.refuse()', c.oid::regclass)
FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
WHERE c.relkind IN ('r', 'p') AND {1})",
                                     kFenceName, kIsUserSchema)));
  return RunOneByOne(site, statements, deadline_us - NowUs());
}

Status RemoveFence(Site& site) {
  HELIOS_TRY(std::vector<std::string> statements,
             site.Column(fmt::format("SELECT format('DROP TRIGGER {0} ON %s', tgrelid::regclass) "
                                     "FROM pg_trigger WHERE tgname = '{0}'",
                                     kFenceName)));
  statements.push_back(fmt::format("DROP SCHEMA IF EXISTS {} CASCADE", kFenceName));
  return RunOneByOne(site, statements, 2 * sys::kMicrosPerSecond);
}

}  // namespace helios::importer
