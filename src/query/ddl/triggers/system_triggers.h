#pragma once

#include "query/session/session_catalog.h"

namespace helios::compute {

// ENABLE and DISABLE TRIGGER ALL reach what keeps the table's foreign keys and deferrable
// constraints. 42501 unless there is none, or the current role is a superuser.
Status RequireSystemTriggers(SessionCatalog& catalog, const catalog::Table& table);

}  // namespace helios::compute
