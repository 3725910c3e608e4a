// Partitions as the catalog has them, for plans and for people.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "query/sql/plan/partition_map.h"
#include "query/sql/planner.h"

namespace helios::sql {

// The partitions of a partitioned table, in the order of Table::partitions. Kept with the snapshot.
Result<std::shared_ptr<const plan::PartitionMap>> PartitionMapOf(const catalog::Table& table,
                                                                 const PlannerContext& context);
// The parts of the partition key, over the columns of `written` by position: of the table itself,
// or of one above it.
Result<std::vector<expr::ExprPtr>> BindPartitionKey(const catalog::Table& table,
                                                    const catalog::Table& written,
                                                    PlannerContext& context);

// For each live column of the partition the position of the column with its name in `above`, a
// table above it. Empty: the columns are the same, in the same order.
std::vector<uint32_t> ColumnsFromAbove(const catalog::Table& partition,
                                       const catalog::Table& above);

// The condition, over column names, that holds for all rows of a partition with this bound, also
// for what the tables above it ask. Never NULL. `partition` may not be one yet: its partition_of
// tells the parent.
std::string PartitionCondition(const catalog::Table& partition,
                               const catalog::PartitionBound& bound,
                               const catalog::Snapshot& snapshot, const TypeLookup& lookup);

// "FOR VALUES FROM (1) TO (10)", with values as `format` prints them.
Result<std::string> ShowPartitionBound(const catalog::PartitionKey& key,
                                       const catalog::PartitionBound& bound,
                                       const TextFormat& format);
// A part of the key: the column's name, or the expression.
std::string ShowPartitionKeyPart(const catalog::Table& table,
                                 const catalog::PartitionKey::Part& part);

}  // namespace helios::sql
