#pragma once

#include <vector>

#include "query/sql/plan/node_base.h"

namespace helios::sql::optimizer {

// Which columns of a node somebody reads, by position.
using Used = std::vector<bool>;

// Those of each child, if `used` are those of the node. Of a finished plan.
std::vector<Used> UsedOfChildren(const plan::Node& node, const Used& used);

}  // namespace helios::sql::optimizer
