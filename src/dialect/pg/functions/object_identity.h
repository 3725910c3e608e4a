#pragma once

#include <memory>

#include "common/catalog/snapshot.h"
#include "query/ddl/objects/object_address.h"
#include "query/ddl/objects/object_identity.h"
#include "query/session/session_catalog.h"

namespace helios::compute {

// As the object is in the snapshot.
ObjectIdentity IdentifyObject(SessionCatalog& catalog,
                              std::shared_ptr<const catalog::Snapshot> snapshot,
                              const ObjectAddress& address);

}  // namespace helios::compute
