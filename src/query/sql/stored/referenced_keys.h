#pragma once

#include <cstdint>
#include <vector>

#include "query/sql/plan/write_nodes.h"
#include "query/sql/planner.h"

namespace helios::sql {

// Fills WriteTarget::referenced_by, of the target and of all that foreign keys then write, as far
// as a write needs it. `columns`: the positions that an update sets; null: rows are deleted.
// Requires: the target is one of the plan's.
Status FollowForeignKeys(const plan::WriteTarget& target, const std::vector<uint32_t>* columns,
                         plan::Plan& plan, PlannerContext& context);
// One step of that.
Status AddReferencedBy(plan::WriteTarget* target, plan::Plan& plan, PlannerContext& context);

}  // namespace helios::sql
