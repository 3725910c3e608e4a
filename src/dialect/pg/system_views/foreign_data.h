// The system tables about foreign tables, their servers, wrappers and user mappings.
#pragma once

#include "dialect/pg/system_views/row_builder.h"
#include "query/session/session_catalog.h"

namespace helios::compute {

Status FillPgForeignDataWrapper(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgForeignServer(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgForeignTable(SessionCatalog& catalog, SystemRowBuilder& rows);
// Closed to all but superusers: it has passwords.
Status FillPgUserMapping(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgUserMappings(SessionCatalog& catalog, SystemRowBuilder& rows);

}  // namespace helios::compute
