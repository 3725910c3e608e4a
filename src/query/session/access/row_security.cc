#include "query/session/access/row_security.h"

#include "common/catalog/row_security.h"
#include "query/session/access/privileges.h"

namespace helios::compute {

namespace {

Status WouldRestrict(const catalog::Snapshot& snapshot, const catalog::Table& table, Oid role) {
  Status refused =
      Error(ErrorCode::kInsufficientPrivilege)
          .Message("query would be affected by row-level security policy for table \"{}\"",
                   table.name);
  if (IsOwner(snapshot, role, table)) {
    refused.mutable_info().hint =
        "To disable the policy for the table's owner, use ALTER TABLE NO FORCE ROW LEVEL SECURITY.";
  }
  return refused;
}

}  // namespace

Result<bool> IsRestricted(SessionCatalog& catalog, const catalog::Table& table) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  if (!catalog::IsRestricted(*snapshot, table, catalog.role())) return false;
  if (catalog.state().settings().Bool("row_security")) return true;
  return WouldRestrict(*snapshot, table, catalog.role());
}

Status CheckRowSecurity(SessionCatalog& catalog, const sql::plan::Plan& plan, Oid role) {
  if (catalog.state().settings().Bool("row_security")) return Status::Ok();
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  // Whatever a plan reads or writes, it needs a privilege on.
  for (const sql::plan::PrivilegeNeed& need : plan.privileges) {
    const catalog::Table* table = snapshot->FindTable(need.object);
    const Oid user = need.role == kInvalidOid ? role : need.role;
    if (table != nullptr && catalog::IsRestricted(*snapshot, *table, user)) {
      return WouldRestrict(*snapshot, *table, user);
    }
  }
  return Status::Ok();
}

Status RefuseCopyTo(SessionCatalog& catalog, const catalog::Table& table) {
  HELIOS_TRY(const bool is_restricted, IsRestricted(catalog, table));
  if (!is_restricted) return Status::Ok();
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("COPY FROM not supported with row-level security")
      .Hint("Use INSERT statements instead.");
}

}  // namespace helios::compute
