// FROM: tables, views, sub-selects, and what items of all kinds share.
#include <algorithm>
#include <unordered_set>

#include "common/base/error_reasons.h"
#include "common/base/stack.h"
#include "common/catalog/built_in_grants.h"
#include "common/expr/internal_functions.h"
#include "query/sql/binder/internal/barrier.h"
#include "query/sql/binder/internal/bind_transition_table.h"
#include "query/sql/binder/internal/binder.h"
#include "query/sql/binder/internal/child_tables.h"
#include "query/sql/binder/internal/from_binder.h"
#include "query/sql/binder/internal/name_binder.h"
#include "query/sql/binder/internal/row_security.h"
#include "query/sql/definition/load.h"
#include "query/sql/deparse/server_query.h"
#include "query/sql/plan/walk.h"
#include "query/sql/stored/collation_keys.h"
#include "query/sql/stored/column_order.h"
#include "query/sql/stored/foreign_table.h"
#include "query/sql/stored/warehouse_tables.h"

namespace helios::sql::binder {

namespace {
namespace t = type_oid;

// CREATE OR REPLACE VIEW can make a view read itself. Only below so many others is that looked for.
constexpr int kPlainViewDepth = 32;

// The catalog does not know what views read that bind late. So many in a row are taken for a
// circle.
constexpr int kLateViewDepthMax = 100;

bool ReadsItself(const catalog::Snapshot& snapshot, const catalog::Table& view, int depth) {
  if (depth < kPlainViewDepth) return false;
  if (BindsLate(view)) return depth >= kLateViewDepthMax;
  std::unordered_set<Oid> seen;
  std::vector<Oid> open = view.depends_on;
  while (!open.empty()) {
    const Oid oid = open.back();
    open.pop_back();
    if (oid == view.oid) return true;
    const catalog::Table* table = snapshot.FindTable(oid);
    if (table == nullptr || !seen.insert(oid).second) continue;
    open.insert(open.end(), table->depends_on.begin(), table->depends_on.end());
  }
  return false;
}

// The query of WITH that the name means; null: none.
CteEntry* FindCte(const BindContext& context, const ast::RelationName& name, CteScope* ctes) {
  if (!name.schema.empty()) return nullptr;
  for (CteScope* level = ctes; level != nullptr; level = level->parent) {
    for (CteEntry& entry : level->entries) {
      if (entry.not_yet_bound) continue;
      if (context.SameName(NameKind::kRelation, name.name, entry.name)) return &entry;
    }
  }
  return nullptr;
}

std::string SchemaName(Oid schema, const catalog::Snapshot& snapshot) {
  if (const catalog::Schema* found = snapshot.FindSchema(schema)) return found->name;
  if (schema == catalog::kPgCatalogSchema) return "pg_catalog";
  return schema == catalog::kInformationSchema ? "information_schema" : "";
}

// A sequence as a table: its one row, as a query over the state of all sequences.
catalog::Table SequenceAsView(const catalog::Object& sequence) {
  catalog::Table view;
  view.name = sequence.name;
  view.owner = catalog::kBootstrapRole;
  view.view_sql.text = fmt::format(
      "SELECT last_value, log_cnt, is_called FROM pg_catalog.helios_sequence_state "
      "WHERE seqrelid = {}",
      sequence.oid);
  return view;
}

Status SampleOfWrongObject(const ast::TableSample& sample) {
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("TABLESAMPLE clause can only be applied to tables and materialized views")
      .Position(PositionOf(sample.location));
}
// Those of the other version are hidden. Views that were made at that one find them by name.
void ShowColumnsOfVersion(const catalog::SystemTable& table, int version, ScopeRelation* relation) {
  const std::vector<ScopeColumn> all = relation->columns;
  for (size_t i = 0; i < all.size(); ++i) {
    const size_t place =
        version == 18 ? table.columns[i].place_in_18 : table.columns[i].place_in_15;
    ScopeColumn& column =
        relation->columns[place > 0 ? place - 1 : all.size() - ++relation->hidden_count] = all[i];
    // One whose type differs is there twice.
    if (place == 0 && std::ranges::count(all, column.name, &ScopeColumn::name) > 1)
      column.name.clear();
  }
}

}  // namespace

Status AddRelation(BindContext& context, QueryScope& scope, ScopeRelation* relation) {
  for (const ScopeRelation* other : scope.relations) {
    if (relation->alias.empty() || !other->name_visible ||
        !context.SameName(NameKind::kRelation, relation->alias, other->alias)) {
      continue;
    }
    // Two tables of one name in different schemas may stand side by side.
    if (other->table != kInvalidOid && relation->table != kInvalidOid &&
        other->table != relation->table && !other->schema.empty() && !relation->schema.empty()) {
      continue;
    }
    return Error(ErrorCode::kDuplicateAlias, ErrorReason::kDuplicateAlias)
        .Message("table name \"{}\" specified more than once", relation->alias);
  }
  BoundColumns& columns = context.columns();
  for (const ScopeColumn& column : relation->columns) {
    if (columns.RelationOf(column.id) != nullptr) continue;
    columns.SetRelation(column.id, relation);
    columns.SetOwner(column.id, &scope);
  }
  for (const uint32_t id : {relation->row_key, relation->writer}) {
    if (id != kNoColumn) columns.SetOwner(id, &scope);
  }
  scope.relations.push_back(relation);
  return Status::Ok();
}

Status ApplyAlias(const ast::Alias* alias, ScopeRelation* relation, int location) {
  if (alias == nullptr) return Status::Ok();
  relation->alias = alias->name;
  relation->schema.clear();
  if (alias->columns.size() > relation->columns.size()) {
    return Error(ErrorCode::kInvalidColumnReference)
        .Message("table \"{}\" has {} columns available but {} columns specified", alias->name,
                 relation->columns.size(), alias->columns.size())
        .Position(PositionOf(location));
  }
  for (size_t i = 0; i < alias->columns.size(); ++i) relation->columns[i].name = alias->columns[i];
  return Status::Ok();
}

NodePtr ScanOnly(NodePtr scan, const catalog::Table& table, const ast::RelationName& name) {
  if (!name.only || table.table_kind != catalog::TableKind::kPartitioned) return scan;
  return plan::MakeFilter(std::move(scan),
                          std::make_unique<expr::ConstantExpr>(Value::Bool(false)));
}

NodePtr MakeScan(BindContext& context, const catalog::Table& table, ScopeRelation* relation) {
  BoundColumns& columns = context.columns();
  auto scan = std::make_unique<plan::ScanNode>();
  scan->table = table.oid;
  scan->table_name = table.name;
  scan->alias = relation->alias;
  scan->layout = BuildTableLayout(table, context.planner());
  scan->foreign.role = context.needs().role();
  context.plan().uses_foreign_tables |= IsForeign(&table);
  uint32_t position = 0;
  for (const catalog::Column& column : table.columns) {
    if (column.dropped) continue;
    const uint32_t id = columns.Add(column.name, column.type);
    columns[id].table = table.oid;
    columns[id].column_number = column.number;
    columns.Declare(id, column.declared_type);
    context.has_collate() |= HasOwnCollation(context.snapshot(), column);
    relation->columns.push_back({column.name, id});
    relation->column_numbers.push_back(column.number);
    scan->ids.push_back(id);
    scan->columns.push_back(position++);
  }

  relation->writer = columns.Add("xmin", {t::kXid, -1});
  scan->ids.push_back(relation->writer);
  scan->with_writer = true;
  relation->row_key = columns.Add("(row key)", {t::kBytea, -1});
  relation->present = relation->row_key;
  scan->ids.push_back(relation->row_key);
  scan->with_row_key = true;
  relation->scan = scan.get();
  return scan;
}

Result<NodePtr> FromBinder::BindList(const std::vector<ast::FromPtr>& items) {
  NodePtr tree;
  for (const ast::FromPtr& item : items) {
    // Earlier items are visible to LATERAL ones only.
    for (ScopeRelation* relation : scope_.relations) {
      relation->lateral_only = true;
      relation->lateral_ok = true;
    }
    HELIOS_TRY(NodePtr node, Bind(*item));
    if (tree == nullptr) {
      tree = std::move(node);
      continue;
    }
    auto join = std::make_unique<plan::JoinNode>();
    join->ids = tree->ids;
    join->ids.insert(join->ids.end(), node->ids.begin(), node->ids.end());
    join->children.push_back(std::move(tree));
    join->children.push_back(std::move(node));
    tree = std::move(join);
  }
  for (ScopeRelation* relation : scope_.relations) {
    relation->lateral_only = false;
    relation->lateral_ok = true;
  }
  if (tree == nullptr) {
    auto one_row = std::make_unique<plan::ValuesNode>();
    one_row->rows.emplace_back();
    tree = std::move(one_row);
  }
  return tree;
}

Result<NodePtr> FromBinder::Bind(const ast::FromItem& item) {
  HELIOS_TRY(CheckStack());
  HELIOS_TRY(NodePtr node, BindItem(item));
  RecordedNames* const notes = context_.notes();
  if (notes != nullptr && item.kind != ast::FromKind::kJoin) {
    notes->from_items[&item] = scope_.relations.back();
  }
  return node;
}

Result<NodePtr> FromBinder::BindItem(const ast::FromItem& item) {
  switch (item.kind) {
    case ast::FromKind::kTable:
      return BindTable(ast::As<ast::FromTable>(item));
    case ast::FromKind::kSubquery:
      return BindSubquery(ast::As<ast::FromSubquery>(item));
    case ast::FromKind::kFunction:
      return BindFromFunction(context_, ast::As<ast::FromFunction>(item), scope_);
    case ast::FromKind::kJoin:
      return BindJoin(context_, ast::As<ast::FromJoin>(item), scope_);
  }
  HELIOS_CHECK(false);
  __builtin_unreachable();
}

static void FollowColumnOrder(ScopeRelation* relation) {
  const catalog::Table* const table = relation->catalog_table;
  if (table == nullptr || !table->options.contains(kColumnOrderOption)) return;
  const std::vector<ScopeColumn> columns = relation->columns;
  const std::vector<int16_t> numbers = relation->column_numbers;
  size_t place = 0;
  for (const uint32_t position : ColumnOrderOf(*table)) {
    relation->columns[place] = columns[position];
    relation->column_numbers[place++] = numbers[position];
  }
}

Result<NodePtr> FromBinder::BindTable(const ast::FromTable& item) {
  if (CteEntry* cte = FindCte(context_, item.relation, scope_.ctes)) {
    if (item.sample != nullptr) return SampleOfWrongObject(*item.sample);
    return BindCteReference(*cte, item);
  }
  const VariableNames* const names = context_.planner().variables;
  if (const Variable* table = FindTransitionTable(names, item.relation)) {
    if (item.sample != nullptr) return SampleOfWrongObject(*item.sample);
    return BindTransitionTable(context_, *table, item, scope_);
  }
  HELIOS_TRY(const FoundTable found, FindTable(context_, item.relation));
  ScopeRelation* relation = context_.NewRelation();
  relation->alias = item.relation.name;
  relation->schema = SchemaName(found.schema, context_.snapshot());
  if (RecordedNames* notes = context_.notes()) {
    notes->relations[&item.relation] = {found.object == nullptr ? kInvalidOid : found.object->oid,
                                        found.schema, relation->schema};
  }
  NodePtr node;
  if (found.system != nullptr) {
    relation->table = found.system->oid;
    HELIOS_TRY(node, BindSystemTable(*found.system, relation));
  } else {
    HELIOS_TRY(node, BindObject(*found.object, item.relation, relation));
    if (context_.rules().FollowsColumnOrder()) FollowColumnOrder(relation);
  }
  HELIOS_TRY(ApplyAlias(item.alias.get(), relation, item.location));
  if (relation->scan != nullptr) relation->scan->alias = relation->alias;
  if (node->kind == plan::NodeKind::kSystemScan) {
    static_cast<plan::SystemScanNode&>(*node).alias = relation->alias;
  }
  if (item.sample != nullptr) {
    const bool has_rows = relation->scan != nullptr || node->kind == plan::NodeKind::kSystemScan;
    if (!has_rows || IsForeign(relation->catalog_table) ||
        (found.system != nullptr && found.system->is_view)) {
      return SampleOfWrongObject(*item.sample);
    }
    HELIOS_TRY(node, BindSample(*item.sample, *relation, std::move(node)));
  }
  HELIOS_TRY(AddRelation(context_, scope_, relation));
  return node;
}

Result<NodePtr> FromBinder::BindObject(const catalog::Object& object, const ast::RelationName& name,
                                       ScopeRelation* relation) {
  Needs& needs = context_.needs();
  switch (object.kind()) {
    case catalog::ObjectKind::kTable:
      break;
    case catalog::ObjectKind::kSequence:
      needs.AddPrivilege(object.oid, catalog::Privilege::kSelect);
      return BindView(SequenceAsView(object), relation, name.location);
    default:
      return Error(ErrorCode::kWrongObjectType)
          .Message("\"{}\" is an index", name.name)
          .Position(PositionOf(name.location));
  }
  const auto& table = static_cast<const catalog::Table&>(object);
  needs.AddDependency(table.oid);
  needs.AddLock(table.oid, table.name, hidb::TableLockMode::kAccessShare);
  needs.AddPrivilege(table.oid, catalog::Privilege::kSelect);
  relation->table = table.oid;
  const plan::PrivilegeNeed lock_need{table.oid, catalog::Privilege::kUpdate, needs.role(), {0}};
  relation->lock_needs = {lock_need};
  NodePtr node;
  if (table.table_kind == catalog::TableKind::kView) {
    HELIOS_TRY(node, BindView(table, relation, name.location));
    for (ScopeRelation* inner : relation->inner_relations) inner->lock_needs.push_back(lock_need);
  } else {
    node = ScanOnly(MakeScan(context_, table, relation), table, name);
    ReadChildTables(context_, table, name, relation);
    HELIOS_TRY(node, HideRows(context_, table, std::move(node), *relation));
  }
  relation->catalog_table = &table;
  return node;
}

Result<NodePtr> FromBinder::BindView(const catalog::Table& view, ScopeRelation* relation,
                                     int location) {
  if (ReadsItself(context_.snapshot(), view, context_.needs().view_depth())) {
    return Error(ErrorCode::kInvalidObjectDefinition)
        .Message("infinite recursion detected in rules for relation \"{}\"", view.name)
        .Position(PositionOf(location));
  }
  HELIOS_TRY(ast::StatementPtr loaded, LoadQuery(view.view_sql, context_.planner().snapshot));
  const ast::Statement& tree = context_.Keep(std::move(loaded));
  auto query = context_.InView(view, [&] {
    return BindQuery(context_, ast::As<ast::SelectStatement>(tree), nullptr, nullptr);
  });
  if (!query.ok()) {
    Status status = std::move(query).status();
    status.mutable_info().position = 0;  // Of the view's text, not of the statement's.
    return status;
  }
  // A system view has no columns of its own: its query names them.
  std::vector<std::pair<std::string, int16_t>> shown;
  for (const catalog::Column& column : view.columns) {
    if (!column.dropped) shown.emplace_back(column.name, column.number);
  }
  for (size_t i = 0; i < query->columns.size() && view.columns.empty(); ++i) {
    shown.emplace_back(query->columns[i].name, static_cast<int16_t>(i + 1));
  }
  // One id of the query may be two columns of the view, and relations must own theirs.
  auto project = std::make_unique<plan::ProjectNode>();
  const auto hand_on = [&](uint32_t from, uint32_t to) {
    project->expressions.push_back(columns_.Make(from));
    project->ids.push_back(to);
  };
  for (size_t i = 0; i < shown.size() && i < query->columns.size(); ++i) {
    const uint32_t from = query->columns[i].id;
    const uint32_t id = columns_.Add(shown[i].first, columns_[from].type);
    relation->columns.push_back({shown[i].first, id});
    relation->column_numbers.push_back(shown[i].second);
    if (columns_[id].type.oid == t::kJsonb) columns_.records().NoteCopy(id, from);
    columns_.Declare(id, columns_.DeclaredOf(from));
    hand_on(from, id);
  }
  relation->inner_relations = query->lockable;
  relation->obstacle = {query->obstacle.in_view, query->obstacle.in_view};
  const std::vector<uint32_t>& ids = query->node->ids;
  for (const ScopeRelation* inner : query->lockable) {
    if (inner->row_key == kNoColumn || std::ranges::find(ids, inner->row_key) == ids.end()) {
      continue;
    }
    hand_on(inner->row_key, inner->row_key);
  }
  if (catalog::HasFlag(view, "security_barrier")) {
    query->node = MakeBarrier(std::move(query->node));
  }
  project->children.push_back(std::move(query->node));
  return project;
}

Result<NodePtr> FromBinder::BindSystemTable(const catalog::SystemTable& table,
                                            ScopeRelation* relation) {
  if (catalog::IsClosed(table)) {
    context_.needs().AddPrivilege(table.oid, catalog::Privilege::kSelect);
  }
  if (!table.view_sql.empty()) {
    catalog::Table view;
    view.name = table.name;
    view.view_sql.text = table.view_sql;
    view.owner = catalog::kBootstrapRole;
    int16_t number = 0;
    for (const catalog::SystemColumn& column : table.columns) {
      catalog::Column copy;
      copy.number = ++number;
      copy.name = column.name;
      copy.type = column.type;
      view.columns.push_back(std::move(copy));
    }
    return BindView(view, relation, -1);
  }
  auto scan = std::make_unique<plan::SystemScanNode>();
  scan->table = &table;
  scan->alias = relation->alias;
  uint32_t position = 0;
  for (const catalog::SystemColumn& column : table.columns) {
    const uint32_t id = columns_.Add(column.name, column.type);
    columns_[id].table = table.oid;
    columns_[id].column_number = static_cast<int16_t>(position + 1);
    relation->columns.push_back({column.name, id});
    scan->ids.push_back(id);
    scan->columns.push_back(position++);
  }
  ShowColumnsOfVersion(table, context_.planner().settings.postgresql_version, relation);
  if (context_.needs().view_depth() == 0)
    relation->columns.resize(relation->columns.size() - std::exchange(relation->hidden_count, 0));
  return scan;
}

NodePtr FromBinder::CopyRepeated(BoundQuery* query) {
  NodePtr node = std::move(query->node);
  std::unordered_set<uint32_t> seen;
  std::vector<std::pair<uint32_t, uint32_t>> copies;
  for (ResultColumn& column : query->columns) {
    if (seen.insert(column.id).second) continue;
    const uint32_t id = columns_.Add(column.name, columns_[column.id].type);
    copies.emplace_back(column.id, id);
    columns_.Declare(id, columns_.DeclaredOf(column.id));
    if (const RecordShapes::Fields* fields = columns_.records().Find(column.id)) {
      columns_.records()[id] = RecordShapes::Fields(*fields);
    }
    column.id = id;
  }
  if (copies.empty()) return node;
  auto project = std::make_unique<plan::ProjectNode>();
  for (const uint32_t id : node->ids) {
    project->expressions.push_back(columns_.Make(id));
    project->ids.push_back(id);
  }
  for (const auto& [from, to] : copies) {
    project->expressions.push_back(columns_.Make(from));
    project->ids.push_back(to);
  }
  project->children.push_back(std::move(node));
  return project;
}

Result<NodePtr> FromBinder::BindSubquery(const ast::FromSubquery& item) {
  auto query = [&] {
    const Temporarily lateral(scope_.lateral_active, item.lateral);
    const Temporarily clause(scope_.clause, Clause::kFromSubquery);
    // Without LATERAL, relations of this level are invisible: their lateral_only flags see to it,
    // and those of the item's own join are in `relations` only once the join is bound.
    std::vector<ScopeRelation*> visible;
    if (item.lateral) visible = scope_.relations;
    const Temporarily relations(scope_.relations, std::move(visible));
    const auto& select = ast::As<ast::SelectStatement>(*item.query);
    if (context_.types().names_are_granted() && item.alias != nullptr &&
        item.alias->name == kServerQueryAlias) {
      const Temporarily rules(context_.types().stored_rules(), &PostgreSqlRules());
      return BindQuery(context_, select, nullptr, nullptr);
    }
    if (!item.of_server) return BindQuery(context_, select, &scope_, scope_.ctes);
    catalog::Table view;
    view.owner = catalog::kBootstrapRole;
    return context_.InView(view, [&] { return BindQuery(context_, select, nullptr, nullptr); });
  }();
  if (!query.ok()) return std::move(query).status();
  NodePtr node = CopyRepeated(&query.value());
  ScopeRelation* relation = context_.NewRelation();
  for (const ResultColumn& column : query->columns) {
    relation->columns.push_back({column.name, column.id});
    columns_.SetRelation(column.id, nullptr);  // Seen from here, it belongs to this level.
  }
  relation->inner_relations = query->lockable;
  relation->is_query = true;
  relation->obstacle = query->obstacle;
  HELIOS_TRY(ApplyAlias(item.alias.get(), relation, item.location));
  HELIOS_TRY(AddRelation(context_, scope_, relation));
  return node;
}

Result<NodePtr> FromBinder::BindCteReference(CteEntry& cte, const ast::FromTable& item) {
  if (!cte.returns_rows) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("WITH query \"{}\" does not have a RETURNING clause", cte.name)
        .Position(PositionOf(item.relation.location));
  }
  ScopeRelation* relation = context_.NewRelation();
  relation->alias = cte.name;
  NodePtr node;
  std::vector<uint32_t> ids;
  for (size_t i = 0; i < cte.column_names.size(); ++i) {
    const uint32_t id = columns_.Add(cte.column_names[i], cte.column_types[i]);
    if (cte.column_types[i].oid == t::kJsonb && i < cte.column_ids.size()) {
      columns_.records().NoteCopy(id, cte.column_ids[i]);
    }
    if (i < cte.column_ids.size()) columns_.Declare(id, columns_.DeclaredOf(cte.column_ids[i]));
    relation->columns.push_back({cte.column_names[i], id});
    ids.push_back(id);
  }
  if (cte.recursive_open) {
    relation->hidden_count = cte.sequence_count;
    scope_.self_reference = true;
    auto work = std::make_unique<plan::WorkTableNode>();
    work->work_table = cte.work_table;
    work->name = cte.name;
    node = std::move(work);
  } else {
    ++cte.uses;
    auto scan = std::make_unique<plan::CteScanNode>();
    scan->cte = cte.index;
    scan->name = cte.name;
    node = std::move(scan);
  }
  node->ids = ids;
  HELIOS_TRY(ApplyAlias(item.alias.get(), relation, item.location));
  HELIOS_TRY(AddRelation(context_, scope_, relation));
  return node;
}

}  // namespace helios::sql::binder
