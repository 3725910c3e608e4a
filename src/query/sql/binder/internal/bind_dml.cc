// What statements that write share, and UPDATE and DELETE themselves.
#include <algorithm>

#include "common/expr/function_registry.h"
#include "common/expr/internal_functions.h"
#include "query/sql/binder/internal/barrier.h"
#include "query/sql/binder/internal/bind_where.h"
#include "query/sql/binder/internal/binder.h"
#include "query/sql/binder/internal/calls.h"
#include "query/sql/binder/internal/catalog_update.h"
#include "query/sql/binder/internal/child_tables.h"
#include "query/sql/binder/internal/clause.h"
#include "query/sql/binder/internal/declared_types.h"
#include "query/sql/binder/internal/dml_binder.h"
#include "query/sql/binder/internal/from_binder.h"
#include "query/sql/binder/internal/name_binder.h"
#include "query/sql/binder/internal/rule_rows.h"
#include "query/sql/binder/internal/set_list.h"
#include "query/sql/binder/internal/target_list.h"
#include "query/sql/plan/walk.h"
#include "query/sql/stored/foreign_table.h"

namespace helios::sql::binder {

namespace {
namespace t = type_oid;
using expr::As;
using expr::ExprKind;
}  // namespace

Result<BoundQuery> DmlBinder::Bind(const ast::Statement& statement) {
  switch (statement.kind) {
    case ast::StatementKind::kInsert:
      return BindInsert(ast::As<ast::InsertStatement>(statement));
    case ast::StatementKind::kUpdate:
      return BindUpdate(ast::As<ast::UpdateStatement>(statement));
    case ast::StatementKind::kDelete:
      return BindDelete(ast::As<ast::DeleteStatement>(statement));
    case ast::StatementKind::kMerge:
      return BindMerge(ast::As<ast::MergeStatement>(statement));
    default:
      break;
  }
  return Error(ErrorCode::kFeatureNotSupported).Message("this statement cannot be planned");
}

BoundQuery DmlBinder::Finish(NodePtr node, std::vector<ResultColumn> columns) {
  targets_.ReplaceComputed(*node);
  BoundQuery query;
  query.columns = std::move(columns);
  query.node = with_.Wrap(std::move(node));
  return query;
}

Status DmlBinder::BindReturning(const std::vector<ast::TargetItem>& items, QueryScope& scope,
                                std::vector<ExprPtr>* returning, std::vector<uint32_t>* ids,
                                std::vector<ResultColumn>* columns) {
  scope.clause = Clause::kReturning;
  std::vector<TargetEntry> targets;
  HELIOS_TRY(TargetListBinder(context_, scope).Bind(items, &targets));
  for (TargetEntry& target : targets) {
    HELIOS_TRY(target.expr, types_.ResolveUnknown(std::move(target.expr)));
    const uint32_t id = columns_.Add(target.name, target.expr->type);
    columns_.Declare(id, DeclaredTypeOf(context_, *target.expr));
    if (target.expr->kind == ExprKind::kColumn) {
      const plan::ColumnRecord& from = columns_[As<expr::ColumnExpr>(*target.expr).index];
      columns_[id].table = from.table;
      columns_[id].column_number = from.column_number;
    }
    columns->push_back({target.name, id});
    ids->push_back(id);
    returning->push_back(std::move(target.expr));
  }
  return Status::Ok();
}

NodePtr DmlBinder::ScanTarget(const Target& target, const std::string& alias) {
  ScopeRelation base;
  base.alias = alias;
  NodePtr node = MakeScan(context_, *target.table, &base);
  scan_ = base.scan;
  scan_->foreign = {.role = target.WriterFor(context_.needs().role()), .is_target = true};
  for (const ScopeColumn& column : base.columns) scan_ids_.push_back(column.id);
  if (target.tree != nullptr) ReadChildTables(target, columns_, scan_, &scan_ids_);
  row_key_ = base.row_key;
  writer_ = base.writer;
  return SecurityOf(target).Guard(std::move(node), scan_ids_, &barrier_);
}

Result<NodePtr> DmlBinder::ShowTarget(const Target& target) {
  Oid& role = context_.needs().role();
  const Temporarily reads(role, target.WriterFor(role));
  ScopeRelation shown;
  HELIOS_TRY(NodePtr node, FromBinder(context_, NewScope()).BindView(*target.table, &shown, -1));
  auto project = std::make_unique<plan::ProjectNode>();
  for (const ScopeColumn& column : shown.columns) {
    scan_ids_.push_back(column.id);
    project->expressions.push_back(columns_.Make(column.id));
  }
  row_key_ = columns_.Add("(row key)", {t::kBytea, -1});
  // Not NULL, by which MERGE knows that no row matches.
  project->expressions.push_back(
      std::make_unique<expr::ConstantExpr>(Value::Bytes({t::kBytea, -1}, "")));
  project->ids = scan_ids_;
  project->ids.push_back(row_key_);
  project->children.push_back(std::move(node));
  return project;
}

Result<NodePtr> DmlBinder::BindTargetRows(const Target& target, const ast::RelationName& name,
                                          const ast::Alias* alias, QueryScope& scope) {
  NodePtr node;
  if (target.table->table_kind == catalog::TableKind::kView) {
    HELIOS_TRY(node, ShowTarget(target));
  } else {
    node = ScanOnly(ScanTarget(target, alias == nullptr ? target.table->name : alias->name),
                    *target.table, name);
  }
  std::string unused;
  HELIOS_TRY(shown_ids_, targets_.AddComputed(target, scan_ids_));
  HELIOS_TRY(ExprPtr visible, targets_.ViewConditions(target, shown_ids_, false, &unused));
  if (visible != nullptr) node = plan::MakeFilter(std::move(node), std::move(visible));
  const bool hides_rows = std::ranges::any_of(target.views, [](const ViewLevel& level) {
    return catalog::HasFlag(*level.view, "security_barrier");
  });
  if (hides_rows) node = MakeBarrier(std::move(node));
  target_rows_ = node.get();
  ScopeRelation* relation =
      targets_.MakeRelation(scope, target, alias == nullptr ? name.name : alias->name, shown_ids_);
  if (scan_ != nullptr) relation->row_key = row_key_;
  relation->writer = writer_;
  scope.relations.push_back(relation);
  return node;
}

Result<NodePtr> DmlBinder::BindMatched(const Target& target, const ast::RelationName& name,
                                       const ast::Alias* alias,
                                       const std::vector<ast::FromPtr>& from,
                                       const ast::Expr* where, QueryScope& scope) {
  HELIOS_TRY(NodePtr node, BindTargetRows(target, name, alias, scope));
  if (!from.empty()) {
    // Items of FROM do not see the target, except as a name that is taken.
    HELIOS_TRY(NodePtr other, FromBinder(context_, scope).BindList(from));
    auto join = std::make_unique<plan::JoinNode>();
    join->ids = node->ids;
    join->ids.insert(join->ids.end(), other->ids.begin(), other->ids.end());
    join->children.push_back(std::move(node));
    join->children.push_back(std::move(other));
    node = std::move(join);
  }
  if (const auto* current = ast::TryAs<ast::CurrentOf>(where)) {
    HELIOS_TRY(BindCurrentOf(*current, target, &node));
  } else if (where != nullptr) {
    HELIOS_TRY(ExprPtr predicate, BindWhereCondition(context_, *where, scope));
    predicate = context_.assignment_rules().ConditionOfWrite(types_, std::move(predicate));
    node = plan::MakeFilter(std::move(node), std::move(predicate));
  }
  return node;
}

Result<NodePtr> DmlBinder::Choose(const ast::ChosenRows& chosen, QueryScope& scope, NodePtr node) {
  if (!chosen.order_by.empty()) {
    auto sort = std::make_unique<plan::SortNode>();
    sort->ids = node->ids;
    scope.clause = Clause::kOrderBy;
    for (const ast::SortItem& item : chosen.order_by) {
      HELIOS_TRY(ExprPtr key, BindExpr(context_, *item.expr, scope));
      HELIOS_TRY(plan::SortKey bound, MakeSortKey(types_, std::move(key), item));
      sort->keys.push_back(std::move(bound));
    }
    sort->children.push_back(std::move(node));
    node = std::move(sort);
  }
  if (chosen.limit == nullptr) return node;
  auto first = std::make_unique<plan::LimitNode>();
  first->ids = node->ids;
  scope.clause = Clause::kLimit;
  HELIOS_TRY(first->limit, BindExpr(context_, *chosen.limit, scope));
  HELIOS_TRY(first->limit, types_.CoerceInt8(std::move(first->limit), "LIMIT"));
  HELIOS_TRY(CheckNoVariables(context_, *first->limit, scope, "LIMIT", chosen.limit->location));
  first->children.push_back(std::move(node));
  return NodePtr(std::move(first));
}

Status DmlBinder::BindCurrentOf(const ast::CurrentOf& current, const Target& target,
                                NodePtr* node) {
  if (target.table->table_kind == catalog::TableKind::kView || !target.views.empty()) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("WHERE CURRENT OF on a view is not implemented");
  }
  HELIOS_TRY(RefuseForeign(target.table, "WHERE CURRENT OF"));
  auto call = std::make_unique<expr::FunctionExpr>(
      expr::GetInternalFunction(expr::InternalFunction::kCurrentOf), SqlType{t::kBytea, -1});
  const auto add = [&](Value value) {
    call->children.push_back(std::make_unique<expr::ConstantExpr>(std::move(value)));
  };
  const VariableNames* const names = context_.planner().variables;
  const auto variable = names == nullptr ? decltype(names->found)::const_iterator()
                                         : names->found.find({current.cursor});
  if (names != nullptr && variable != names->found.end() && variable->second.ok() &&
      variable->second->type.oid == t::kRefcursor) {
    // Its value is the name.
    QueryScope scope;
    HELIOS_TRY(ExprPtr name,
               NameBinder(context_, scope).BindVariable(ast::NameList(1), *variable->second, -1));
    call->children.push_back(std::move(name));
  } else {
    add(Value::Text(current.cursor));
  }
  add(Value::Fixed<uint32_t>({t::kOid, -1}, target.table->oid));
  add(Value::Text(target.table->name));
  if (target.table->table_kind == catalog::TableKind::kPartitioned || target.tree != nullptr) {
    // Each partition would look for the key among its own.
    auto equal = std::make_unique<expr::FunctionExpr>(expr::EqualityOperator(t::kBytea)->function,
                                                      SqlType{t::kBool, -1});
    equal->operator_name = "=";
    equal->children.push_back(columns_.Make(row_key_));
    equal->children.push_back(std::move(call));
    *node = plan::MakeFilter(std::move(*node), std::move(equal));
    return Status::Ok();
  }
  scan_->bounds.emplace_back();
  scan_->bounds.back().row_key = std::move(call);
  scan_->bound_selectivity = 0;
  return Status::Ok();
}

NodePtr DmlBinder::ShapeForWrite(NodePtr node, const plan::Node& writer) {
  std::vector<uint32_t> ids = scan_ids_;
  const plan::IdSet own(ids.begin(), ids.end());
  ids.push_back(row_key_);
  plan::IdSet used;
  plan::ForEachExpr(
      writer, [&](const expr::Expr& expr) { plan::CollectIds(expr, context_.subplans(), &used); });
  for (const uint32_t id : node->ids) {
    if (used.contains(id) && !own.contains(id)) ids.push_back(id);
  }
  return Shape(std::move(node), ids);
}

Result<BoundQuery> DmlBinder::BindUpdate(const ast::UpdateStatement& update) {
  if (const auto* query = QueryOfCatalogUpdate(context_, update))
    return BindQuery(context_, *query, parent_, with_.ctes());
  context_.BeginWrite(update.is_lenient);
  HELIOS_TRY(with_.Bind(update.with.get()));
  QueryScope& scope = NewScope();
  HELIOS_TRY(const Target target, targets_.Open(update.relation, WriteVerb::kUpdate));
  HELIOS_TRY(NodePtr child, BindMatched(target, update.relation, update.alias.get(), update.from,
                                        update.where.get(), scope));
  HELIOS_TRY(child, Choose(update.chosen, scope, std::move(child)));
  auto node = std::make_unique<plan::UpdateNode>();
  node->target = target.write;
  node->foreign_role = target.WriterFor(context_.needs().role());
  SetListBinder list(context_, targets_, target, scan_ids_, scope);
  if (update.from.empty()) list.FollowOrder();
  HELIOS_TRY(list.Bind(update.assignments, &child, &node->set));
  NoteReadsIn(*child);
  NoteReads(node->set);
  HELIOS_TRY(child, RowsLeftByRules(context_, *target.table, catalog::Rule::Event::kUpdate,
                                    {std::move(child), scan_ids_, &node->set}));
  LockParents(*target.write, &context_.needs());
  HELIOS_TRY(PrepareRowChanges(*target.write, &node->set, context_));
  NeedParents(*target.write, &node->set, context_.snapshot(), &context_.needs());
  NeedChildren(*target.write, &node->set, context_.snapshot(), &context_.needs());
  std::vector<ResultColumn> columns;
  node->row_ids = scan_ids_;
  scope.relations.front()->written = true;
  HELIOS_TRY(node->check_option,
             targets_.ViewConditions(target, shown_ids_, true, &node->check_option_view));
  if (!update.returning.empty()) {
    node->has_returning = true;
    // tableoid and ctid are those of the row as it is now, which may have moved.
    ScopeRelation& row = *scope.relations.front();
    node->new_key_id = columns_.Add("(new row key)", {t::kBytea, -1});
    if (row.row_key != kNoColumn) row.row_key = node->new_key_id;
    HELIOS_TRY(const ast::RowAliases names,
               VersionNames(update.returning, update.row_aliases.get(), scope));
    if (!names.old_row.empty()) {
      HELIOS_TRY(AddVersion(names.old_row, target, KeepOldRow(target, &child), nullptr, scope));
    }
    HELIOS_TRY(AddVersion(names.new_row, target, scan_ids_, nullptr, scope));
    HELIOS_TRY(BindReturning(update.returning, scope, &node->returning, &node->ids, &columns));
    plan::IdSet used;
    for (const ExprPtr& expr : node->returning) {
      plan::CollectIds(*expr, context_.subplans(), &used);
    }
    node->with_new_key = used.contains(node->new_key_id);
  }
  HELIOS_TRY(Secure(target, node.get()));
  targets_.ReplaceComputed(*node);  // The child must give what OLD reads.
  node->children.push_back(ShapeForWrite(std::move(child), *node));
  targets_.NeedReadsBelow(target, shown_ids_);
  return Finish(std::move(node), std::move(columns));
}

Result<BoundQuery> DmlBinder::BindDelete(const ast::DeleteStatement& statement) {
  context_.BeginWrite(statement.is_lenient);
  HELIOS_TRY(with_.Bind(statement.with.get()));
  QueryScope& scope = NewScope();
  HELIOS_TRY(const Target target, targets_.Open(statement.relation, WriteVerb::kDelete));
  if (target.views.empty()) {
    context_.needs().AddPrivilege(target.table->oid, catalog::Privilege::kDelete);
  }
  HELIOS_TRY(NodePtr child, BindMatched(target, statement.relation, statement.alias.get(),
                                        statement.using_items, statement.where.get(), scope));
  HELIOS_TRY(child, Choose(statement.chosen, scope, std::move(child)));
  auto node = std::make_unique<plan::DeleteNode>();
  node->target = target.write;
  node->foreign_role = target.WriterFor(context_.needs().role());
  NoteReadsIn(*child);
  HELIOS_TRY(child, RowsLeftByRules(context_, *target.table, catalog::Rule::Event::kDelete,
                                    {std::move(child), scan_ids_}));
  HELIOS_TRY(PrepareRowChanges(*target.write, nullptr, context_));
  NeedChildren(*target.write, nullptr, context_.snapshot(), &context_.needs());
  std::vector<ResultColumn> columns;
  if (!statement.returning.empty()) {
    node->has_returning = true;
    HELIOS_TRY(const ast::RowAliases names,
               VersionNames(statement.returning, statement.row_aliases.get(), scope));
    HELIOS_TRY(AddVersion(names.old_row, target, scan_ids_, nullptr, scope));
    HELIOS_TRY(AddVersion(names.new_row, target, scan_ids_,
                          std::make_unique<expr::ConstantExpr>(Value::Bool(false)), scope));
    HELIOS_TRY(BindReturning(statement.returning, scope, &node->returning, &node->ids, &columns));
  }
  HELIOS_TRY(Secure(target, node.get()));
  node->children.push_back(ShapeForWrite(std::move(child), *node));
  targets_.NeedReadsBelow(target, shown_ids_);
  return Finish(std::move(node), std::move(columns));
}

}  // namespace helios::sql::binder
