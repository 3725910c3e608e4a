// Where the rows of a partitioned table are written.
#pragma once

#include <string>
#include <unordered_map>
#include <vector>

#include "query/sql/plan/partition_map.h"
#include "query/sql/plan/write_nodes.h"

namespace helios::sql::plan {

// The partitions below a table, or a table and those that inherit from it. Immutable. Lifetime:
// that of the plan, whose targets it names.
struct PartitionTargets {
  // The table itself, or a partition that is partitioned again.
  struct Level {
    std::string schema_name, table_name;
    std::shared_ptr<const PartitionMap> map;
    std::vector<expr::ExprPtr> keys;  // Over the columns of the table that is written.
    std::vector<std::string> key_names;
    std::vector<PartitionPlace> next;  // By partition.
  };
  // A partition that holds rows.
  struct Leaf {
    const WriteTarget* target = nullptr;  // Owned by Plan::write_targets.
    // For each of its columns the position in the target's layout. Empty: they are the same.
    std::vector<uint32_t> columns;
    // For each index of that table the partition's own, as InsertNode::arbiter counts them.
    std::vector<int32_t> indexes;
  };
  // The first is the table that is written. Empty when others inherit from that: then a new row
  // goes to the first leaf, and all others stay where they are.
  std::vector<Level> levels;
  std::vector<Leaf> leaves;
  std::unordered_map<Oid, uint32_t> leaf_of;  // By the partition's OID.
};

}  // namespace helios::sql::plan
