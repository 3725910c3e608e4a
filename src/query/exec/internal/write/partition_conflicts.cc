// ON CONFLICT DO NOTHING against the keys that a partition has for itself.
#include <algorithm>

#include "query/exec/internal/write/exclusion.h"
#include "query/exec/internal/write/partition_writer.h"

namespace helios::exec {

namespace {

// As FindHolders numbers them.
std::vector<int32_t> OwnKeysOf(const plan::WriteTarget& table,
                               const plan::PartitionTargets::Leaf& leaf) {
  std::vector<int32_t> keys;
  if (table.layout->key_columns.empty() && !leaf.target->layout->key_columns.empty())
    keys.push_back(-1);
  for (int32_t i = 0; i < std::ssize(leaf.target->indexes); ++i) {
    const plan::IndexTarget& index = leaf.target->indexes[i];
    if (index.layout->unique && !index.deferrable && std::ranges::count(leaf.indexes, i) == 0)
      keys.push_back(i);
  }
  return keys;
}

}  // namespace

bool HasKeysOfPartitions(const plan::WriteTarget& target) {
  return target.partitions != nullptr &&
         std::ranges::any_of(target.partitions->leaves, [&](const auto& leaf) {
           return HasExclusion(*leaf.target) || !OwnKeysOf(target, leaf).empty();
         });
}

Status PartitionWriter::FindExcluded(std::optional<int32_t> arbiter, const Chunk& rows,
                                     std::vector<bool>* drop) {
  if (arbiter.has_value() || rows.row_count() != 1) return Status::Ok();
  std::vector<uint32_t> leaves;
  HELIOS_TRY(Route(rows, &leaves));
  HELIOS_TRY(TableWriter* const writer, WriterOf(leaves[0]));
  const Chunk row = ToLeaf(rows, Split(leaves).front());
  for (const int32_t key : OwnKeysOf(target(), partitions_.leaves[leaves[0]])) {
    Keys holders;
    Keys values;
    HELIOS_TRY(writer->FindHolders(key, row, std::nullopt, &holders, &values));
    if (!values[0].empty() && !holders[0].empty()) (*drop)[0] = true;
  }
  return writer->FindExcluded(arbiter, row, drop);
}

}  // namespace helios::exec
