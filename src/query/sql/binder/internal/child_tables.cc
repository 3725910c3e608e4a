#include "query/sql/binder/internal/child_tables.h"

#include "common/catalog/inheritance.h"
#include "query/sql/plan/write_nodes.h"

namespace helios::sql::binder {

void ReadChildTables(BindContext& context, const catalog::Table& table,
                     const ast::RelationName& name, ScopeRelation* relation) {
  if (name.only) return;
  const std::vector<const catalog::Table*> tree =
      catalog::InheritanceTree(context.snapshot(), table);
  if (tree.size() == 1) return;
  for (const catalog::Table* one : tree) {
    context.needs().AddLock(one->oid, one->name, hidb::TableLockMode::kAccessShare);
  }
  // What has no space of its own is divided once the plan is optimized (expand_partitions.cc).
  auto layout = std::make_shared<hidb::TableLayout>(*relation->scan->layout);
  layout->space = 0;
  layout->key_columns.clear();
  layout->shards.reset();
  layout->shard_columns.clear();
  relation->scan->layout = std::move(layout);
  relation->has_child_tables = true;
}

void ReadChildTables(const Target& target, BoundColumns& columns, plan::ScanNode* scan,
                     std::vector<uint32_t>* ids) {
  scan->layout = target.write->layout;
  for (const catalog::Column* column : target.tree->extra) {
    const uint32_t id = columns.Add("", column->type);
    // Behind the other columns come the writer and the row key.
    const auto position = static_cast<uint32_t>(scan->columns.size());
    scan->columns.push_back(position);
    scan->ids.insert(scan->ids.begin() + position, id);
    ids->push_back(id);
  }
}

}  // namespace helios::sql::binder
