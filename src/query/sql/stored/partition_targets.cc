#include "query/sql/stored/partition_targets.h"

#include <algorithm>

#include "common/catalog/objects.h"
#include "common/expr/partition_functions.h"
#include "common/types/codec/partition_row_key.h"
#include "query/sql/plan/partition_scan_node.h"
#include "query/sql/stored/partitions.h"

namespace helios::sql {

namespace {

using plan::PartitionPlace;
using plan::PartitionTargets;

class TargetsMaker {
 public:
  using Build = std::function<Result<plan::WriteTarget*>(const catalog::Table&)>;

  TargetsMaker(const catalog::Table& written, const plan::WriteTarget& target,
               PlannerContext& context, const Build& build)
      : written_(written), target_(target), context_(context), build_(build) {}

  Status AddLevel(const catalog::Table& table, PartitionTargets* targets) {
    const size_t index = targets->levels.size();
    PartitionTargets::Level level;
    level.table_name = table.name;
    if (const catalog::Schema* schema = context_.snapshot->FindSchema(table.schema)) {
      level.schema_name = schema->name;
    }
    HELIOS_TRY(level.map, PartitionMapOf(table, context_));
    HELIOS_TRY(level.keys, BindPartitionKey(table, written_, context_));
    for (const catalog::PartitionKey::Part& part : table.partition_key->parts) {
      level.key_names.push_back(ShowPartitionKeyPart(table, part));
    }
    targets->levels.push_back(std::move(level));
    for (const Oid oid : table.partitions) {
      const catalog::Table& partition = *context_.snapshot->FindTable(oid);
      PartitionPlace place;
      if (partition.table_kind == catalog::TableKind::kPartitioned) {
        place = {PartitionPlace::Kind::kLevel, static_cast<uint32_t>(targets->levels.size())};
        HELIOS_TRY(AddLevel(partition, targets));
      } else {
        place = {PartitionPlace::Kind::kLeaf, static_cast<uint32_t>(targets->leaves.size())};
        HELIOS_TRY(AddLeaf(partition, targets));
      }
      targets->levels[index].next.push_back(place);
    }
    return Status::Ok();
  }

 private:
  Status AddLeaf(const catalog::Table& partition, PartitionTargets* targets) {
    PartitionTargets::Leaf leaf;
    HELIOS_TRY(leaf.target, build_(partition));
    leaf.columns = ColumnsFromAbove(partition, written_);
    for (const plan::IndexTarget& index : target_.indexes) {
      leaf.indexes.push_back(FindIndex(index.oid, *leaf.target));
    }
    targets->leaf_of[partition.oid] = static_cast<uint32_t>(targets->leaves.size());
    targets->leaves.push_back(std::move(leaf));
    return Status::Ok();
  }

  // The place of the partition's index that belongs to one of the table that is written, perhaps
  // through indexes of tables between them.
  int32_t FindIndex(Oid index, const plan::WriteTarget& leaf) const {
    for (size_t i = 0; i < leaf.indexes.size(); ++i) {
      const catalog::Index* own = context_.snapshot->FindIndex(leaf.indexes[i].oid);
      while (own != nullptr && own->partition_of != kInvalidOid && own->oid != index) {
        own = context_.snapshot->FindIndex(own->partition_of);
      }
      if (own != nullptr && own->oid == index) return static_cast<int32_t>(i);
    }
    return -1;  // Its primary key.
  }

  const catalog::Table& written_;
  const plan::WriteTarget& target_;
  PlannerContext& context_;
  const Build& build_;
};

}  // namespace

Result<std::shared_ptr<const PartitionTargets>> MakePartitionTargets(
    const catalog::Table& table, const plan::WriteTarget& target, PlannerContext& context,
    const std::function<Result<plan::WriteTarget*>(const catalog::Table&)>& build) {
  auto targets = std::make_shared<PartitionTargets>();
  HELIOS_TRY(TargetsMaker(table, target, context, build).AddLevel(table, targets.get()));
  return std::shared_ptr<const PartitionTargets>(std::move(targets));
}

std::vector<const catalog::Table*> LeavesOf(const catalog::Table& table,
                                            const catalog::Snapshot& snapshot) {
  if (table.table_kind != catalog::TableKind::kPartitioned) return {&table};
  std::vector<const catalog::Table*> leaves;
  for (const Oid oid : table.partitions) {
    const catalog::Table* partition = snapshot.FindTable(oid);
    if (partition == nullptr) continue;
    const std::vector<const catalog::Table*> below = LeavesOf(*partition, snapshot);
    leaves.insert(leaves.end(), below.begin(), below.end());
  }
  return leaves;
}

expr::ExprPtr MakePartitionRowKey(const catalog::Table& partition, expr::ExprPtr row_key) {
  const SqlType bytes{type_oid::kBytea, -1};
  auto call = std::make_unique<expr::FunctionExpr>(
      expr::GetPartitionFunction(expr::PartitionFunction::kRowKey), bytes);
  call->physical = PhysicalType::kVarlen;
  call->children.push_back(std::make_unique<expr::ConstantExpr>(
      Value::Bytes(bytes, PartitionPrefix(partition.oid, partition.storage_id))));
  call->children.push_back(std::move(row_key));
  return call;
}

plan::NodePtr JoinPartitions(const catalog::Table& table,
                             const std::vector<const catalog::Table*>& leaves,
                             std::vector<plan::NodePtr> scans, const plan::Node& shape) {
  const auto copy_shape = [&shape](plan::Node* node) {
    node->types = shape.types;
    node->physicals = shape.physicals;
    node->names = shape.names;
  };
  auto all = std::make_unique<plan::PartitionScanNode>();
  copy_shape(all.get());
  for (size_t i = 0; i < leaves.size(); ++i) {
    const size_t width = shape.types.size() - 1;
    const std::vector<uint32_t> columns = ColumnsFromAbove(*leaves[i], table);
    auto project = std::make_unique<plan::ProjectNode>();
    copy_shape(project.get());
    const auto column = [&](uint32_t position, size_t as) {
      auto plain = std::make_unique<expr::ColumnExpr>(position, shape.types[as]);
      plain->physical = shape.physicals[as];
      plain->name = shape.names[as];
      return plain;
    };
    for (uint32_t position = 0; position < width; ++position) {
      const auto found = std::ranges::find(columns, position);
      const auto own = static_cast<uint32_t>(found - columns.begin());
      project->expressions.push_back(column(columns.empty() ? position : own, position));
    }
    project->expressions.push_back(
        MakePartitionRowKey(*leaves[i], column(static_cast<uint32_t>(width), width)));
    project->children.push_back(std::move(scans[i]));
    all->children.push_back(std::move(project));
  }
  return all;
}

}  // namespace helios::sql
