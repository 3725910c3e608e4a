// The privilege MAINTAIN.
#pragma once

#include "common/catalog/object_kinds.h"
#include "query/session/access/privileges.h"
#include "query/session/session_catalog.h"
#include "query/session/settings/postgresql_version.h"

namespace helios::compute {

// 42501 unless the current role may run VACUUM, ANALYZE, CLUSTER, REINDEX or REFRESH on the table,
// or on that of the index.
inline Status RequireMaintain(SessionCatalog& catalog, const catalog::Object& relation) {
  const auto snapshot = catalog.Current();
  const catalog::Object* const table = snapshot->Find(catalog::TableOf(relation));
  const bool may = HasPrivilege(*snapshot, catalog.role(), table != nullptr ? *table : relation,
                                catalog::MaskOf(catalog::Privilege::kMaintain));
  return may ? Status::Ok() : MustBeOwner(relation);
}

// What ALL stands for among the privileges of a kind. At version 15, GRANT leaves MAINTAIN out.
inline catalog::PrivilegeMask MeantByAll(SessionCatalog& catalog, catalog::PrivilegeMask all,
                                         bool is_grant) {
  if (!is_grant || IsVersion18(catalog.state().settings())) return all;
  return all & ~catalog::MaskOf(catalog::Privilege::kMaintain);
}

}  // namespace helios::compute
