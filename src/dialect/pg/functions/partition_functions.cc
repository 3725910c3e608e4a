// pg_get_partkeydef, pg_partition_tree and their kind.

#include <algorithm>

#include "common/base/codec.h"
#include "common/catalog/objects.h"
#include "common/catalog/partition_tree.h"
#include "dialect/pg/functions/session_call.h"
#include "dialect/pg/functions/stored_text.h"
#include "query/sql/ast/ast.h"
#include "query/sql/parser/parser.h"
#include "query/sql/stored/partitions.h"

namespace helios::compute {
namespace {

Status KeyDefinition(SessionCall& call) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = call.catalog.Current();
  const catalog::Table* table = snapshot->FindTable(call.AsOid(0));
  if (table == nullptr || !table->partition_key.has_value()) return call.ReturnNull();
  using Strategy = catalog::PartitionKey::Strategy;
  const Strategy strategy = table->partition_key->strategy;
  std::string parts;
  for (const catalog::PartitionKey::Part& part : table->partition_key->parts) {
    std::string text = sql::ShowPartitionKeyPart(*table, part);
    if (part.column == 0) {
      const auto tree = sql::ParseExpression(part.expression_sql.text);
      const bool is_call = tree.ok() && (*tree)->kind == sql::ast::ExprKind::kFunctionCall;
      text = ShowExpression(call.catalog, part.expression_sql.text, table, {}, false);
      if (!is_call) text = "(" + text + ")";
    }
    parts += (parts.empty() ? "" : ", ") + text;
  }
  return call.ReturnText(fmt::format("{} ({})",
                                     strategy == Strategy::kHash   ? "HASH"
                                     : strategy == Strategy::kList ? "LIST"
                                                                   : "RANGE",
                                     parts));
}

Status ConstraintDefinition(SessionCall& call) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = call.catalog.Current();
  const catalog::Table* table = snapshot->FindTable(call.AsOid(0));
  if (table == nullptr || table->partition_of == kInvalidOid) return call.ReturnNull();
  const std::string sql =
      sql::PartitionCondition(*table, *table->partition_bound, *snapshot, call.catalog.Lookup());
  if (sql == "true") return call.ReturnNull();
  std::string text = ShowExpression(call.catalog, sql, table, {type_oid::kBool}, false);
  return call.ReturnText(text);
}

// A table, or an index of one; its parent.
Oid ParentOf(const catalog::Snapshot& snapshot, Oid relation) {
  if (const catalog::Table* table = snapshot.FindTable(relation)) return table->partition_of;
  const catalog::Index* index = snapshot.FindIndex(relation);
  return index == nullptr ? kInvalidOid : index->partition_of;
}

// Whether the relation is a partition or may have some.
bool IsInTree(const catalog::Snapshot& snapshot, Oid relation) {
  if (ParentOf(snapshot, relation) != kInvalidOid) return true;
  const catalog::Table* table = snapshot.FindTable(relation);
  if (const catalog::Index* index = snapshot.FindIndex(relation)) {
    table = snapshot.FindTable(index->table);
  }
  return table != nullptr && table->table_kind == catalog::TableKind::kPartitioned;
}

Status Root(SessionCall& call) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = call.catalog.Current();
  Oid root = call.AsOid(0);
  if (!IsInTree(*snapshot, root)) return call.ReturnNull();
  while (const Oid above = ParentOf(*snapshot, root)) root = above;
  return call.ReturnOid(root);
}

// Rows as functions/series.cc in expr reads them.
void AppendRow(Oid relation, Oid parent, bool is_leaf, int32_t level, std::string* rows) {
  AppendBigEndian<uint32_t>(rows, relation);
  AppendBigEndian<uint32_t>(rows, parent);
  AppendBigEndian<uint32_t>(rows, is_leaf ? 1 : 0);
  AppendBigEndian<uint32_t>(rows, static_cast<uint32_t>(level));
}

Status Ancestors(SessionCall& call) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = call.catalog.Current();
  std::string rows;
  Oid relation = call.AsOid(0);
  if (!IsInTree(*snapshot, relation)) relation = kInvalidOid;
  for (; relation != kInvalidOid; relation = ParentOf(*snapshot, relation)) {
    AppendRow(relation, 0, false, 0, &rows);
  }
  return call.ReturnText(rows);
}

// Level by level, as PostgreSQL lists them.
Status Tree(SessionCall& call) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = call.catalog.Current();
  std::string rows;
  std::vector<std::pair<Oid, int32_t>> relations;
  if (IsInTree(*snapshot, call.AsOid(0))) relations.emplace_back(call.AsOid(0), 0);
  for (size_t i = 0; i < relations.size(); ++i) {
    const auto [relation, level] = relations[i];
    const catalog::Index* index = snapshot->FindIndex(relation);
    const catalog::Table& table = *snapshot->FindTable(index == nullptr ? relation : index->table);
    for (const Oid partition : table.partitions) {
      if (index == nullptr) {
        relations.emplace_back(partition, level + 1);
        continue;
      }
      const catalog::Index* own =
          catalog::IndexInPartition(*snapshot, relation, *snapshot->FindTable(partition));
      if (own != nullptr) relations.emplace_back(own->oid, level + 1);
    }
    AppendRow(relation, ParentOf(*snapshot, relation),
              table.table_kind != catalog::TableKind::kPartitioned, level, &rows);
  }
  return call.ReturnText(rows);
}

}  // namespace

void AddPartitionFunctions(SessionFunctionTable* table) {
  table->insert({{"pg_get_partkeydef", KeyDefinition},
                 {"pg_get_partition_constraintdef", ConstraintDefinition},
                 {"pg_partition_root", Root},
                 {"pg_partition_ancestors", Ancestors},
                 {"pg_partition_tree", Tree}});
}

}  // namespace helios::compute
