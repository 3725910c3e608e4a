// MERGE: the source joined with the target, and what is done with each pair.
#include <algorithm>

#include "common/base/error_reasons.h"
#include "query/sql/ast/util.h"
#include "query/sql/binder/internal/binder.h"
#include "query/sql/binder/internal/dml_binder.h"
#include "query/sql/binder/internal/from_binder.h"
#include "query/sql/binder/internal/insert_rows.h"
#include "query/sql/binder/internal/name_binder.h"
#include "query/sql/binder/internal/set_list.h"
#include "query/sql/binder/internal/whole_row.h"
#include "query/sql/stored/foreign_table.h"

namespace helios::sql::binder {

namespace {
// A clause behind one of its kind without condition is never reached.
Status CheckReachable(const std::vector<ast::MergeWhen>& whens) {
  bool ended[3] = {false, false, false};
  for (const ast::MergeWhen& when : whens) {
    const size_t kind = when.by_source ? 2 : when.matched ? 1 : 0;
    if (ended[kind]) {
      return Error(ErrorCode::kSyntaxError)
          .Message("unreachable WHEN clause specified after unconditional WHEN clause");
    }
    ended[kind] = when.condition == nullptr;
  }
  return Status::Ok();
}

Status CheckMergeTarget(const ast::RelationName& name, const FoundTable& found) {
  if (found.system != nullptr) return Status::Ok();  // TargetBinder::Open refuses it.
  const char* kinds = "indexes";
  if (found.object->kind() == catalog::ObjectKind::kSequence) kinds = "sequences";
  if (found.object->kind() == catalog::ObjectKind::kTable) {
    switch (static_cast<const catalog::Table&>(*found.object).table_kind) {
      case catalog::TableKind::kForeign:
        kinds = "foreign tables";
        break;
      case catalog::TableKind::kMaterializedView:
        kinds = "materialized views";
        break;
      default:
        return Status::Ok();
    }
  }
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("cannot execute MERGE on relation \"{}\"", name.name)
      .Detail("This operation is not supported for {}.", kinds);
}

std::vector<WriteVerb> ActionsOf(const ast::MergeStatement& merge) {
  std::vector<WriteVerb> actions;
  for (const ast::MergeWhen& when : merge.whens) {
    if (when.action == ast::MergeAction::kInsert) actions.push_back(WriteVerb::kInsert);
    if (when.action == ast::MergeAction::kUpdate) actions.push_back(WriteVerb::kUpdate);
    if (when.action == ast::MergeAction::kDelete) actions.push_back(WriteVerb::kDelete);
  }
  return actions;
}

Status CheckSourceNames(const BindContext& context, const QueryScope& scope,
                        const std::string& target) {
  for (const ScopeRelation* other : scope.relations) {
    if (!other->name_visible) continue;
    if (!context.SameName(NameKind::kRelation, target, other->alias)) continue;
    return Error(ErrorCode::kDuplicateAlias)
        .Message("name \"{}\" specified more than once", target)
        .Detail("The name is used both as MERGE target table and data source.");
  }
  return Status::Ok();
}

// The source's column of that name; null: it has none. The last relation is the target.
ast::ExprPtr FindInSource(const BindContext& context, const QueryScope& scope,
                          const std::string& name) {
  for (const ScopeRelation* source : std::span(scope.relations).first(scope.relations.size() - 1)) {
    for (const ScopeColumn& column : source->columns) {
      if (!source->name_visible || !context.SameName(NameKind::kColumn, name, column.name))
        continue;
      auto found = std::make_unique<ast::ColumnRef>();
      found->names = {source->alias, column.name};
      return found;
    }
  }
  return nullptr;
}

// SET * or INSERT * as the clause that it stands for.
Result<ast::MergeWhen> SpellOutStar(const BindContext& context, const QueryScope& scope,
                                    const Target& target, const ast::MergeWhen& star) {
  if (!target.views.empty()) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("MERGE with * is not supported for views");
  }
  ast::MergeWhen when;
  when.matched = star.matched;
  when.action = star.action;
  if (star.condition != nullptr) when.condition = ast::Clone(*star.condition);
  for (const catalog::Column* column : target.columns) {
    const bool is_excepted = std::ranges::any_of(star.columns, [&](const auto& excepted) {
      return context.SameName(NameKind::kColumn, excepted.name, column->name);
    });
    if (is_excepted || column->generated) continue;
    ast::ExprPtr value = FindInSource(context, scope, column->name);
    if (value == nullptr && column->identity != catalog::Identity::kNone) continue;
    if (value == nullptr) {
      return Error(ErrorCode::kUndefinedColumn, ErrorReason::kUnknownColumn)
          .Message("column \"{}\" does not exist in the source of MERGE", column->name);
    }
    if (when.action == ast::MergeAction::kInsert) {
      when.columns.emplace_back().name = column->name;
      when.values.push_back(std::move(value));
    } else {
      when.assignments.emplace_back().value = std::move(value);
      when.assignments.back().targets.emplace_back().name = column->name;
    }
  }
  return when;
}

// Rows of the target that the source does not match are matched rows to the executor. So each
// clause for matched rows asks first whether the source has a row.
void AskForSource(ExprPtr in_source, bool by_source, plan::MergeNode::Action* action) {
  ExprPtr test = std::make_unique<expr::IsNullExpr>(/*negated=*/!by_source);
  test->children.push_back(std::move(in_source));
  if (action->condition == nullptr) {
    action->condition = std::move(test);
    return;
  }
  // Not AND: the condition may fail for rows that are not its own.
  auto both = std::make_unique<expr::CaseExpr>(SqlType{type_oid::kBool, -1});
  both->children.push_back(std::move(test));
  both->children.push_back(std::move(action->condition));
  both->children.push_back(std::make_unique<expr::ConstantExpr>(Value::Bool(false)));
  action->condition = std::move(both);
}
}  // namespace

Status DmlBinder::BindMergeInsert(const ast::MergeWhen& when, const Target& target,
                                  QueryScope& scope, plan::MergeNode::Action* action) {
  InsertRows rows(context_, targets_, target, when.columns, when.overriding);
  HELIOS_TRY(rows.FindColumns());
  NeedInserts(target, rows.columns(), std::min(rows.columns().size(), when.values.size()));
  const size_t row_count = when.values.empty() ? 0 : 1;
  HELIOS_TRY(NodePtr source, rows.BindValues({&when.values, row_count}, scope));
  if (source->kind != plan::NodeKind::kValues) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("set-returning functions are not allowed in VALUES");
  }
  action->values = std::move(static_cast<plan::ValuesNode&>(*source).rows[0]);
  return Status::Ok();
}

Result<plan::MergeNode::Action> DmlBinder::BindMergeAction(const ast::MergeWhen& when,
                                                           const Target& target,
                                                           QueryScope& scope) {
  plan::MergeNode::Action action;
  action.matched = when.matched;
  if (when.condition != nullptr) {
    scope.clause = Clause::kMergeWhen;
    HELIOS_TRY(action.condition, BindExpr(context_, *when.condition, scope));
    HELIOS_TRY(action.condition, types_.CoerceBoolean(std::move(action.condition), "WHEN"));
  }
  Needs& needs = context_.needs();
  switch (when.action) {
    case ast::MergeAction::kNothing:
      break;
    case ast::MergeAction::kDelete:
      action.kind = plan::MergeNode::ActionKind::kDelete;
      if (target.views.empty()) needs.AddPrivilege(target.table->oid, catalog::Privilege::kDelete);
      HELIOS_TRY(PrepareRowChanges(*target.write, nullptr, context_));
      NeedChildren(*target.write, nullptr, context_.snapshot(), &needs);
      break;
    case ast::MergeAction::kUpdate: {
      action.kind = plan::MergeNode::ActionKind::kUpdate;
      SetListBinder list(context_, targets_, target, scan_ids_, scope);
      HELIOS_TRY(list.Bind(when.assignments, nullptr, &action.set));
      LockParents(*target.write, &needs);
      HELIOS_TRY(PrepareRowChanges(*target.write, &action.set, context_));
      NeedParents(*target.write, &action.set, context_.snapshot(), &needs);
      NeedChildren(*target.write, &action.set, context_.snapshot(), &needs);
      break;
    }
    case ast::MergeAction::kInsert:
      action.kind = plan::MergeNode::ActionKind::kInsert;
      LockParents(*target.write, &needs);
      NeedParents(*target.write, nullptr, context_.snapshot(), &needs);
      HELIOS_TRY(BindMergeInsert(when, target, scope, &action));
      break;
  }
  return action;
}

Result<NodePtr> DmlBinder::JoinSource(const ast::MergeStatement& merge, const Target& target,
                                      const std::string& alias, QueryScope& scope,
                                      uint32_t* in_source) {
  scope.clause = Clause::kFromSubquery;
  HELIOS_TRY(NodePtr source, FromBinder(context_, scope).Bind(*merge.source));
  HELIOS_TRY(CheckSourceNames(context_, scope, alias));
  HELIOS_TRY(NodePtr scan, BindTargetRows(target, merge.relation, merge.alias.get(), scope));
  const bool inserts =
      std::ranges::any_of(merge.whens, [](const ast::MergeWhen& when) { return !when.matched; });
  auto join = std::make_unique<plan::JoinNode>();
  join->join_type = inserts ? plan::JoinType::kLeft : plan::JoinType::kInner;
  if (std::ranges::any_of(merge.whens, &ast::MergeWhen::by_source)) {
    join->join_type = inserts ? plan::JoinType::kFull : plan::JoinType::kRight;
    *in_source = AddPresent(context_, scope, &source);
  }
  join->ids = source->ids;
  join->ids.insert(join->ids.end(), scan->ids.begin(), scan->ids.end());
  scope.clause = Clause::kJoinOn;
  HELIOS_TRY(join->condition, BindExpr(context_, *merge.on, scope));
  HELIOS_TRY(join->condition, types_.CoerceBoolean(std::move(join->condition), "JOIN/ON"));
  join->children.push_back(std::move(source));
  join->children.push_back(std::move(scan));
  return join;
}

Result<BoundQuery> DmlBinder::BindMerge(const ast::MergeStatement& merge) {
  HELIOS_TRY(with_.Bind(merge.with.get()));
  QueryScope& scope = NewScope();
  HELIOS_TRY(const FoundTable found, FindTable(context_, merge.relation));
  HELIOS_TRY(CheckMergeTarget(merge.relation, found));
  HELIOS_TRY(CheckReachable(merge.whens));
  HELIOS_TRY(const Target target,
             targets_.Open(merge.relation, WriteVerb::kMerge, ActionsOf(merge)));
  HELIOS_TRY(RefuseForeign(target.table, "MERGE"));
  const std::string& alias = merge.alias == nullptr ? merge.relation.name : merge.alias->name;
  uint32_t in_source = kNoColumn;
  HELIOS_TRY(NodePtr join, JoinSource(merge, target, alias, scope, &in_source));
  ScopeRelation& relation = *scope.relations.back();
  auto node = std::make_unique<plan::MergeNode>();
  node->target = target.write;
  for (const ast::MergeWhen& when : merge.whens) {
    // Without a match there is no row of the target to speak of.
    relation.name_visible = relation.columns_visible = when.matched;
    std::vector<ScopeRelation*> visible = scope.relations;
    if (when.by_source) visible = {&relation};
    const Temporarily relations(scope.relations, std::move(visible));
    ast::MergeWhen spelled;
    if (when.is_star) {
      HELIOS_TRY(spelled, SpellOutStar(context_, scope, target, when));
    }
    HELIOS_TRY(plan::MergeNode::Action action,
               BindMergeAction(when.is_star ? spelled : when, target, scope));
    if (when.matched && in_source != kNoColumn) {
      AskForSource(columns_.Make(in_source), when.by_source, &action);
      action.condition = types_.Typed(std::move(action.condition));
    }
    node->actions.push_back(std::move(action));
  }
  std::vector<ResultColumn> columns;
  HELIOS_TRY(BindMergeReturning(merge, target, scope, node.get(), &columns));
  HELIOS_TRY(node->check_option,
             targets_.ViewConditions(target, shown_ids_, true, &node->check_option_view));
  NoteReadsIn(*join);
  HELIOS_TRY(Secure(target, node.get()));
  node->children.push_back(ShapeForWrite(std::move(join), *node));
  targets_.NeedReadsBelow(target, shown_ids_);
  return Finish(std::move(node), std::move(columns));
}

}  // namespace helios::sql::binder
