#include "query/sql/binder/internal/arbiter.h"

#include <algorithm>

#include "common/expr/guarded_calls.h"
#include "query/sql/binder/internal/binder.h"
#include "query/sql/binder/internal/collations.h"
#include "query/sql/plan/walk.h"
#include "query/sql/plan/write_nodes.h"

namespace helios::sql::binder {

namespace {
using expr::As;
using expr::ExprKind;

Error DeferrableArbiter(const plan::WriteTarget& target, const catalog::Constraint& constraint) {
  return Error(ErrorCode::kObjectNotInPrerequisiteState)
      .Message(
          "ON CONFLICT does not support deferrable unique constraints/exclusion "
          "constraints as arbiters")
      .Schema(target.schema_name)
      .Table(target.table_name)
      .Constraint(constraint.name);
}

// The index of ON CONFLICT ON CONSTRAINT.
Result<Oid> NamedArbiter(const ast::OnConflict& conflict, const catalog::Table& table,
                         const plan::WriteTarget& target) {
  const catalog::Constraint* constraint = table.FindConstraint(conflict.constraint);
  if (constraint == nullptr) {
    return Error(ErrorCode::kUndefinedObject)
        .Message("constraint \"{}\" for table \"{}\" does not exist", conflict.constraint,
                 table.name);
  }
  const bool is_exclusion = constraint->kind == catalog::ConstraintKind::kExclusion;
  if (is_exclusion && conflict.action == ast::ConflictAction::kUpdate) {
    return Error(ErrorCode::kWrongObjectType)
        .Message("ON CONFLICT DO UPDATE not supported with exclusion constraints");
  }
  if (!is_exclusion && constraint->kind != catalog::ConstraintKind::kPrimary &&
      constraint->kind != catalog::ConstraintKind::kUnique) {
    return Error(ErrorCode::kWrongObjectType)
        .Message("constraint in ON CONFLICT clause has no associated index");
  }
  if (constraint->deferrable) return DeferrableArbiter(target, *constraint);
  return constraint->index;
}

bool Matches(const Target& target, const catalog::Index& index,
             const std::vector<ExprPtr>& elements, const expr::Expr* predicate) {
  if (!index.unique || index.state != catalog::Index::State::kReady) return false;
  const plan::IndexTarget* parts = nullptr;
  for (const plan::IndexTarget& item : target.write->indexes) {
    if (item.oid == index.oid) parts = &item;
  }
  // The parts of the index and the elements must be the same set.
  std::vector<ExprPtr> keys;
  if (parts != nullptr) {
    for (const ExprPtr& part : parts->parts) {
      const expr::Expr& key = expr::WithoutGuard(*part);
      const expr::Expr* text = TextOfCollationKey(key);
      keys.push_back((text != nullptr ? *text : key).Clone());
    }
  } else {
    for (uint32_t position : target.write->layout->key_columns) {
      keys.push_back(std::make_unique<expr::ColumnExpr>(
          position, target.write->layout->columns[position].type));
    }
  }
  const auto contains = [](const std::vector<ExprPtr>& list, const expr::Expr& item) {
    return std::any_of(list.begin(), list.end(), [&](const ExprPtr& other) {
      if (other->kind == ExprKind::kColumn && item.kind == ExprKind::kColumn) {
        return As<expr::ColumnExpr>(*other).index == As<expr::ColumnExpr>(item).index;
      }
      return expr::Equal(*other, item);
    });
  };
  for (const ExprPtr& key : keys) {
    if (!contains(elements, *key)) return false;
  }
  for (const ExprPtr& element : elements) {
    if (!contains(keys, *element)) return false;
  }
  if (parts == nullptr || parts->predicate == nullptr) return true;
  if (predicate == nullptr) return false;
  // The given predicate must imply the index's: every conjunct of the index is among the given.
  std::vector<ExprPtr> given = plan::SplitAnd(predicate->Clone());
  for (const ExprPtr& needed : plan::SplitAnd(expr::WithoutGuard(*parts->predicate).Clone())) {
    if (!std::any_of(given.begin(), given.end(),
                     [&](const ExprPtr& have) { return expr::Equal(*have, *needed); })) {
      return false;
    }
  }
  return true;
}

int32_t PlaceOf(Oid index, const plan::WriteTarget& target) {
  for (size_t i = 0; i < target.indexes.size(); ++i) {
    if (target.indexes[i].oid == index) return static_cast<int32_t>(i);
  }
  return -1;
}

Result<ExprPtr> BindElement(BindContext& context, const ast::OnConflict& conflict,
                            const ast::IndexElement& element, QueryScope& scope) {
  if (element.direction != ast::SortDirection::kDefault ||
      element.nulls != ast::NullsOrder::kDefault) {
    return Error(ErrorCode::kInvalidColumnReference)
        .Message("{} is not allowed in ON CONFLICT clause",
                 element.nulls != ast::NullsOrder::kDefault ? "NULLS FIRST/LAST" : "ASC/DESC")
        .Position(PositionOf(conflict.target_location));
  }
  if (element.expr != nullptr) return BindExpr(context, *element.expr, scope);
  ast::ColumnRef ref;
  ref.names = {element.column};
  ref.location = conflict.target_location;
  return BindExpr(context, ref, scope);
}
}  // namespace

Status CheckAllArbiters(const Target& target) {
  for (const catalog::Constraint& constraint : target.table->constraints) {
    const bool is_key = constraint.kind == catalog::ConstraintKind::kPrimary ||
                        constraint.kind == catalog::ConstraintKind::kUnique ||
                        constraint.kind == catalog::ConstraintKind::kExclusion;
    if (is_key && constraint.deferrable) return DeferrableArbiter(*target.write, constraint);
  }
  return Status::Ok();
}

// Positions of the columns that the arbiter's key is made from.
std::vector<uint32_t> ArbiterColumns(const plan::WriteTarget& target, int32_t arbiter) {
  if (arbiter < 0) return target.layout->key_columns;
  plan::IdSet positions;
  for (const ExprPtr& part : target.indexes[static_cast<size_t>(arbiter)].parts) {
    plan::CollectIds(*part, {}, &positions);
  }
  return {positions.begin(), positions.end()};
}

Result<int32_t> FindArbiter(BindContext& context, const ast::OnConflict& conflict,
                            const Target& target) {
  if (!conflict.constraint.empty()) {
    HELIOS_TRY(const Oid index, NamedArbiter(conflict, *target.table, *target.write));
    return PlaceOf(index, *target.write);
  }
  // The elements, over the columns by position, as the statement names them.
  plan::Plan scratch;
  BindContext definition(context.planner(), &scratch, context.rules());
  QueryScope scope;
  scope.clause = Clause::kIndexExpression;
  std::vector<TableColumn> columns;
  columns.reserve(target.columns.size());
  for (size_t i = 0; i < target.columns.size(); ++i) {
    columns.push_back({target.names[i], target.columns[i]->type, target.columns[i]->generated,
                       target.columns[i]->declared_type});
  }
  AddDefinitionRelation(definition, scope, target.name, columns);
  std::vector<ExprPtr> elements;
  for (const ast::IndexElement& element : conflict.elements) {
    HELIOS_TRY(ExprPtr bound, BindElement(definition, conflict, element, scope));
    if (definition.has_collate()) {
      HELIOS_TRY(ApplyCollations(definition, target.table, &bound));
    }
    elements.push_back(std::move(bound));
  }
  ExprPtr predicate;
  if (conflict.elements_where != nullptr) {
    HELIOS_TRY(predicate, BindExpr(definition, *conflict.elements_where, scope));
  }
  for (const Oid oid : target.table->indexes) {
    const catalog::Index* index = context.snapshot().FindIndex(oid);
    if (index == nullptr || !Matches(target, *index, elements, predicate.get())) continue;
    for (const catalog::Constraint& constraint : target.table->constraints) {
      if (constraint.index != oid || constraint.kind == catalog::ConstraintKind::kForeignKey) {
        continue;
      }
      if (constraint.deferrable) return DeferrableArbiter(*target.write, constraint);
    }
    return PlaceOf(oid, *target.write);
  }
  return Error(ErrorCode::kInvalidColumnReference)
      .Message("there is no unique or exclusion constraint matching the ON CONFLICT specification");
}

}  // namespace helios::sql::binder
