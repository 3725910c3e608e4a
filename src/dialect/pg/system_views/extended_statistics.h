#pragma once

#include <string>
#include <vector>

#include "dialect/pg/system_views/row_builder.h"
#include "query/session/session_catalog.h"

namespace helios::compute {

Status FillPgStatisticExt(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgStatisticExtData(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgStatsExt(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgStatsExtExprs(SessionCatalog& catalog, SystemRowBuilder& rows);

// Keys that ANALYZE has kept, as an array of their type. Empty: one of them is no value of the type
// any more.
std::string ArrayOfKeys(SessionCatalog& catalog, SqlType type,
                        const std::vector<std::string>& keys);

}  // namespace helios::compute
