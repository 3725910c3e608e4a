#pragma once

#include "dialect/pg/system_views/system_catalog.h"

namespace helios::compute {

Status FillPgReplicationSlots(SessionCatalog& catalog, SystemRowBuilder& rows);

}  // namespace helios::compute
