#pragma once

#include "dialect/pg/system_views/system_catalog.h"

namespace helios::compute {

// Rows of pg_operator: those that users made.
void AddUserOperators(const catalog::Snapshot& snapshot, SystemRowBuilder& rows);

}  // namespace helios::compute
