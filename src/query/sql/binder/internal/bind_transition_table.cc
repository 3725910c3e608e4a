#include "query/sql/binder/internal/bind_transition_table.h"

#include <utility>

#include "query/sql/binder/internal/from_binder.h"
#include "query/sql/plan/transition_scan_node.h"
#include "query/sql/stored/collation_keys.h"

namespace helios::sql::binder {

namespace {

// The column of the trigger's table has a collation of its own, which its values keep here.
void NoteCollation(BindContext& context, const Variable& table, uint32_t id) {
  const catalog::UserType* row = context.snapshot().FindUserType(table.type.oid);
  if (row == nullptr) return;
  plan::ColumnRecord& record = context.columns()[id];
  for (const catalog::Column& column : row->fields) {
    if (column.dropped || column.name != record.name) continue;
    if (!HasOwnCollation(context.snapshot(), column)) return;
    record.table = row->relation;
    record.column_number = column.number;
    context.has_collate() = true;
    return;
  }
}

}  // namespace

Result<NodePtr> BindTransitionTable(BindContext& context, const Variable& table,
                                    const ast::FromTable& item, QueryScope& scope) {
  catalog::SystemTable definition;
  definition.name = item.relation.name;
  for (const auto& [name, type] : table.fields) definition.columns.push_back({name, type});
  auto scan = std::make_unique<plan::TransitionScanNode>(std::move(definition));
  ScopeRelation* const relation = context.NewRelation();
  relation->alias = item.relation.name;
  for (const auto& [name, type] : table.fields) {
    const uint32_t id = context.columns().Add(name, type);
    NoteCollation(context, table, id);
    relation->columns.push_back({name, id});
    scan->ids.push_back(id);
    scan->columns.push_back(static_cast<uint32_t>(scan->columns.size()));
  }
  HELIOS_TRY(ApplyAlias(item.alias.get(), relation, item.location));
  HELIOS_TRY(AddRelation(context, scope, relation));
  scan->alias = relation->alias;
  return scan;
}

}  // namespace helios::sql::binder
