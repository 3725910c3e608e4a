#pragma once

#include "dialect/pg/system_catalog/system_catalog.h"

namespace helios::compute {

Status FillPgReplicationSlots(SessionCatalog& catalog, SystemRowBuilder& rows);

}  // namespace helios::compute
