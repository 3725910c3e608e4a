#include "query/sql/binder/internal/set_list.h"

#include <algorithm>

#include "common/base/error_reasons.h"
#include "query/sql/binder/internal/binder.h"
#include "query/sql/binder/internal/expr_binder.h"
#include "query/sql/binder/internal/formula_calls.h"
#include "query/sql/binder/internal/part_assigner.h"
#include "query/sql/binder/internal/target_list.h"
#include "query/sql/plan/walk.h"
#include "query/sql/stored/table_expr.h"

namespace helios::sql::binder {

namespace {
Error ColumnCountMismatch(const ast::Assignment& assignment) {
  return Error(ErrorCode::kSyntaxError)
      .Message("number of columns does not match number of values")
      .Position(PositionOf(assignment.value->location));
}
}  // namespace

Result<ExprPtr> SetListBinder::BindValue(const ast::Expr& value, ExprPtr bound, uint32_t position,
                                         bool overrides_identity) {
  const catalog::Column& column = *target_.columns[position];
  if (value.kind == ast::ExprKind::kDefault) return targets_.UpdateDefaultOf(target_, position);
  if (!column.generated && (overrides_identity || column.identity != catalog::Identity::kAlways)) {
    return bound != nullptr ? std::move(bound) : BindExpr(context_, value, scope_);
  }
  return Error(ErrorCode::kGeneratedAlways,
               column.generated ? ErrorReason::kNone : ErrorReason::kValueForIdentity)
      .Message("column \"{}\" can only be updated to DEFAULT", column.name)
      .Detail("Column \"{}\" is {}.", column.name,
              column.generated ? "a generated column"
                               : "an identity column defined as GENERATED ALWAYS");
}

Status SetListBinder::NoteAssignedReads(const expr::Expr& value) {
  plan::IdSet read;
  plan::CollectIds(value, context_.subplans(), &read);
  if (std::ranges::none_of(whole_columns_,
                           [&](uint32_t position) { return read.contains(current_[position]); }))
    return Status::Ok();
  context_.plan().reads_assigned = true;
  const catalog::TableKind kind = target_.table->table_kind;
  if (kind != catalog::TableKind::kView && kind != catalog::TableKind::kForeign)
    return Status::Ok();
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("SET cannot read a column of \"{}\" that it has assigned", target_.table->name);
}

Status SetListBinder::Add(const ast::AssignmentTarget& name, ExprPtr value, Assignments* set) {
  HELIOS_TRY(const uint32_t position, target_.Find(context_.rules(), name, WriteVerb::kUpdate));
  const catalog::Column& column = *target_.columns[position];
  const auto other = std::ranges::find(*set, position, &Assignments::value_type::first);
  // Several parts of one column may be set: each assignment starts from what the last one made.
  const bool both_parts = !name.steps.empty() && !whole_columns_.contains(position);
  if (other != set->end() && !both_parts && !is_in_order_) {
    return Error(ErrorCode::kSyntaxError)
        .Message("multiple assignments to same column \"{}\"", name.name);
  }
  targets_.NeedColumn(target_, catalog::Privilege::kUpdate, position);
  if (!name.steps.empty()) {
    ExprPtr base = other != set->end() ? std::move(other->second)
                                       : context_.columns().Make(current_[position], name.location);
    PartAssigner part(context_, name, scope_);
    HELIOS_TRY(value, part.Assign(std::move(base), column.type, std::move(value)));
    if (other != set->end()) {
      other->second = std::move(value);
    } else {
      set->emplace_back(position, std::move(value));
    }
    return Status::Ok();
  }
  if (is_in_order_) HELIOS_TRY(NoteAssignedReads(*value));
  whole_columns_.insert(position);
  const int location = value->location;
  const Rules& rules = context_.assignment_rules();
  TypeRules& types = context_.types();
  HELIOS_TRY(value, FitDeclared(context_, std::move(value), column.declared_type, scope_));
  HELIOS_TRY(value, rules.Assign(types, std::move(value), column.type, column.name, location));
  if (column.not_null) {
    HELIOS_TRY(value, rules.ReplaceNull(types, std::move(value), column));
  }
  if (column.identity != catalog::Identity::kNone &&
      rules.identity_rule() != IdentityRule::kPlain) {
    HELIOS_TRY(value, TakenValueOf(column, std::move(value), IdentityRule::kOnlyMoves,
                                   context_.planner()));
  }
  if (!column.generated) set->emplace_back(position, std::move(value));
  return Status::Ok();
}

Status SetListBinder::BindOne(const ast::AssignmentTarget& name, const ast::Expr& value,
                              ExprPtr bound, Assignments* set) {
  HELIOS_TRY(const uint32_t position, target_.Find(context_.rules(), name, WriteVerb::kUpdate));
  HELIOS_TRY(CheckAssignable(name, value));
  HELIOS_TRY(bound, BindValue(value, std::move(bound), position, name.overrides_identity));
  return Add(name, std::move(bound), set);
}

Status SetListBinder::BindRow(const ast::Assignment& assignment, const ast::Row& row,
                              Assignments* set) {
  std::vector<std::pair<const ast::Expr*, ExprPtr>> values;
  for (const ast::ExprPtr& field : row.fields) {
    std::vector<TargetEntry> parts;
    HELIOS_TRY(const bool is_star, TargetListBinder(context_, scope_).Expand(*field, &parts));
    for (TargetEntry& part : parts) values.emplace_back(field.get(), std::move(part.expr));
    if (!is_star) values.emplace_back(field.get(), nullptr);
  }
  if (values.size() != assignment.targets.size()) return ColumnCountMismatch(assignment);
  for (size_t i = 0; i < values.size(); ++i) {
    auto& [written, bound] = values[i];
    HELIOS_TRY(BindOne(assignment.targets[i], *written, std::move(bound), set));
  }
  return Status::Ok();
}

Result<std::vector<ExprPtr>> SetListBinder::JoinSubquery(const ast::Subquery& subquery,
                                                         NodePtr* node) {
  BoundColumns& columns = context_.columns();
  HELIOS_TRY(BoundQuery query, BindQuery(context_, ast::As<ast::SelectStatement>(*subquery.query),
                                         &scope_, scope_.ctes));
  std::vector<ExprPtr> values;
  auto project = std::make_unique<plan::ProjectNode>();
  for (const ResultColumn& column : query.columns) {
    const uint32_t id = columns.Add(column.name, columns[column.id].type);
    project->expressions.push_back(columns.Make(column.id));
    project->ids.push_back(id);
    values.push_back(columns.Make(id));
  }
  auto join = std::make_unique<plan::JoinNode>();
  join->join_type = plan::JoinType::kSingle;
  join->ids = (*node)->ids;
  join->ids.insert(join->ids.end(), project->ids.begin(), project->ids.end());
  project->children.push_back(std::move(query.node));
  join->children.push_back(std::move(*node));
  join->children.push_back(std::move(project));
  *node = std::move(join);
  return values;
}

Status SetListBinder::BindSubquery(const ast::Assignment& assignment, const ast::Subquery& subquery,
                                   NodePtr* node, Assignments* set) {
  HELIOS_TRY(std::vector<ExprPtr> values, node == nullptr
                                              ? BindSubqueryFields(context_, subquery, scope_)
                                              : JoinSubquery(subquery, node));
  if (values.size() != assignment.targets.size()) return ColumnCountMismatch(assignment);
  for (size_t i = 0; i < values.size(); ++i) {
    values[i]->location = assignment.value->location;
    HELIOS_TRY(Add(assignment.targets[i], std::move(values[i]), set));
  }
  return Status::Ok();
}

Status SetListBinder::Bind(const std::vector<ast::Assignment>& assignments, NodePtr* node,
                           Assignments* set) {
  for (const ast::Assignment& assignment : assignments) {
    scope_.clause = Clause::kUpdateSource;
    const auto* subquery = ast::TryAs<ast::Subquery>(assignment.value.get());
    if (!assignment.multiple) {
      HELIOS_TRY(BindOne(assignment.targets[0], *assignment.value, nullptr, set));
    } else if (const auto* row = ast::TryAs<ast::Row>(assignment.value.get())) {
      HELIOS_TRY(BindRow(assignment, *row, set));
    } else if (subquery != nullptr && subquery->subquery_kind == ast::SubqueryKind::kScalar) {
      HELIOS_TRY(BindSubquery(assignment, *subquery, node, set));
    } else {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message(
              "source for a multiple-column UPDATE item must be a sub-SELECT or ROW() "
              "expression")
          .Position(PositionOf(assignment.value->location));
    }
  }
  return Status::Ok();
}

}  // namespace helios::sql::binder
