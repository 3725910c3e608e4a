#include "query/sql/stored/partitioned_parent.h"

#include <algorithm>

#include "common/catalog/objects.h"
#include "common/catalog/partition_tree.h"
#include "query/sql/stored/partitions.h"

namespace helios::sql {

namespace {

using plan::PartitionedParent;
using plan::PartitionPlace;

class ParentMaker {
 public:
  ParentMaker(const catalog::Table& parent, const std::vector<int16_t>& key,
              PlannerContext& context, PartitionedParent* made)
      : parent_(parent), key_(key), context_(context), made_(made) {}

  Status AddLevel(const catalog::Table& table, const catalog::Index& index) {
    const size_t number = made_->levels.size();
    PartitionedParent::Level level;
    HELIOS_TRY(level.map, PartitionMapOf(table, context_));
    for (const catalog::PartitionKey::Part& part : table.partition_key->parts) {
      level.key_parts.push_back(KeyPartOf(table, part.column));
    }
    made_->levels.push_back(std::move(level));
    for (const Oid oid : table.partitions) {
      const catalog::Table& partition = *context_.snapshot->FindTable(oid);
      const catalog::Index* const own =
          catalog::IndexInPartition(*context_.snapshot, index.oid, partition);
      PartitionPlace place;  // Without the index, the key does not count there yet.
      if (own != nullptr && partition.table_kind == catalog::TableKind::kPartitioned) {
        place = {PartitionPlace::Kind::kLevel, static_cast<uint32_t>(made_->levels.size())};
        HELIOS_TRY(AddLevel(partition, *own));
      } else if (own != nullptr) {
        place = {PartitionPlace::Kind::kLeaf, static_cast<uint32_t>(made_->leaves.size())};
        made_->leaves.push_back(
            {partition.oid, partition.name, BuildTableLayout(partition, context_),
             own->storage_id == 0 ? nullptr : BuildIndexLayout(*own, partition, context_)});
      }
      made_->levels[number].next.push_back(place);
    }
    return Status::Ok();
  }

 private:
  // A unique key on expressions there is not, and so none on columns that the key lacks.
  uint32_t KeyPartOf(const catalog::Table& table, int16_t column) const {
    const std::string& name = table.FindColumn(column)->name;
    const auto part = std::ranges::find_if(
        key_, [&](int16_t number) { return parent_.FindColumn(number)->name == name; });
    HELIOS_CHECK(part != key_.end());
    return static_cast<uint32_t>(part - key_.begin());
  }

  const catalog::Table& parent_;
  const std::vector<int16_t>& key_;
  PlannerContext& context_;
  PartitionedParent* const made_;
};

}  // namespace

Result<std::shared_ptr<const hidb::TableLayout>> MakePartitionedParent(
    const catalog::Table& parent, const catalog::Index& index, const std::vector<int16_t>& key,
    PlannerContext& context) {
  auto made = std::make_shared<PartitionedParent>();
  static_cast<hidb::TableLayout&>(*made) = *BuildTableLayout(parent, context);
  HELIOS_TRY(ParentMaker(parent, key, context, made.get()).AddLevel(parent, index));
  return std::shared_ptr<const hidb::TableLayout>(std::move(made));
}

std::string KeyNameForPartition(const catalog::Table& child, const catalog::Constraint& constraint,
                                const catalog::Table& partition,
                                const catalog::Snapshot& snapshot) {
  std::string base = child.name;
  for (const int16_t column : constraint.columns) base += "_" + child.FindColumn(column)->name;
  base += "_fkey";
  const auto tree =
      catalog::PartitionTree(snapshot, *snapshot.FindTable(constraint.referenced_table));
  auto left = std::ranges::find(tree, partition.oid, &catalog::Table::oid) - tree.begin();
  std::string name;
  for (int number = 0; left > 0; ++number) {
    name = number == 0 ? base : base + std::to_string(number);
    if (child.FindConstraint(name) == nullptr) --left;
  }
  return name;
}

}  // namespace helios::sql
