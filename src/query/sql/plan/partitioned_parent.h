#pragma once

#include <memory>
#include <string>
#include <vector>

#include "query/sql/plan/partition_map.h"
#include "query/sql/plan/write_nodes.h"

namespace helios::sql::plan {

// The layout of a partitioned table that a foreign key points to, with the partitions that hold its
// rows. The columns of the partition key are part of every unique key, so that a key tells the
// partition. The unique indexes of all partitions have their parts in the same order.
struct PartitionedParent : hidb::TableLayout {
  // The table itself, or a partition that is partitioned again.
  struct Level {
    std::shared_ptr<const PartitionMap> map;
    // For each part of the partition key, the part of the referenced key with its column.
    std::vector<uint32_t> key_parts;
    std::vector<PartitionPlace> next;  // By partition.
  };
  struct Leaf {
    Oid table = kInvalidOid;
    std::string table_name;
    std::shared_ptr<const hidb::TableLayout> layout;
    std::shared_ptr<const hidb::IndexLayout> index;  // Null: the primary key.
  };
  std::vector<Level> levels;  // The first is the table.
  std::vector<Leaf> leaves;
};

// Null: the parent has no partitions.
inline const PartitionedParent* PartitionsOf(const ReferenceTarget& reference) {
  const bool is_stored = reference.parent_layout->space != 0;
  return is_stored ? nullptr : static_cast<const PartitionedParent*>(reference.parent_layout.get());
}

}  // namespace helios::sql::plan
