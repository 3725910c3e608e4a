#include "common/catalog/partition_tree.h"

#include <algorithm>

#include "common/catalog/inheritance.h"

namespace helios::catalog {

std::vector<const Table*> PartitionAncestors(const Snapshot& snapshot, const Table& table) {
  std::vector<const Table*> ancestors;
  for (const Table* above = snapshot.FindTable(table.partition_of); above != nullptr;
       above = snapshot.FindTable(above->partition_of)) {
    ancestors.push_back(above);
  }
  return ancestors;
}

std::vector<const Table*> PartitionTree(const Snapshot& snapshot, const Table& table) {
  std::vector<const Table*> tree = {&table};
  for (const Oid oid : table.partitions) {
    const Table* partition = snapshot.FindTable(oid);
    if (partition == nullptr) continue;
    const std::vector<const Table*> below = PartitionTree(snapshot, *partition);
    tree.insert(tree.end(), below.begin(), below.end());
  }
  return tree;
}

bool IsSameTree(const Snapshot& before, const Snapshot& now, Oid oid) {
  const Object* object = now.Find(oid);
  if (object != before.Find(oid)) return false;
  if (object == nullptr || object->kind() != ObjectKind::kTable) return true;
  const auto& table = static_cast<const Table&>(*object);
  if (table.table_kind != TableKind::kPartitioned) {
    return InheritanceTree(before, table) == InheritanceTree(now, table);
  }
  return std::ranges::all_of(table.partitions,
                             [&](Oid partition) { return IsSameTree(before, now, partition); });
}

int16_t ColumnInPartition(const Table& above, int16_t column, const Table& partition) {
  if (column == 0) return 0;
  const Column* own = partition.FindColumn(above.FindColumn(column)->name);
  HELIOS_CHECK(own != nullptr);
  return own->number;
}

const Index* IndexInPartition(const Snapshot& snapshot, Oid index, const Table& partition) {
  for (const Oid oid : partition.indexes) {
    const Index* own = snapshot.FindIndex(oid);
    if (own != nullptr && own->partition_of == index) return own;
  }
  return nullptr;
}

}  // namespace helios::catalog
