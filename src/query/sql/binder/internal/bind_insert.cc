// INSERT.
#include <algorithm>
#include <optional>

#include "common/expr/hidden_rows.h"
#include "query/sql/binder/internal/arbiter.h"
#include "query/sql/binder/internal/binder.h"
#include "query/sql/binder/internal/dml_binder.h"
#include "query/sql/binder/internal/insert_rows.h"
#include "query/sql/binder/internal/rule_rows.h"
#include "query/sql/binder/internal/set_list.h"
#include "query/sql/binder/internal/target_list.h"
#include "query/sql/plan/walk.h"
#include "query/sql/stored/collation_keys.h"
#include "query/sql/stored/foreign_table.h"

namespace helios::sql::binder {

namespace {
namespace t = type_oid;

// How many columns get values: without a list, as many as there are. Nothing: `t.*` among them has
// to be bound first.
std::optional<size_t> WidthOf(const ast::InsertStatement& insert, size_t column_count) {
  if (insert.source == nullptr) return 0;
  if (!insert.columns.empty() || !IsPlainValues(*insert.source)) return column_count;
  const ast::ExprList& row = insert.source->values.front();
  const auto is_star = [](const ast::ExprPtr& value) { return IsStar(*value); };
  if (std::ranges::any_of(row, is_star)) return std::nullopt;
  return std::min(column_count, row.size());
}

// ON CONFLICT: the row that is there already must be one that the views show.
void RequireShown(ExprPtr shown, const Target& target, std::vector<plan::PolicyCheck>* checks) {
  if (shown == nullptr) return;
  auto require =
      std::make_unique<expr::FunctionExpr>(expr::RequireShown(), SqlType{type_oid::kBool, -1});
  require->children.push_back(std::move(shown));
  require->children.push_back(
      std::make_unique<expr::ConstantExpr>(Value::Text(target.views[0].view->name)));
  // Behind the policies of the row that is there, before those of what becomes of it.
  const auto is_of_existing = [](const plan::PolicyCheck& check) { return check.of_existing; };
  auto place = std::find_if(checks->rbegin(), checks->rend(), is_of_existing).base();
  if (place == checks->begin()) place = checks->end();
  plan::PolicyCheck check;
  check.condition = std::move(require);
  check.of_existing = true;
  checks->insert(place, std::move(check));
}

// A first column without a name stands for all that the list does not name. Empty: there is none.
std::vector<ast::AssignmentTarget> SpellOutOthers(const BindContext& context, const Target& target,
                                                  const ast::InsertStatement& insert) {
  std::vector<ast::AssignmentTarget> columns;
  if (insert.columns.empty() || !insert.columns[0].name.empty()) return columns;
  const auto named = std::span(insert.columns).subspan(1);
  for (const uint32_t position : target.order) {
    const std::string& name = target.names[position];
    const bool is_named = std::ranges::any_of(named, [&](const ast::AssignmentTarget& column) {
      return context.SameName(NameKind::kColumn, column.name, name);
    });
    if (!is_named) columns.emplace_back().name = name;
  }
  for (const ast::AssignmentTarget& column : named) columns.emplace_back().name = column.name;
  return columns;
}
}  // namespace

std::vector<uint32_t> DmlBinder::NewRowIds(const Target& target) {
  std::vector<uint32_t> ids;
  for (const catalog::Column* column : target.columns) {
    const uint32_t id = columns_.Add(column->name, column->type);
    columns_[id].table = target.table->oid;
    columns_[id].column_number = column->number;
    columns_.Declare(id, column->declared_type);
    context_.has_collate() |= HasOwnCollation(context_.snapshot(), *column);
    ids.push_back(id);
  }
  return ids;
}

Status DmlBinder::BindConflict(const ast::OnConflict& conflict, const Target& target,
                               QueryScope& scope, plan::InsertNode* node) {
  using OnConflict = plan::InsertNode::OnConflict;
  const bool update = conflict.action == ast::ConflictAction::kUpdate;
  const bool replace = conflict.action == ast::ConflictAction::kReplace;
  node->on_conflict = update    ? OnConflict::kUpdate
                      : replace ? OnConflict::kReplace
                                : OnConflict::kNothing;
  if (replace || (update && conflict.any_key)) {
    HELIOS_TRY(RefuseForeign(target.table, "changing the row that is in the way"));
  }
  if (conflict.elements.empty() && conflict.constraint.empty()) {
    if (replace) NeedDeletes(target);
    if (!update || conflict.any_key) {
      HELIOS_TRY(CheckAllArbiters(target));
      return update ? BindConflictUpdate(conflict, target, scope, node) : Status::Ok();
    }
    return Error(ErrorCode::kSyntaxError)
        .Message("ON CONFLICT DO UPDATE requires inference specification or constraint name")
        .Hint("For example, ON CONFLICT (column_name).")
        .Position(PositionOf(conflict.location));
  }
  HELIOS_TRY(node->arbiter, FindArbiter(context_, conflict, target));
  // Who is told of a conflict learns which keys there are.
  for (const uint32_t position : ArbiterColumns(*target.write, *node->arbiter)) {
    targets_.NeedColumn(target, catalog::Privilege::kSelect, position);
  }
  return update ? BindConflictUpdate(conflict, target, scope, node) : Status::Ok();
}

void DmlBinder::NeedDeletes(const Target& target) {
  if (target.views.empty()) {
    context_.needs().AddPrivilege(target.table->oid, catalog::Privilege::kDelete);
  }
}

Status DmlBinder::BindConflictUpdate(const ast::OnConflict& conflict, const Target& target,
                                     QueryScope& scope, plan::InsertNode* node) {
  const std::vector<uint32_t> current = node->row_ids;
  const std::vector<uint32_t> excluded_ids = NewRowIds(target);
  QueryScope& inner = NewScope();
  inner.relations = scope.relations;
  ScopeRelation* excluded = context_.NewRelation();
  excluded->alias = "excluded";
  excluded->columns_visible = !conflict.any_key;
  // Whoever reads a column of the proposed row may read that of the table or view: triggers and
  // defaults have filled it.
  const ViewLevel* view = target.views.empty() ? nullptr : &target.views[0];
  excluded->catalog_table = view == nullptr ? target.table : view->view;
  HELIOS_TRY(const std::vector<uint32_t> shown_ids, targets_.AddComputed(target, excluded_ids));
  for (const uint32_t i : target.order) {
    excluded->columns.push_back({target.names[i], shown_ids[i]});
    excluded->column_numbers.push_back(view == nullptr ? target.columns[i]->number
                                                       : view->numbers[i]);
    columns_.SetRelation(shown_ids[i], excluded);
  }
  inner.relations.push_back(excluded);
  node->row_ids.insert(node->row_ids.end(), excluded_ids.begin(), excluded_ids.end());
  SetListBinder list(context_, targets_, target, current, inner);
  list.FollowOrder();
  HELIOS_TRY(list.Bind(conflict.assignments, nullptr, &node->set));
  if (conflict.where != nullptr) {
    inner.clause = Clause::kWhere;
    HELIOS_TRY(node->set_where, BindExpr(context_, *conflict.where, inner));
    HELIOS_TRY(node->set_where, types_.CoerceBoolean(std::move(node->set_where), "WHERE"));
  }
  return Status::Ok();
}

void DmlBinder::NeedInserts(const Target& target, const std::vector<uint32_t>& columns,
                            size_t given) {
  if (given == 0 && target.views.empty()) {
    context_.needs().AddPrivilege(target.table->oid, catalog::Privilege::kInsert);
  }
  for (size_t i = 0; i < given; ++i) {
    targets_.NeedColumn(target, catalog::Privilege::kInsert, columns[i]);
  }
}

Status DmlBinder::BindInsertReturning(const ast::InsertStatement& insert, const Target& target,
                                      QueryScope& scope, plan::InsertNode* node,
                                      std::vector<ResultColumn>* columns) {
  if (insert.returning.empty()) return Status::Ok();
  ScopeRelation& row = *scope.relations.front();
  row.written = true;
  node->system_ids = {columns_.Add("ctid", {t::kBytea, -1}), columns_.Add("xmax", {t::kXid, -1})};
  if (row.catalog_table->table_kind != catalog::TableKind::kView) {
    row.row_key = node->system_ids[0];
    row.xmax = node->system_ids[1];
  }
  node->has_returning = true;
  HELIOS_TRY(AddInsertVersions(insert, target, scope, node));
  HELIOS_TRY(BindReturning(insert.returning, scope, &node->returning, &node->ids, columns));
  plan::IdSet used;
  for (const ExprPtr& expr : node->returning) {
    plan::CollectIds(*expr, context_.subplans(), &used);
  }
  node->with_system_columns =
      used.contains(row.row_key) || used.contains(row.xmax) || !node->old_ids.empty();
  return Status::Ok();
}

Result<BoundQuery> DmlBinder::BindInsert(const ast::InsertStatement& insert) {
  HELIOS_TRY(with_.Bind(insert.with.get()));
  context_.BeginWrite(insert.is_lenient);
  QueryScope& scope = NewScope();
  HELIOS_TRY(const Target target, targets_.Open(insert.relation, WriteVerb::kInsert));
  const std::vector<ast::AssignmentTarget> spelled = SpellOutOthers(context_, target, insert);
  InsertRows rows(context_, targets_, target, spelled.empty() ? insert.columns : spelled,
                  insert.overriding);
  HELIOS_TRY(rows.FindColumns());
  rows.set_by_name(insert.by_name);
  const std::optional<size_t> width =
      insert.by_name ? std::nullopt : WidthOf(insert, rows.columns().size());
  if (width.has_value()) NeedInserts(target, rows.columns(), *width);
  auto node = std::make_unique<plan::InsertNode>();
  node->target = target.write;
  node->foreign_role = target.WriterFor(context_.needs().role());

  rows.set_replaces_nulls(insert.is_lenient ||
                          (insert.source != nullptr && insert.source->values.size() != 1));
  HELIOS_TRY(NodePtr source, rows.Bind(insert.source.get(), with_.ctes(), scope));
  if (!width.has_value()) NeedInserts(target, rows.columns(), rows.width());
  std::vector<uint32_t> given = source->ids;
  HELIOS_TRY(source, RowsLeftByRules(context_, *target.table, catalog::Rule::Event::kInsert,
                                     {std::move(source), std::move(given)}));
  node->row_ids = NewRowIds(target);
  HELIOS_TRY(shown_ids_, targets_.AddComputed(target, node->row_ids));
  QueryScope& row_scope = NewScope();
  const std::string& alias = insert.alias == nullptr ? insert.relation.name : insert.alias->name;
  row_scope.relations.push_back(targets_.MakeRelation(row_scope, target, alias, shown_ids_));
  HELIOS_TRY(node->check_option,
             targets_.ViewConditions(target, shown_ids_, true, &node->check_option_view));
  if (insert.on_conflict != nullptr) {
    HELIOS_TRY(BindConflict(*insert.on_conflict, target, row_scope, node.get()));
    if (insert.on_conflict->action != ast::ConflictAction::kNothing) {
      const bool replaces = insert.on_conflict->action == ast::ConflictAction::kReplace;
      HELIOS_TRY(PrepareRowChanges(*target.write, replaces ? nullptr : &node->set, context_));
      if (replaces) NeedChildren(*target.write, nullptr, context_.snapshot(), &context_.needs());
    }
  }
  LockParents(*target.write, &context_.needs());
  NeedParents(*target.write, nullptr, context_.snapshot(), &context_.needs());
  std::vector<ResultColumn> columns;
  HELIOS_TRY(BindInsertReturning(insert, target, row_scope, node.get(), &columns));
  HELIOS_TRY(Secure(target, node.get()));
  if (node->on_conflict == plan::InsertNode::OnConflict::kUpdate) {
    std::string checked_view;
    HELIOS_TRY(ExprPtr shown,
               targets_.ViewConditions(target, shown_ids_, /*checked=*/false, &checked_view));
    RequireShown(std::move(shown), target, &node->policy_checks);
  }
  node->children.push_back(std::move(source));
  targets_.NeedReadsBelow(target, shown_ids_);
  return Finish(std::move(node), std::move(columns));
}

}  // namespace helios::sql::binder
