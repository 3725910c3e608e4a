#include <algorithm>

#include "common/base/error_reasons.h"
#include "common/catalog/view_options.h"
#include "query/sql/ast/dml.h"
#include "query/sql/binder/internal/dml_target.h"
#include "query/sql/binder/internal/name_binder.h"
#include "query/sql/plan/write_nodes.h"
#include "query/sql/stored/column_order.h"
#include "query/sql/stored/foreign_table.h"
#include "query/sql/transition_tables.h"

namespace helios::sql::binder {

void Target::SeeTable(const catalog::Snapshot& snapshot, bool with_children) {
  for (const catalog::Column& column : table->columns) {
    if (column.dropped) continue;
    order.push_back(static_cast<uint32_t>(columns.size()));
    columns.push_back(&column);
    names.push_back(column.name);
  }
  if (with_children) tree = FindTableTree(*table, snapshot);
  if (tree == nullptr) return;
  columns.insert(columns.end(), tree->extra.begin(), tree->extra.end());
  names.resize(columns.size());
}

Result<uint32_t> Target::Find(const Rules& rules, const ast::AssignmentTarget& column,
                              WriteVerb verb) const {
  for (uint32_t i = 0; i < names.size(); ++i) {
    if (!rules.SameName(NameKind::kColumn, column.name, names[i])) continue;
    HELIOS_TRY(CheckIsColumn(i, verb));
    return i;
  }
  static constexpr std::string_view kSystem[] = {"tableoid", "ctid", "xmin",
                                                 "xmax",     "cmin", "cmax"};
  if (verb == WriteVerb::kUpdate && std::ranges::find(kSystem, column.name) != std::end(kSystem)) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("cannot assign to system column \"{}\"", column.name)
        .Position(PositionOf(column.location));
  }
  return Error(ErrorCode::kUndefinedColumn, ErrorReason::kUnknownColumnOfTable)
      .Message("column \"{}\" of relation \"{}\" does not exist", column.name, name)
      .Position(PositionOf(column.location));
}

Status Target::CheckIsColumn(uint32_t position, WriteVerb verb) const {
  if (position < columns.size()) return Status::Ok();
  const ComputedColumn& column = computed[position - columns.size()];
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("cannot {} column \"{}\" of view \"{}\"", WordOf(verb), names[position],
               views[column.level].view->name)
      .Detail("View columns that are not columns of their base relation are not updatable.");
}

Oid Target::WriterFor(Oid role) const {
  return views.empty() ? role : catalog::ReadsAs(*views.back().view);
}

Result<Target> TargetBinder::Open(const ast::RelationName& name, WriteVerb verb,
                                  std::vector<WriteVerb> actions) {
  actions_ = std::move(actions);
  if (FindTransitionTable(context_.planner().variables, name) != nullptr) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("relation \"{}\" cannot be the target of a modifying statement", name.name);
  }
  HELIOS_TRY(const FoundTable found, FindTable(context_, name));
  if (found.system != nullptr) {
    return Error(ErrorCode::kInsufficientPrivilege)
        .Message("permission denied: \"{}\" is a system catalog", name.name);
  }
  if (found.object->kind() != catalog::ObjectKind::kTable) {
    return Error(ErrorCode::kWrongObjectType)
        .Message("cannot {} {} \"{}\"", WordOf(verb),
                 found.object->kind() == catalog::ObjectKind::kSequence ? "sequence" : "index",
                 name.name)
        .Position(PositionOf(name.location));
  }
  Target target;
  target.table = static_cast<const catalog::Table*>(found.object);
  target.name = target.table->name;
  if (RecordedNames* notes = context_.notes())
    notes->relations[&name] = {target.table->oid, found.schema,
                               context_.snapshot().FindSchema(found.schema)->name};
  if (target.table->table_kind == catalog::TableKind::kMaterializedView) {
    return Error(ErrorCode::kWrongObjectType)
        .Message("cannot change materialized view \"{}\"", name.name);
  }
  HELIOS_TRY(const bool is_opened, IsOpened(*target.table));
  if (is_opened) {
    // The table below is written with the rights of the view's owner.
    const Temporarily role(context_.needs().role(), context_.needs().role());
    HELIOS_TRY(OpenView(*target.table, verb, &target));
    NeedActions(target.table->oid);
  } else {
    target.SeeTable(context_.snapshot(), !name.only && verb != WriteVerb::kInsert);
    if (verb == WriteVerb::kInsert && context_.rules().FollowsColumnOrder() &&
        target.table->options.contains(kColumnOrderOption)) {
      target.order = ColumnOrderOf(*target.table);
    }
  }
  if (IsForeign(target.table)) {
    HELIOS_TRY(CheckForeignChange(context_.snapshot(), *target.table,
                                  verb == WriteVerb::kInsert   ? ForeignChange::kInsert
                                  : verb == WriteVerb::kUpdate ? ForeignChange::kUpdate
                                                               : ForeignChange::kDelete));
  }
  context_.needs().AddLock(target.table->oid, target.table->name,
                           hidb::TableLockMode::kRowExclusive);
  if (target.tree != nullptr) {
    for (const TableTree::Member& member : target.tree->members) {
      context_.needs().AddLock(member.table->oid, member.table->name,
                               hidb::TableLockMode::kRowExclusive);
    }
    HELIOS_TRY(target.write,
               BuildTreeTarget(*target.table, *target.tree, context_.plan(), context_.planner()));
  } else {
    HELIOS_TRY(target.write, BuildWriteTarget(*target.table, context_.plan(), context_.planner()));
  }
  return target;
}

ScopeRelation* TargetBinder::NewRelation(const Target& target, const std::string& alias) {
  ScopeRelation* relation = context_.NewRelation();
  relation->alias = alias;
  relation->table = target.table->oid;
  if (alias == target.table->name) relation->schema = target.write->schema_name;
  return relation;
}

void TargetBinder::AddColumn(QueryScope& scope, ScopeRelation* relation, const std::string& name,
                             uint32_t id, int16_t number) {
  relation->columns.push_back({name, id});
  relation->column_numbers.push_back(number);
  columns_.SetRelation(id, relation);
  columns_.SetOwner(id, &scope);
}

ScopeRelation* TargetBinder::MakeRelation(QueryScope& scope, const Target& target,
                                          const std::string& alias,
                                          const std::vector<uint32_t>& ids) {
  ScopeRelation* relation = NewRelation(target, alias);
  const ViewLevel* view = target.views.empty() ? nullptr : &target.views[0];
  relation->catalog_table = view == nullptr ? target.table : view->view;
  relation->has_child_tables = target.tree != nullptr;
  for (const uint32_t i : target.order) {
    if (target.names[i].empty()) continue;
    const int16_t number = view == nullptr ? target.columns[i]->number : view->numbers[i];
    AddColumn(scope, relation, target.names[i], ids[i], number);
  }
  return relation;
}

ScopeRelation* TargetBinder::MakeViewSource(QueryScope& scope, const Target& target,
                                            const ViewLevel& level,
                                            const std::vector<uint32_t>& ids) {
  ScopeRelation* relation = NewRelation(target, level.alias);
  for (size_t i = 0; i < level.names.size(); ++i) {
    if (level.names[i].empty()) continue;
    const int16_t number = i < target.columns.size() ? target.columns[i]->number : int16_t{0};
    AddColumn(scope, relation, level.names[i], ids[i], number);
  }
  return relation;
}

Status TargetBinder::LoadDefaults(const Target& target) {
  if (!defaults_.empty()) return Status::Ok();
  HELIOS_TRY(defaults_, BindColumnDefaults(*target.table, context_.planner()));
  // A view's own defaults come before those of what it reads.
  for (size_t level = target.views.size(); level-- > 0;) {
    const catalog::Table& view = *target.views[level].view;
    const std::vector<std::string>& shown =
        level == 0 ? target.names : target.views[level - 1].names;
    HELIOS_TRY(std::vector<ExprPtr> own, BindColumnDefaults(view, context_.planner()));
    size_t index = 0;
    for (const catalog::Column& column : view.columns) {
      if (column.dropped) continue;
      ExprPtr& value = own[index++];
      const size_t position = std::find(shown.begin(), shown.end(), column.name) - shown.begin();
      if (column.default_sql.empty() || position >= target.columns.size()) continue;
      defaults_[position] = std::move(value);
    }
  }
  return Status::Ok();
}

Result<ExprPtr> TargetBinder::DefaultOf(const Target& target, uint32_t position) {
  HELIOS_TRY(LoadDefaults(target));
  // Columns of child tables have none.
  if (position < defaults_.size() && defaults_[position] != nullptr) {
    return defaults_[position]->Clone();
  }
  return NullFor(target, position);
}

Result<ExprPtr> TargetBinder::UpdateDefaultOf(const Target& target, uint32_t position) {
  if (target.views.empty()) return DefaultOf(target, position);
  const catalog::Table& view = *target.views[0].view;
  HELIOS_TRY(std::vector<ExprPtr> own, BindColumnDefaults(view, context_.planner()));
  size_t index = 0;
  for (const catalog::Column& column : view.columns) {
    if (column.dropped) continue;
    ExprPtr& value = own[index++];
    if (column.name == target.names[position] && value != nullptr) return std::move(value);
  }
  return NullFor(target, position);
}

ExprPtr TargetBinder::NullFor(const Target& target, uint32_t position) const {
  const SqlType type = target.columns[position]->type;
  Value null = Value::Null(type);
  null.SetPhysical(types_.Physical(type.oid));
  return std::make_unique<expr::ConstantExpr>(std::move(null));
}

}  // namespace helios::sql::binder
