#pragma once

#include "common/catalog/objects.h"
#include "query/session/access/privileges.h"
#include "query/session/session_catalog.h"

namespace helios::compute {

// Whether the role may name objects of the schema. Those of the system's own schemas everybody may.
inline bool MayUse(const catalog::Snapshot& snapshot, Oid role, const catalog::Schema& schema) {
  return schema.oid == catalog::kPgCatalogSchema || schema.oid == catalog::kInformationSchema ||
         HasPrivilege(snapshot, role, schema,
                      static_cast<catalog::PrivilegeMask>(catalog::Privilege::kUsage));
}

// What it takes to name a query's relations without reading them: 42501 for a closed schema.
Status CheckSchemas(SessionCatalog& catalog, const std::vector<sql::plan::PrivilegeNeed>& needs);
// What a query takes that the server makes itself, over tables that the role may read so: 42501 for
// a closed function.
Status CheckCalls(SessionCatalog& catalog, const std::vector<sql::plan::PrivilegeNeed>& needs);
// 42501 unless the current role may make something of the type, or of arrays of it.
Status RequireTypeUsage(SessionCatalog& catalog, Oid type);

}  // namespace helios::compute
