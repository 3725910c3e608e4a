#include "query/session/access/server_files.h"

#include "common/base/bounded_work.h"
#include "common/s3/client.h"
#include "query/session/access/object_stores.h"
#include "query/session/access/predefined_roles.h"
#include "query/session/monitoring/audit_events.h"
#include "query/session/session_state.h"

namespace helios::compute {

namespace {

Status RequireServerFiles(const catalog::Snapshot& snapshot, Oid role) {
  if (HasPredefinedRole(snapshot, role, kPgReadServerFiles)) return Status::Ok();
  return Error(ErrorCode::kInsufficientPrivilege)
      .Message(
          "must be superuser or have privileges of the pg_read_server_files role to read a file")
      .Hint("Anyone can load a file of the client with psql's \\copy command.");
}

}  // namespace

Result<files::FilePath> LocateObject(SessionState& state, const catalog::Snapshot& snapshot,
                                     Oid role, const std::string& url, bool writes) {
  HELIOS_TRY(s3::Location store, FindObjectStore(snapshot, role, url, writes));
  return files::FilePath{
      url, std::make_shared<s3::Client>(
               std::move(store), [&canceled = state.canceled()] { return canceled.load(); })};
}

Status SessionLookup::RequireReading() const {
  if (!ListObjectStores(snapshot(), role_).empty()) return Status::Ok();
  Status status = RequireServerFiles(snapshot(), role_);
  if (!status.ok())
    status.mutable_info().detail =
        "Files in S3 take USAGE on a foreign server of the extension s3 instead.";
  return status;
}

Result<std::shared_ptr<const files::Table>> SessionLookup::OpenFiles(files::Request request) const {
  constexpr std::string_view kFunctions[] = {"read_csv", "read_parquet", "read_json"};
  const UnboundedScope scope;
  for (files::FilePath& path : request.paths) {
    if (files::IsObjectUrl(path.text)) {
      HELIOS_TRY(path, LocateObject(state_, snapshot(), role_, path.text, /*writes=*/false));
    } else {
      HELIOS_TRY(RequireServerFiles(snapshot(), role_));
    }
    HELIOS_TRY(AuditFile(state_, kFunctions[static_cast<size_t>(request.format)], path.text));
  }
  request.canceled = &state_.canceled();
  HELIOS_TRY(std::shared_ptr<const files::Table> table, files::OpenTable(request));
  for (const files::Advice& advice : table->advice())
    state_.SendNotice(Notice::Severity::kNotice, "00000", advice.message, advice.hint);
  return table;
}

}  // namespace helios::compute
