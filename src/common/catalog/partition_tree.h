// A partitioned table, its partitions, and theirs.
#pragma once

#include <vector>

#include "common/catalog/snapshot.h"

namespace helios::catalog {

// The tables that the table is a part of, the nearest first; none for what is no partition.
std::vector<const Table*> PartitionAncestors(const Snapshot& snapshot, const Table& table);

// The table and all below it, each before its own partitions.
std::vector<const Table*> PartitionTree(const Snapshot& snapshot, const Table& table);

// Whether two snapshots have the same objects for the table and all below it: partitions, or those
// that inherit from it.
bool IsSameTree(const Snapshot& before, const Snapshot& now, Oid table);

// The column that has in `partition` the name that the column has in `above`. Requires: the one is
// a partition of the other, or about to become one.
int16_t ColumnInPartition(const Table& above, int16_t column, const Table& partition);

// The partition's index that belongs to an index of the table above it; null: it has none.
const Index* IndexInPartition(const Snapshot& snapshot, Oid index, const Table& partition);

}  // namespace helios::catalog
