#pragma once

#include "common/base/status.h"
#include "common/catalog/objects.h"
#include "query/session/session_catalog.h"
#include "query/sql/plan/plan.h"

namespace helios::compute {

// Whether policies restrict what the current role sees of the table. 42501 with SET row_security =
// off, whose user wants an error rather than some of the rows.
Result<bool> IsRestricted(SessionCatalog& catalog, const catalog::Table& table);

// That error, if there is one, for a plan that was made for `role`.
Status CheckRowSecurity(SessionCatalog& catalog, const sql::plan::Plan& plan, Oid role);

// 0A000 where rows reach the table without a look at its policies, as COPY FROM does it.
Status RefuseCopyTo(SessionCatalog& catalog, const catalog::Table& table);

}  // namespace helios::compute
