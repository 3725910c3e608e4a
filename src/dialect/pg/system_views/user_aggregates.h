#pragma once

#include "common/catalog/snapshot.h"
#include "dialect/pg/system_views/system_catalog.h"

namespace helios::compute {

// The rows of pg_aggregate for the aggregates that users made.
void AddUserAggregates(const catalog::Snapshot& snapshot, SystemRowBuilder& rows);

}  // namespace helios::compute
