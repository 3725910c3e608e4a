// Queries: the steps of a SELECT, and what every query ends with.
#include <algorithm>

#include "common/base/stack.h"
#include "common/catalog/field_options.h"
#include "common/catalog/view_options.h"
#include "query/sql/binder/internal/bind_where.h"
#include "query/sql/binder/internal/call_binder.h"
#include "query/sql/binder/internal/calls.h"
#include "query/sql/binder/internal/declared_types.h"
#include "query/sql/binder/internal/formula_calls.h"
#include "query/sql/binder/internal/from_binder.h"
#include "query/sql/binder/internal/row_security.h"
#include "query/sql/binder/internal/select_binder.h"
#include "query/sql/binder/internal/with_binder.h"
#include "query/sql/plan/walk.h"
#include "query/sql/stored/foreign_table.h"

namespace helios::sql::binder {

namespace {
namespace t = type_oid;
using expr::As;
using expr::ExprKind;

constexpr int kQueryDepthMax = 200;
}  // namespace

Result<BoundQuery> BindQuery(BindContext& context, const ast::SelectStatement& select,
                             QueryScope* parent, CteScope* ctes, const QueryOptions& options) {
  HELIOS_TRY(CheckStack());
  QueryScope& scope = context.NewScope(parent, ctes);
  if (scope.depth > kQueryDepthMax) {
    return Error(ErrorCode::kStatementTooComplex).Message("sub-selects are nested too deeply");
  }
  scope.select = &select;
  WithBinder with(context, parent, ctes);
  HELIOS_TRY(with.Bind(select.with.get()));
  scope.ctes = with.ctes();
  HELIOS_TRY(BoundQuery query, SelectBinder(context, select, scope, options).Bind());
  query.node = with.Wrap(std::move(query.node));
  return query;
}

namespace {
const char* LockName(const ast::LockingClause& clause) {
  static constexpr const char* kNames[] = {"FOR KEY SHARE", "FOR SHARE", "FOR NO KEY UPDATE",
                                           "FOR UPDATE"};
  return kNames[static_cast<size_t>(clause.strength)];
}

Status CheckWindowNames(const BindContext& context, const std::vector<ast::WindowSpec>& windows) {
  for (size_t i = 0; i < windows.size(); ++i) {
    for (size_t j = 0; j < i; ++j) {
      if (!context.SameName(NameKind::kColumn, windows[i].name, windows[j].name)) continue;
      return Error(ErrorCode::kWindowingError)
          .Message("window \"{}\" is already defined", windows[i].name)
          .Position(PositionOf(windows[i].location));
    }
  }
  return Status::Ok();
}
}  // namespace

Result<BoundQuery> SelectBinder::Bind() {
  if (select_.op != ast::SetOperation::kNone) return BindSetOperation();
  return select_.values.empty() ? BindPlainSelect() : BindValues();
}

Result<BoundQuery> SelectBinder::BindPlainSelect() {
  HELIOS_TRY(CheckWindowNames(context_, select_.windows));
  scope_.window_clause = &select_.windows;
  scope_.clause = Clause::kFromSubquery;
  HELIOS_TRY(NodePtr node, FromBinder(context_, scope_).BindList(select_.from));
  HELIOS_TRY(BindClauses());
  if (scope_.self_reference && !scope_.aggregates.empty()) {
    return Error(ErrorCode::kInvalidRecursion)
        .Message("aggregate functions are not allowed in a recursive query's recursive term");
  }
  HELIOS_TRY(FindLockable());
  if (where_ != nullptr) node = plan::MakeFilter(std::move(node), std::move(where_));
  if (IsGrouped()) {
    BuildGroupedSets(&node);
    HELIOS_TRY(BuildAggregate(&node));
  } else if (having_ != nullptr) {
    node = plan::MakeFilter(std::move(node), std::move(having_));
  }
  BuildWindows(&node);
  BuildSets(context_, scope_, &node);
  if (qualify_ != nullptr) node = plan::MakeFilter(std::move(node), std::move(qualify_));
  BuildProjection(&node);
  std::vector<plan::SortKey> keys = TakeSortKeys();
  if (!select_.distinct_on.empty()) {
    node = MakeDistinctOn(std::move(node), std::move(keys));
    keys.clear();  // The order is there already.
  } else if (!distinct_on_.empty()) {
    node = MakeDistinctOn(std::move(node), {});
  } else if (select_.distinct) {
    HELIOS_TRY(node, MakeDistinct(std::move(node)));
  }
  return FinishQuery(std::move(node), std::move(keys));
}

Status SelectBinder::BindHaving() {
  const ast::Expr* having = select_.having.get();
  const bool sees_aliases = types_.rules().HavingSeesAliases();
  const Temporarily aliases(scope_.aliases, sees_aliases ? &std::as_const(targets_) : nullptr);
  const ast::FunctionCall* const qualify = AsClauseCall(having, kQualifyCall);
  if (qualify != nullptr && (qualify->args.size() == 1 || qualify->args.size() == 2)) {
    scope_.clause = Clause::kOrderBy;  // It takes what QUALIFY does.
    HELIOS_TRY(qualify_, BindExpr(context_, *qualify->args[0], scope_));
    HELIOS_TRY(qualify_, types_.CoerceBoolean(std::move(qualify_), "QUALIFY"));
    if (qualify->args.size() == 1) return Status::Ok();
    having = qualify->args[1].get();
  }
  has_having_ = true;
  scope_.clause = Clause::kHaving;
  HELIOS_TRY(having_, BindExpr(context_, *having, scope_));
  HELIOS_TRY(having_, types_.CoerceBoolean(std::move(having_), "HAVING"));
  return Status::Ok();
}

Status SelectBinder::BindClauses() {
  // Where HAVING does not see the items, WHERE does not either: the name may be an outer query's.
  const bool sees_items =
      FormulaRulesOf(types_.rules()) != nullptr && types_.rules().HavingSeesAliases();
  const Temporarily items(scope_.aliases, sees_items ? &std::as_const(targets_) : scope_.aliases);
  scope_.clause = Clause::kSelect;
  HELIOS_TRY(TargetListBinder(context_, scope_).Bind(select_.targets, &targets_));
  for (size_t i = 0; i < targets_.size() && i < options_.targets.size(); ++i) {
    TargetEntry& target = targets_[i];
    if (target.expr->type.oid != t::kUnknown || !options_.targets[i].valid()) continue;
    HELIOS_TRY(target.expr, types_.CoerceAssignment(std::move(target.expr), options_.targets[i],
                                                    target.name, target.location));
  }
  if (select_.where != nullptr) {
    HELIOS_TRY(where_, BindWhereCondition(context_, *select_.where, scope_));
  }
  if (select_.having != nullptr) HELIOS_TRY(BindHaving());
  HELIOS_TRY(BindOrderBy());
  HELIOS_TRY(BindGroupBy());
  HELIOS_TRY(BindDistinct());
  if (!options_.resolve_unknown) return Status::Ok();
  for (TargetEntry& target : targets_) {
    HELIOS_TRY(target.expr, types_.ResolveUnknown(std::move(target.expr)));
  }
  return Status::Ok();
}

bool SelectBinder::IsGrouped() const {
  const bool having_groups = has_having_ && !types_.rules().HavingSeesAliases();
  return !select_.group_by.empty() || !scope_.aggregates.empty() || having_groups ||
         !scope_.groupings.empty();
}

Status SelectBinder::FindLockable() {
  const char* prevents = select_.distinct             ? "DISTINCT clause"
                         : !select_.group_by.empty()  ? "GROUP BY clause"
                         : select_.having != nullptr  ? "HAVING clause"
                         : !scope_.aggregates.empty() ? "aggregate functions"
                         : !scope_.windows.empty()    ? "window functions"
                         : !scope_.sets.empty()       ? "set-returning functions in the target list"
                                                      : nullptr;
  may_lock_ = prevents == nullptr && !IsGrouped();
  if (prevents != nullptr && !select_.locking.empty()) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("{} is not allowed with {}", LockName(select_.locking[0]), prevents);
  }
  NoteObstacle(prevents);
  if (!may_lock_) return Status::Ok();
  for (ScopeRelation* relation : scope_.relations) {
    if (relation->row_key != kNoColumn) lockable_.push_back(relation);
    for (ScopeRelation* inner : relation->inner_relations) lockable_.push_back(inner);
  }
  return Status::Ok();
}

// `own`: what this query itself has, which comes before what those in FROM have.
void SelectBinder::NoteObstacle(const char* own) {
  obstacle_.in_subquery = own;
  for (const ScopeRelation* relation : scope_.relations) {
    const bool is_locked = relation->is_query || relation->table != kInvalidOid;
    if (own != nullptr && is_locked) obstacle_.in_view = own;
    if (obstacle_.in_subquery == nullptr) obstacle_.in_subquery = relation->obstacle.in_subquery;
    if (obstacle_.in_view == nullptr) obstacle_.in_view = relation->obstacle.in_view;
  }
}

std::vector<plan::SortKey> SelectBinder::TakeSortKeys() {
  std::vector<plan::SortKey> keys;
  for (auto& [index, key] : order_by_) {
    key.expression = columns_.Make(targets_[index].id);
    keys.push_back(std::move(key));
  }
  return keys;
}

Result<BoundQuery> SelectBinder::FinishQuery(NodePtr node, std::vector<plan::SortKey> keys) {
  HELIOS_TRY(AddSortAndLimit(std::move(keys), &node));
  BoundQuery query;
  for (const TargetEntry& target : targets_) {
    if (!target.junk) query.columns.push_back({target.name, target.id});
  }
  query.node = std::move(node);
  query.lockable = std::move(lockable_);
  query.obstacle = obstacle_;
  return query;
}

NodePtr SelectBinder::MakeDistinctOn(NodePtr node, std::vector<plan::SortKey> keys) {
  // The first row of each group in the order asked for: sort, then keep the first.
  for (size_t index : distinct_on_) {
    const uint32_t id = targets_[index].id;
    const bool present = std::any_of(keys.begin(), keys.end(), [&](const plan::SortKey& key) {
      return As<expr::ColumnExpr>(*key.expression).index == id;
    });
    if (!present) keys.push_back({columns_.Make(id), false, false});
  }
  auto sort = std::make_unique<plan::SortNode>();
  sort->ids = node->ids;
  sort->keys = std::move(keys);
  sort->children.push_back(std::move(node));
  auto distinct = std::make_unique<plan::DistinctOnNode>();
  distinct->ids = sort->ids;
  for (size_t index : distinct_on_) {
    distinct->keys.push_back(columns_.Make(targets_[index].id));
  }
  distinct->children.push_back(std::move(sort));
  return distinct;
}

Result<NodePtr> SelectBinder::MakeDistinct(NodePtr node) {
  auto distinct = std::make_unique<plan::AggregateNode>();
  std::vector<uint32_t> set;
  for (const TargetEntry& target : targets_) {
    if (target.junk) continue;
    const auto& ids = distinct->ids;
    if (std::find(ids.begin(), ids.end(), target.id) != ids.end()) continue;
    HELIOS_TRY(RequireEquality(types_, columns_[target.id].type.oid, target.location));
    set.push_back(static_cast<uint32_t>(set.size()));
    distinct->ids.push_back(target.id);
    distinct->groups.push_back(columns_.Make(target.id));
  }
  distinct->grouping_sets.push_back(std::move(set));
  distinct->children.push_back(std::move(node));
  return distinct;
}

bool SelectBinder::RunsAfterSort(size_t target) const {
  const bool is_distinct = select_.distinct && select_.distinct_on.empty();
  if (order_by_.empty() || is_distinct || !expr::ContainsVolatile(*targets_[target].expr)) {
    return false;
  }
  return std::ranges::none_of(order_by_, [&](const auto& key) { return key.first == target; }) &&
         std::ranges::find(distinct_on_, target) == distinct_on_.end();
}

void SelectBinder::BuildProjection(NodePtr* node) {
  auto project = std::make_unique<plan::ProjectNode>();
  const auto is_in = [](const std::vector<uint32_t>& ids, uint32_t id) {
    return std::find(ids.begin(), ids.end(), id) != ids.end();
  };
  const auto hand_on = [&](uint32_t id) {
    if (!is_in((*node)->ids, id) || is_in(project->ids, id)) return;
    project->ids.push_back(id);
    project->expressions.push_back(columns_.Make(id));
  };
  for (size_t i = 0; i < targets_.size(); ++i) {
    TargetEntry& target = targets_[i];
    if (target.expr->kind == ExprKind::kColumn) {
      const uint32_t id = As<expr::ColumnExpr>(*target.expr).index;
      // A cast may have changed nothing but the declared type.
      if (is_in((*node)->ids, id) &&
          DeclaredTypeOf(context_, *target.expr) == columns_.DeclaredOf(id)) {
        target.id = id;
        if (is_in(project->ids, id)) continue;
        project->ids.push_back(id);
        project->expressions.push_back(std::move(target.expr));
        continue;
      }
    }
    target.id = columns_.Add(target.name, target.expr->type);
    columns_.records().Note(target.id, *target.expr);
    columns_.Declare(target.id, DeclaredTypeOf(context_, *target.expr));
    if (RunsAfterSort(i)) {
      late_targets_.push_back(i);
      continue;
    }
    project->ids.push_back(target.id);
    project->expressions.push_back(std::move(target.expr));
  }
  for (const size_t late : late_targets_) {
    plan::IdSet read;
    plan::CollectIds(*targets_[late].expr, context_.subplans(), &read);
    for (const uint32_t id : read) hand_on(id);
  }
  for (const ScopeRelation* relation : lockable_) hand_on(relation->row_key);
  project->children.push_back(std::move(*node));
  *node = std::move(project);
}

void SelectBinder::BuildLateTargets(NodePtr* node) {
  if (late_targets_.empty()) return;
  auto project = std::make_unique<plan::ProjectNode>();
  project->ids = (*node)->ids;
  for (const uint32_t id : project->ids) project->expressions.push_back(columns_.Make(id));
  for (const size_t late : late_targets_) {
    project->ids.push_back(targets_[late].id);
    project->expressions.push_back(std::move(targets_[late].expr));
  }
  project->children.push_back(std::move(*node));
  *node = std::move(project);
}

Result<ExprPtr> SelectBinder::BindLimit(const ast::Expr& expr, bool is_limit) {
  const char* name = is_limit ? "LIMIT" : "OFFSET";
  scope_.clause = is_limit ? Clause::kLimit : Clause::kOffset;
  HELIOS_TRY(ExprPtr bound, BindExpr(context_, expr, scope_));
  HELIOS_TRY(bound, types_.CoerceInt8(std::move(bound), name));
  HELIOS_TRY(CheckNoVariables(context_, *bound, scope_, name, expr.location));
  return bound;
}

Status SelectBinder::AddSortAndLimit(std::vector<plan::SortKey> keys, NodePtr* node) {
  ExprPtr limit, offset;
  if (select_.limit != nullptr) {
    HELIOS_TRY(limit, BindLimit(*select_.limit, true));
  }
  if (select_.offset != nullptr) {
    HELIOS_TRY(offset, BindLimit(*select_.offset, false));
  }
  std::vector<plan::SortKey> ties;
  if (select_.with_ties) {
    if (keys.empty()) {
      return Error(ErrorCode::kSyntaxError)
          .Message("WITH TIES cannot be specified without ORDER BY clause");
    }
    for (const plan::SortKey& key : keys) {
      ties.push_back({key.expression->Clone(), key.descending, key.nulls_first});
    }
  }
  if (!keys.empty()) {
    auto sort = std::make_unique<plan::SortNode>();
    sort->ids = (*node)->ids;
    sort->keys = std::move(keys);
    sort->children.push_back(std::move(*node));
    *node = std::move(sort);
  }
  BuildLateTargets(node);
  if (!select_.locking.empty()) {
    HELIOS_TRY(AddLocks(node));
  }
  if (limit != nullptr || offset != nullptr) {
    auto limit_node = std::make_unique<plan::LimitNode>();
    limit_node->ids = (*node)->ids;
    limit_node->limit = std::move(limit);
    limit_node->offset = std::move(offset);
    limit_node->with_ties = select_.with_ties;
    limit_node->tie_keys = std::move(ties);
    limit_node->children.push_back(std::move(*node));
    *node = std::move(limit_node);
  }
  return Status::Ok();
}

Status SelectBinder::AddLock(ScopeRelation* relation, const ast::LockingClause& clause,
                             plan::Node& below, plan::LockRowsNode* lock) {
  // Views of earlier releases may say so. Their texts must still bind when a name in them changes.
  if (relation->obstacle.in_subquery != nullptr && context_.notes() == nullptr) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("{} is not allowed with {}", LockName(clause), relation->obstacle.in_subquery);
  }
  for (const plan::PrivilegeNeed& need : relation->lock_needs) {
    context_.needs().AddPrivilegeAs(need.role, need.object, need.privilege);
  }
  if (relation->scan == nullptr) return Status::Ok();
  if (relation->catalog_table != nullptr &&
      relation->catalog_table->table_kind == catalog::TableKind::kMaterializedView) {
    return Error(ErrorCode::kWrongObjectType)
        .Message("cannot lock rows in materialized view \"{}\"", relation->catalog_table->name);
  }
  plan::LockRowsNode::Target target;
  target.space = relation->scan->layout->space;
  target.key_id = relation->row_key;
  target.mode = static_cast<hidb::RowLockMode>(clause.strength);
  target.wait = clause.wait == ast::LockWait::kBlock        ? hidb::LockWait::kWait
                : clause.wait == ast::LockWait::kSkipLocked ? hidb::LockWait::kSkipLocked
                                                            : hidb::LockWait::kNoWait;
  target.table = relation->scan->table;
  target.relation = relation->scan->table_name;
  target.has_range_locks = relation->catalog_table != nullptr &&
                           catalog::HasFlag(*relation->catalog_table, catalog::kRangeLocksOption);
  if (IsForeign(relation->catalog_table)) {  // Its server locks the rows that it sends.
    plan::ForeignRead& read = relation->scan->foreign;
    read.lock = std::max(read.lock.value_or(target.mode), target.mode);
    read.wait = std::max(read.wait, target.wait);
    return Status::Ok();
  }
  for (plan::LockRowsNode::Target& other : lock->targets) {
    if (other.key_id != target.key_id) continue;
    other.mode = std::max(other.mode, target.mode);
    other.wait = std::max(other.wait, target.wait);
    return Status::Ok();
  }
  context_.needs().AddLock(relation->scan->table, target.relation, hidb::TableLockMode::kRowShare);
  HELIOS_TRY(HideLockedRows(context_, *relation, below));
  lock->targets.push_back(std::move(target));
  return Status::Ok();
}

Status SelectBinder::AddLocks(NodePtr* node) {
  if (!may_lock_) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("{} {}", LockName(select_.locking[0]),
                 select_.values.empty() ? "is not allowed with UNION/INTERSECT/EXCEPT"
                                        : "cannot be applied to VALUES");
  }
  auto lock = std::make_unique<plan::LockRowsNode>();
  lock->ids = (*node)->ids;
  const auto add = [&](ScopeRelation* relation, const ast::LockingClause& clause) {
    return AddLock(relation, clause, **node, lock.get());
  };
  for (const ast::LockingClause& clause : select_.locking) {
    for (const ScopeRelation* relation : scope_.relations) {
      const bool meant = std::ranges::any_of(clause.tables, [&](const ast::RelationName& table) {
        return context_.SameName(NameKind::kRelation, table.name, relation->alias);
      });
      if (!relation->nullable || types_.rules().LocksOuterJoins() ||
          (!clause.tables.empty() && !meant))
        continue;
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("{} cannot be applied to the nullable side of an outer join", LockName(clause));
    }
    if (clause.tables.empty()) {
      for (ScopeRelation* relation : lockable_) HELIOS_TRY(add(relation, clause));
      // Views without rows to lock: their rights count all the same.
      for (ScopeRelation* relation : scope_.relations) {
        if (relation->scan == nullptr) HELIOS_TRY(add(relation, clause));
      }
      continue;
    }
    for (const ast::RelationName& name : clause.tables) {
      ScopeRelation* found = nullptr;
      for (ScopeRelation* relation : scope_.relations) {
        if (!relation->name_visible) continue;
        if (context_.SameName(NameKind::kRelation, name.name, relation->alias)) found = relation;
      }
      if (found == nullptr) {
        return Error(ErrorCode::kUndefinedTable)
            .Message("relation \"{}\" in {} clause not found in FROM clause", name.name,
                     LockName(clause))
            .Position(PositionOf(name.location));
      }
      HELIOS_TRY(add(found, clause));
      for (ScopeRelation* inner : found->inner_relations) HELIOS_TRY(add(inner, clause));
    }
  }
  lock->children.push_back(std::move(*node));
  *node = std::move(lock);
  return Status::Ok();
}

}  // namespace helios::sql::binder
