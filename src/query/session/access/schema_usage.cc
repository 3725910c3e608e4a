#include "query/session/access/schema_usage.h"

#include "common/catalog/objects.h"
#include "query/session/session_catalog.h"

namespace helios::compute {

Status RequireTypeUsage(SessionCatalog& catalog, Oid type) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  const catalog::UserType* found = snapshot->FindUserType(type);
  // A table's row type is open to everybody.
  if (found == nullptr || found->relation != kInvalidOid ||
      HasPrivilege(*snapshot, catalog.role(), *found,
                   static_cast<catalog::PrivilegeMask>(catalog::Privilege::kUsage))) {
    return Status::Ok();
  }
  return PermissionDenied(*found);
}

Status CheckSchemas(SessionCatalog& catalog, const std::vector<sql::plan::PrivilegeNeed>& needs) {
  std::vector<sql::plan::PrivilegeNeed> schemas;
  for (const sql::plan::PrivilegeNeed& need : needs) {
    if (catalog.Current()->FindSchema(need.object) != nullptr) schemas.push_back(need);
  }
  return catalog.CheckPrivileges(schemas);
}

Status CheckCalls(SessionCatalog& catalog, const std::vector<sql::plan::PrivilegeNeed>& needs) {
  std::vector<sql::plan::PrivilegeNeed> calls;
  for (const sql::plan::PrivilegeNeed& need : needs) {
    if (need.privilege == catalog::Privilege::kExecute) calls.push_back(need);
  }
  return catalog.CheckPrivileges(calls);
}

}  // namespace helios::compute
