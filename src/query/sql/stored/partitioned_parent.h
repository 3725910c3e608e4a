// Foreign keys that point to partitioned tables.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "query/sql/plan/partitioned_parent.h"
#include "query/sql/planner.h"

namespace helios::sql {

// `index`: that of the referenced key, whose columns are `key`.
Result<std::shared_ptr<const hidb::TableLayout>> MakePartitionedParent(
    const catalog::Table& parent, const catalog::Index& index, const std::vector<int16_t>& key,
    PlannerContext& context);

// What errors about a partition of the referenced table call the key. PostgreSQL has a constraint
// for each of them, and this is how it names these.
std::string KeyNameForPartition(const catalog::Table& child, const catalog::Constraint& constraint,
                                const catalog::Table& partition, const catalog::Snapshot& snapshot);

}  // namespace helios::sql
