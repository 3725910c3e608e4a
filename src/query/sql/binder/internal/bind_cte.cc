// WITH.
#include <algorithm>

#include "query/sql/binder/internal/binder.h"
#include "query/sql/binder/internal/with_binder.h"
#include "query/sql/binder/internal/with_references.h"

namespace helios::sql::binder {

namespace {
Status CheckNames(const BindContext& context, const ast::WithClause& with) {
  for (size_t i = 0; i < with.tables.size(); ++i) {
    for (size_t j = 0; j < i; ++j) {
      if (!context.SameName(NameKind::kRelation, with.tables[i].name, with.tables[j].name))
        continue;
      return Error(ErrorCode::kDuplicateAlias)
          .Message("WITH query name \"{}\" specified more than once", with.tables[i].name)
          .Position(PositionOf(with.tables[i].location));
    }
  }
  return Status::Ok();
}

// RECURSIVE lets queries refer to later ones; they are bound in an order that allows it.
Result<std::vector<const ast::CommonTable*>> OrderTables(const Rules& rules,
                                                         const ast::WithClause& with) {
  std::vector<const ast::CommonTable*> waiting, ordered;
  for (const ast::CommonTable& table : with.tables) waiting.push_back(&table);
  if (!with.recursive) return waiting;
  while (!waiting.empty()) {
    const auto is_ready = [&](const ast::CommonTable* table) {
      return std::none_of(waiting.begin(), waiting.end(), [&](const ast::CommonTable* other) {
        return other != table && Mentions(rules, *table->query, other->name);
      });
    };
    const auto ready = std::find_if(waiting.begin(), waiting.end(), is_ready);
    if (ready == waiting.end()) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("mutual recursion between WITH items is not implemented")
          .Position(PositionOf(with.tables[0].location));
    }
    ordered.push_back(*ready);
    waiting.erase(ready);
  }
  return ordered;
}
}  // namespace

Status NameCteColumns(BindContext& context, const ast::CommonTable& table,
                      const std::vector<ResultColumn>& columns, CteEntry* entry) {
  if (table.columns.size() > columns.size()) {
    return Error(ErrorCode::kInvalidColumnReference)
        .Message("WITH query \"{}\" has {} columns available but {} columns specified", table.name,
                 columns.size(), table.columns.size())
        .Position(PositionOf(table.location));
  }
  entry->column_names.clear();
  entry->column_types.clear();
  entry->column_ids.clear();
  for (size_t i = 0; i < columns.size(); ++i) {
    entry->column_names.push_back(i < table.columns.size() ? table.columns[i] : columns[i].name);
    entry->column_ids.push_back(columns[i].id);
    entry->column_types.push_back(context.columns()[columns[i].id].type);
  }
  return Status::Ok();
}

Result<NodePtr> WithBinder::BindTable(const ast::CommonTable& table, CteEntry* entry) {
  const bool is_select = table.query->kind == ast::StatementKind::kSelect;
  if (!is_select && parent_ != nullptr) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("WITH clause containing a data-modifying statement must be at the top level")
        .Position(PositionOf(table.location));
  }
  if (is_select && (!table.search_column.empty() || !table.cycle_mark.empty())) {
    return Error(ErrorCode::kSyntaxError)
        .Message("WITH query is not recursive")
        .Position(PositionOf(table.location));
  }
  HELIOS_TRY(BoundQuery query,
             is_select
                 ? BindQuery(context_, ast::As<ast::SelectStatement>(*table.query), parent_, &own_)
                 : BindDml(context_, *table.query, parent_, &own_));
  entry->not_yet_bound = false;
  HELIOS_TRY(NameCteColumns(context_, table, query.columns, entry));
  if (is_select) {
    entry->inline_each = table.materialize == ast::CteMaterialize::kNever;
  } else {
    entry->data_modifying = true;
    entry->returns_rows = !query.columns.empty();
    if (!entry->returns_rows) return std::move(query.node);
  }
  std::vector<uint32_t> ids;
  for (const ResultColumn& column : query.columns) ids.push_back(column.id);
  return Shape(std::move(query.node), ids);
}

Status WithBinder::Bind(const ast::WithClause* with) {
  if (with == nullptr) return Status::Ok();
  own_.parent = outer_;
  HELIOS_TRY(CheckNames(context_, *with));
  HELIOS_TRY(const std::vector<const ast::CommonTable*> tables,
             OrderTables(context_.rules(), *with));
  for (const ast::CommonTable* table : tables) {
    CteEntry& entry = own_.entries.emplace_back();
    entry.name = table->name;
    entry.definition = table;
    entry.index = context_.plan().cte_count++;
    entry.not_yet_bound = true;
    const bool is_recursive =
        with->recursive && Mentions(context_.rules(), *table->query, table->name);
    HELIOS_TRY(NodePtr body, is_recursive ? BindRecursive(context_, *table, parent_, &own_, &entry)
                                          : BindTable(*table, &entry));
    bodies_.push_back(std::move(body));
  }
  return Status::Ok();
}

NodePtr WithBinder::Wrap(NodePtr query) {
  if (bodies_.empty()) return query;
  auto with = std::make_unique<plan::WithCteNode>();
  with->ids = query->ids;
  with->first_cte = own_.entries.front().index;
  with->children.push_back(std::move(query));
  for (size_t i = 0; i < bodies_.size(); ++i) {
    const CteEntry& entry = own_.entries[i];
    with->cte_indexes.push_back(entry.index);
    with->materialize.push_back(entry.definition->materialize == ast::CteMaterialize::kAlways);
    with->always_run.push_back(entry.data_modifying);
    with->children.push_back(std::move(bodies_[i]));
  }
  return with;
}

}  // namespace helios::sql::binder
