// helios_progress: how far the plans of running statements have come.
#pragma once

#include "dialect/pg/system_views/row_builder.h"
#include "query/session/session_catalog.h"

namespace helios::compute {

// Shows the sessions whose query pg_stat_activity shows to the current role.
Status FillProgress(SessionCatalog& catalog, SystemRowBuilder& rows);

}  // namespace helios::compute
