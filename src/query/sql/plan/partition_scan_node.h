#pragma once

#include <memory>
#include <string>
#include <vector>

#include "query/sql/plan/node.h"
#include "query/sql/plan/partition_map.h"

namespace helios::sql::plan {

// Reads a partitioned table: a UNION ALL whose children are the partitions that planning left. When
// it opens it may leave out more of them. All children have the ids of this node.
struct PartitionScanNode : SetOperationNode {
  // The table itself, or a partition that is partitioned again.
  struct Level {
    std::shared_ptr<const PartitionMap> map;
    // What the scan asks of the key, as ScanNode::bounds has it; empty: nothing.
    std::vector<ScanNode::Bound> bounds;
    std::vector<PartitionPlace> next;  // By partition. Leaves are numbers of children.
  };
  std::vector<Level> levels;  // Empty: all children are read.
};

// Null when the node is another one.
inline const PartitionScanNode* AsPartitionScan(const Node& node) {
  return node.kind == NodeKind::kSetOperation ? dynamic_cast<const PartitionScanNode*>(&node)
                                              : nullptr;
}
inline PartitionScanNode* AsPartitionScan(Node& node) {
  return node.kind == NodeKind::kSetOperation ? dynamic_cast<PartitionScanNode*>(&node) : nullptr;
}

}  // namespace helios::sql::plan
