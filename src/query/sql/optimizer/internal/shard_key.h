#pragma once

#include "query/sql/plan/node_base.h"

namespace helios::sql::optimizer {

// Has the scans of sharded tables in a finished tree know their shard key, where conditions fix it
// (ScanNode::shard_key).
void FindShardKeys(plan::Node& node);

}  // namespace helios::sql::optimizer
