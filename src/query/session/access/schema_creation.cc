#include "query/session/access/schema_creation.h"

#include "common/catalog/objects.h"
#include "query/session/access/privileges.h"

namespace helios::compute {

Status RequireCreate(SessionCatalog& catalog, Oid oid) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  const catalog::Schema* schema = snapshot->FindSchema(oid);
  if (schema == nullptr || oid == catalog.temporary_schema() ||
      HasPrivilege(*snapshot, catalog.role(), *schema,
                   static_cast<catalog::PrivilegeMask>(catalog::Privilege::kCreate))) {
    return Status::Ok();
  }
  return PermissionDenied(*schema);
}

}  // namespace helios::compute
