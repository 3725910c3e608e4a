// A partitioned table as writers see it.
#pragma once

#include <functional>
#include <memory>

#include "query/sql/plan/partition_targets.h"
#include "query/sql/planner.h"

namespace helios::sql {

// `build` makes the target of a partition that holds rows, apart from one that the statement may
// write directly.
Result<std::shared_ptr<const plan::PartitionTargets>> MakePartitionTargets(
    const catalog::Table& table, const plan::WriteTarget& target, PlannerContext& context,
    const std::function<Result<plan::WriteTarget*>(const catalog::Table&)>& build);

// The target of a table for rows that a statement reaches by naming another one: without triggers
// for each statement. Always a new one.
Result<plan::WriteTarget*> BuildPartTarget(const catalog::Table& table, plan::Plan& plan,
                                           PlannerContext& context);

// The partitions below the table that hold rows, in the order in which they are read.
std::vector<const catalog::Table*> LeavesOf(const catalog::Table& table,
                                            const catalog::Snapshot& snapshot);

// A finished plan node that gives the rows of `scans`, one finished scan for each of the leaves, as
// the table has them: its columns, then the row key. `shape`: what such a scan of it would be.
plan::NodePtr JoinPartitions(const catalog::Table& table,
                             const std::vector<const catalog::Table*>& leaves,
                             std::vector<plan::NodePtr> scans, const plan::Node& shape);

// The prefix of row keys and such a key as an expression over the partition's `row_key`.
expr::ExprPtr MakePartitionRowKey(const catalog::Table& partition, expr::ExprPtr row_key);

}  // namespace helios::sql
