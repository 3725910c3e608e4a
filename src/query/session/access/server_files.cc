#include "query/session/access/server_files.h"

#include "common/base/bounded_work.h"
#include "query/session/access/predefined_roles.h"
#include "query/session/monitoring/audit_events.h"
#include "query/session/session_state.h"

namespace helios::compute {

Status SessionLookup::RequireReading() const {
  if (HasPredefinedRole(snapshot(), role_, kPgReadServerFiles)) return Status::Ok();
  return Error(ErrorCode::kInsufficientPrivilege)
      .Message(
          "must be superuser or have privileges of the pg_read_server_files role to read a file")
      .Hint("Anyone can load a file of the client with psql's \\copy command.");
}

Result<std::shared_ptr<const files::Table>> SessionLookup::OpenFiles(files::Request request) const {
  HELIOS_TRY(RequireReading());
  const UnboundedScope scope;
  for (const std::string& path : request.paths) {
    HELIOS_TRY(AuditFile(
        state_, request.format == files::Format::kCsv ? "read_csv" : "read_parquet", path));
  }
  request.canceled = &state_.canceled();
  return files::OpenTable(request);
}

}  // namespace helios::compute
