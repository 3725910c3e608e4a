// Writing through views that show columns of one table as they are.
#include <algorithm>

#include "common/base/error_reasons.h"
#include "common/base/stack.h"
#include "common/catalog/view_options.h"
#include "common/catalog/view_triggers.h"
#include "query/sql/ast/util.h"
#include "query/sql/binder/internal/binder.h"
#include "query/sql/binder/internal/dml_target.h"
#include "query/sql/binder/internal/name_binder.h"
#include "query/sql/binder/internal/rule_rows.h"
#include "query/sql/definition/load.h"
#include "query/sql/plan/walk.h"
#include "query/sql/stored/updatable_view.h"
#include "query/sql/stored/warehouse_tables.h"

namespace helios::sql::binder {

namespace {
bool HasSubquery(const ast::Expr& target) {
  bool found = false;
  ast::WalkExprs(target, [&found](const ast::Expr& node) {
    found |= node.kind == ast::ExprKind::kSubquery;
    return found ? ast::WalkStep::kStop : ast::WalkStep::kDescend;
  });
  return found;
}

Status NotUpdatable(const catalog::Table& view, WriteVerb verb, std::string_view why) {
  if (verb == WriteVerb::kMerge) {
    return Error(ErrorCode::kObjectNotInPrerequisiteState, ErrorReason::kViewNotUpdatable)
        .Message("cannot merge into view \"{}\"", view.name)
        .Detail("{}", why)
        .Hint("Provide an INSTEAD OF trigger for each action.");
  }
  const bool is_insert = verb == WriteVerb::kInsert;
  const bool is_update = verb == WriteVerb::kUpdate;
  const char* command = is_insert ? "INSERT" : is_update ? "UPDATE" : "DELETE";
  return Error(ErrorCode::kObjectNotInPrerequisiteState, ErrorReason::kViewNotUpdatable)
      .Message("cannot {} view \"{}\"", WordOf(verb), view.name)
      .Detail("{}", why)
      .Hint(
          "To enable {} the view, provide an INSTEAD OF {} trigger or an unconditional ON {} DO "
          "INSTEAD rule.",
          is_insert ? "inserting into" : (is_update ? "updating" : "deleting from"), command,
          command);
}

// Rules fire for the relation that a statement names.
Status RefuseRulesOfView(BindContext& context, const catalog::Table& view,
                         const catalog::Table& base, WriteVerb verb) {
  using enum catalog::Rule::Event;
  for (const auto& [own, event] : {std::pair(WriteVerb::kInsert, kInsert),
                                   {WriteVerb::kUpdate, kUpdate},
                                   {WriteVerb::kDelete, kDelete}}) {
    if (verb != own && verb != WriteVerb::kMerge) continue;
    if (std::ranges::any_of(RulesThatFire(context, view, event), &catalog::Rule::is_instead))
      return NotUpdatable(
          view, verb, "Views with conditional DO INSTEAD rules are not automatically updatable.");
    if (!RulesThatFire(context, base, event).empty())
      return NotUpdatable(view, verb,
                          "Views of a relation with rules are not automatically updatable.");
  }
  return Status::Ok();
}

// Gives the columns the names and the order that the view at `level` shows them in, where they had
// those that its query sees.
void NameAsView(const catalog::Table& view, size_t level, Target* target) {
  const ast::SelectStatement& query = *target->views[level].query;
  const std::vector<std::string>& inner = target->views[level].names;
  std::vector<int16_t>& numbers = target->views[level].numbers;
  target->names.assign(inner.size(), "");
  numbers.assign(inner.size(), 0);
  target->order.clear();
  size_t index = 0;
  for (const catalog::Column& column : view.columns) {
    if (column.dropped || index >= query.targets.size()) continue;
    const ast::Expr& value = *query.targets[index++].expr;
    const auto* ref = ast::TryAs<ast::ColumnRef>(&value);
    uint32_t position = 0;
    while (position < inner.size() && (ref == nullptr || inner[position] != ref->names.back() ||
                                       !target->names[position].empty())) {
      ++position;
    }
    if (position == inner.size()) {
      // One sub-select cannot stand in several places.
      if (HasSubquery(value)) continue;
      position = static_cast<uint32_t>(target->names.size());
      target->names.emplace_back();
      numbers.push_back(0);
      target->computed.push_back({&value, level});
    }
    target->names[position] = column.name;
    numbers[position] = column.number;
    target->order.push_back(position);
  }
}
}  // namespace

Result<bool> TargetBinder::IsOpened(const catalog::Table& table) const {
  if (table.table_kind != catalog::TableKind::kView) return false;
  const auto has_trigger = [&table](WriteVerb action) {
    return catalog::HasInsteadOf(table, action == WriteVerb::kInsert   ? catalog::Trigger::kInsert
                                        : action == WriteVerb::kUpdate ? catalog::Trigger::kUpdate
                                                                       : catalog::Trigger::kDelete);
  };
  if (std::ranges::none_of(actions_, has_trigger)) return true;
  if (std::ranges::all_of(actions_, has_trigger)) return false;
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("cannot merge into view \"{}\"", table.name)
      .Detail("The view has INSTEAD OF triggers for only some of the actions.");
}

void TargetBinder::NeedActions(Oid table) {
  for (const WriteVerb action : actions_) context_.needs().AddPrivilege(table, PrivilegeOf(action));
}

void TargetBinder::Compute(uint32_t id, ExprPtr value) {
  // It may stand on computed columns of a view.
  plan::ReplaceColumns(value, computed_, context_.subplans());
  computed_[id] = std::move(value);
}

Status TargetBinder::OpenView(const catalog::Table& view, WriteVerb verb, Target* target) {
  HELIOS_TRY(CheckStack());
  if (BindsLate(view)) {
    return NotUpdatable(view, verb, "Late-binding views are not updatable.");
  }
  HELIOS_TRY(ast::StatementPtr loaded, LoadQuery(view.view_sql, context_.planner().snapshot));
  const auto& query = ast::As<ast::SelectStatement>(context_.Keep(std::move(loaded)));
  if (const char* why = WhyNotUpdatable(query, context_.snapshot())) {
    return NotUpdatable(view, verb, why);
  }
  const auto& from = ast::As<ast::FromTable>(*query.from[0]);
  for (const ViewLevel& outer : target->views) {
    if (outer.view->oid != view.oid) continue;
    return Error(ErrorCode::kInvalidObjectDefinition)
        .Message("infinite recursion detected in rules for relation \"{}\"", view.name);
  }
  context_.needs().AddLock(view.oid, view.name, hidb::TableLockMode::kRowExclusive);
  NeedActions(view.oid);
  context_.needs().role() = catalog::ReadsAs(view);
  HELIOS_TRY(const FoundTable found, FindTable(context_, from.relation));
  if (found.object == nullptr || found.object->kind() != catalog::ObjectKind::kTable) {
    return NotUpdatable(
        view, verb,
        "Views that do not select from a single table or view are not automatically updatable.");
  }
  const auto& base = static_cast<const catalog::Table&>(*found.object);
  HELIOS_TRY(RefuseRulesOfView(context_, view, base, verb));
  ViewLevel level;
  level.view = &view;
  level.query = &query;
  level.alias = from.alias == nullptr ? from.relation.name : from.alias->name;
  const size_t at = target->views.size();
  target->views.push_back(level);
  Target inner;
  inner.views = std::move(target->views);
  inner.table = &base;
  HELIOS_TRY(const bool is_opened, IsOpened(base));
  if (is_opened) {
    HELIOS_TRY(OpenView(base, verb, &inner));
  } else {
    inner.SeeTable(context_.snapshot(), !from.relation.only && verb != WriteVerb::kInsert);
  }
  inner.views[at].names = inner.names;
  if (from.alias != nullptr) {
    for (size_t i = 0; i < from.alias->columns.size() && i < inner.order.size(); ++i) {
      inner.views[at].names[inner.order[i]] = from.alias->columns[i];
    }
  }
  inner.name = target->name;
  NameAsView(view, at, &inner);
  *target = std::move(inner);
  return Status::Ok();
}

Result<ExprPtr> TargetBinder::BindInView(const Target& target, const ViewLevel& level,
                                         const ast::Expr& expr, Clause clause,
                                         const std::vector<uint32_t>& ids) {
  std::vector<std::pair<const ScopeRelation*, const QueryScope*>> places;
  for (const uint32_t id : ids) places.emplace_back(columns_.RelationOf(id), columns_.OwnerOf(id));
  QueryScope& scope = context_.NewScope(nullptr, nullptr);
  scope.clause = clause;
  scope.relations.push_back(MakeViewSource(scope, target, level, ids));
  auto bound = context_.InView(*level.view, [&] { return BindExpr(context_, expr, scope); });
  // To the statement the columns are those of the outermost view: it asks for privileges on that.
  for (size_t i = 0; i < ids.size(); ++i) {
    columns_.SetRelation(ids[i], places[i].first);
    columns_.SetOwner(ids[i], places[i].second);
  }
  return bound;
}

void TargetBinder::ReplaceComputed(plan::Node& node) {
  if (!computed_.empty()) plan::ReplaceColumns(node, computed_, context_.subplans());
}

Result<std::vector<uint32_t>> TargetBinder::AddComputed(const Target& target,
                                                        std::vector<uint32_t> ids) {
  for (const ComputedColumn& column : target.computed) {
    const ViewLevel& level = target.views[column.level];
    HELIOS_TRY(ExprPtr value, BindInView(target, level, *column.value, Clause::kSelect, ids));
    HELIOS_TRY(value, types_.ResolveUnknown(std::move(value)));
    ids.push_back(columns_.Add("", value->type));
    Compute(ids.back(), std::move(value));
  }
  return ids;
}

std::vector<plan::PrivilegeNeed> TargetBinder::NeedsOf(const Target& target,
                                                       catalog::Privilege privilege,
                                                       uint32_t position) const {
  std::vector<plan::PrivilegeNeed> needs;
  Oid role = context_.needs().role();
  for (const ViewLevel& level : target.views) {
    const int16_t number = position < level.numbers.size() ? level.numbers[position] : int16_t{0};
    needs.push_back({level.view->oid, privilege, role, {number}});
    role = catalog::ReadsAs(*level.view);
  }
  if (position < target.columns.size()) {
    needs.push_back({target.table->oid, privilege, role, {target.columns[position]->number}});
  }
  return needs;
}

void TargetBinder::NeedColumn(const Target& target, catalog::Privilege privilege,
                              uint32_t position) {
  for (const plan::PrivilegeNeed& need : NeedsOf(target, privilege, position)) {
    context_.needs().AddPrivilegeAs(need.role, need.object, privilege, need.columns[0]);
  }
}

// Who reads any column of the view, which has asked for SELECT on that, reads through the view all
// that its query shows.
void TargetBinder::NeedReadsBelow(const Target& target, const std::vector<uint32_t>& shown_ids) {
  const std::vector<plan::PrivilegeNeed>& known = context_.plan().privileges;
  const bool is_read =
      !target.views.empty() && std::any_of(known.begin(), known.end(), [&](const auto& need) {
        return need.object == target.views[0].view->oid &&
               need.privilege == catalog::Privilege::kSelect &&
               need.role == context_.needs().role();
      });
  if (!is_read) return;
  plan::IdSet used;
  for (const auto& [id, value] : computed_) {
    plan::CollectIds(*value, context_.subplans(), &used);
  }
  for (uint32_t i = 0; i < target.columns.size(); ++i) {
    if (target.names[i].empty() && !used.contains(shown_ids[i])) continue;
    for (const plan::PrivilegeNeed& need : NeedsOf(target, catalog::Privilege::kSelect, i)) {
      if (need.object == target.views[0].view->oid) continue;  // Column by column, see above.
      context_.needs().AddPrivilegeAs(need.role, need.object, need.privilege, need.columns[0]);
    }
  }
}

Result<ExprPtr> TargetBinder::ViewConditions(const Target& target, const std::vector<uint32_t>& ids,
                                             bool checked, std::string* view_name) {
  std::vector<ExprPtr> conditions;
  bool cascaded = false;
  for (const ViewLevel& level : target.views) {
    const auto option = level.view->options.find("check_option");
    const bool has_option = option != level.view->options.end();
    if (checked && !has_option && !cascaded) continue;
    if (has_option && view_name->empty()) *view_name = level.view->name;
    cascaded = cascaded || (has_option && option->second == "cascaded");
    if (level.query->where == nullptr) continue;
    HELIOS_TRY(ExprPtr condition,
               BindInView(target, level, *level.query->where, Clause::kWhere, ids));
    HELIOS_TRY(condition, context_.InView(*level.view, [&] {
      return types_.CoerceBoolean(std::move(condition), "WHERE");
    }));
    conditions.push_back(std::move(condition));
  }
  return plan::JoinAnd(std::move(conditions));
}

}  // namespace helios::sql::binder
