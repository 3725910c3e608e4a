#pragma once

#include "query/session/session_catalog.h"

namespace helios::compute {

// 42501 unless the current role may make objects in the schema, or give them a new name there. An
// owner may have lost that right.
Status RequireCreate(SessionCatalog& catalog, Oid schema);

}  // namespace helios::compute
