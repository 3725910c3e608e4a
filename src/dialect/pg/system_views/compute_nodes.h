#pragma once

#include "dialect/pg/system_views/system_catalog.h"

namespace helios::compute {

// helios_sql_servers: the servers that take clients.
Status FillComputeNodes(SessionCatalog& catalog, SystemRowBuilder& rows);

}  // namespace helios::compute
