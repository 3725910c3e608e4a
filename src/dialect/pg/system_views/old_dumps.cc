#include "dialect/pg/system_views/old_dumps.h"

#include "query/session/session_catalog.h"
#include "query/session/session_state.h"
#include "query/session/settings/postgresql_version.h"

namespace helios::compute {

Status RefuseInOldDump(SessionCatalog& catalog, std::string_view what) {
  const Settings& settings = catalog.state().settings();
  const std::string& client = settings.Raw("application_name");
  if (IsVersion18(settings) || (client != "pg_dump" && client != "pg_dumpall")) return Status::Ok();
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("a dump at version 15 cannot hold {}", what)
      .Hint("Run ALTER SYSTEM SET postgresql_version = 18, and use the tools of PostgreSQL 18.");
}

}  // namespace helios::compute
