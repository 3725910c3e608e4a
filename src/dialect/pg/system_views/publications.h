// The system tables of publications, and the rows of senders in pg_stat_replication.
#pragma once

#include <vector>

#include "common/catalog/publication.h"
#include "dialect/pg/system_views/row_builder.h"
#include "query/session/session_catalog.h"

namespace helios::compute {

Status FillPgPublication(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgPublicationRel(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgPublicationNamespace(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgPublicationTables(SessionCatalog& catalog, SystemRowBuilder& rows);

// The replication connections of this server (senders.cc).
void AddSenderRows(SessionCatalog& catalog, SystemRowBuilder& rows);

}  // namespace helios::compute
