// What statements have cost: pg_stat_statements and the views beside it.
#pragma once

#include "dialect/pg/system_views/row_builder.h"
#include "query/session/session_catalog.h"

namespace helios::compute {

Status FillPgStatStatements(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgStatStatementsInfo(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillSlowStatements(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgStatBgwriter(SessionCatalog& catalog, SystemRowBuilder& rows);

}  // namespace helios::compute
