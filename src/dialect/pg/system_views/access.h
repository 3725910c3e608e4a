#pragma once

#include "dialect/pg/system_views/system_catalog.h"
#include "query/session/session_catalog.h"

// Generators of the system tables about what roles and sessions begin with, and what they may set
// and see.
namespace helios::compute {

Status FillPgDbRoleSetting(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgDefaultAcl(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgParameterAcl(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgPolicy(SessionCatalog& catalog, SystemRowBuilder& rows);

}  // namespace helios::compute
