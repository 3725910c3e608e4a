#pragma once

#include "common/catalog/cast.h"
#include "query/session/session_catalog.h"

namespace helios::compute {

// 2BP01 when a view, or an expression of a table, index or domain, has a meaning only with the
// cast. Their text is bound anew for each catalog, so that without it they would be broken.
Status CheckUnused(SessionCatalog& catalog, const catalog::Cast& cast);

}  // namespace helios::compute
