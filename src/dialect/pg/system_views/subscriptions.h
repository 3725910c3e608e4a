// The system tables and views about subscriptions.
#pragma once

#include <cstdint>
#include <set>

#include "dialect/pg/system_views/system_catalog.h"

namespace helios::compute {

Status FillPgSubscription(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgSubscriptionRel(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgStatSubscription(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgStatSubscriptionStats(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgReplicationOrigin(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgReplicationOriginStatus(SessionCatalog& catalog, SystemRowBuilder& rows);
// helios_subscriptions: how far the first copy is, and the last error.
Status FillHeliosSubscriptions(SessionCatalog& catalog, SystemRowBuilder& rows);

// Their process ids, on all servers.
Result<std::set<int32_t>> FindSubscriptionWorkers(SessionCatalog& catalog);

}  // namespace helios::compute
