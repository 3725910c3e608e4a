#include "query/sql/binder/internal/whole_row.h"

#include <algorithm>
#include <unordered_set>

#include "common/base/error_reasons.h"
#include "query/sql/ast/util.h"
#include "query/sql/binder/internal/call_binder.h"
#include "query/sql/resolve/formula_rules.h"
#include "query/sql/resolve/open_row.h"
#include "query/sql/stored/collation_keys.h"

namespace helios::sql::binder {

namespace {
namespace t = type_oid;
using expr::As;
using expr::ExprKind;

// Whether the reference is `t.f` where t has no column f: perhaps a function of its row.
bool MayBeCall(const Rules& rules, const ast::ColumnRef& ref, const ScopeRelation& relation) {
  const size_t count = ref.names.size();
  return count > 1 && rules.SameName(NameKind::kRelation, ref.names[count - 2], relation.alias) &&
         std::ranges::none_of(relation.columns, [&](const ScopeColumn& column) {
           return rules.SameName(NameKind::kColumn, ref.names.back(), column.name);
         });
}

// Whether the query names a relation as a value: row_to_json(alias).
bool NamesWholeRow(const Rules& rules, const ast::SelectStatement& select,
                   const ScopeRelation& relation) {
  std::unordered_set<const ast::Expr*> expanded;
  for (const ast::TargetItem& item : select.targets) expanded.insert(item.expr.get());
  bool found = false;
  ast::WalkExprs(select, [&](const ast::Expr& expr) {
    const auto* ref = ast::TryAs<ast::ColumnRef>(&expr);
    found = found || (ref != nullptr && !ref->names.empty() &&
                      (rules.SameName(NameKind::kRelation, ref->names.back(), relation.alias) ||
                       MayBeCall(rules, *ref, relation)) &&
                      !(ref->star && expanded.contains(ref)));
    return found ? ast::WalkStep::kStop : ast::WalkStep::kDescend;
  });
  return found;
}

// The fields that the expression brings itself; null: its type says what they are.
const RecordShapes::Fields* FieldsOfRecord(BindContext& context, const expr::Expr& operand) {
  if (context.types().BaseType(operand.type.oid) != t::kRecord) return nullptr;
  return context.columns().records().Of(operand, context.subplans());
}

Status NoSuchField(BindContext& context, const expr::RowExpr& row, const std::string& field,
                   int location) {
  const expr::Expr* first = row.children.empty() ? nullptr : row.children[0].get();
  const bool is_whole =
      row.type.oid != t::kRecord && first != nullptr && first->kind == ExprKind::kColumn;
  const ScopeRelation* relation =
      is_whole ? context.columns().RelationOf(As<expr::ColumnExpr>(*first).index) : nullptr;
  if (relation != nullptr) {
    return Error(ErrorCode::kUndefinedColumn, ErrorReason::kUnknownQualifiedColumn)
        .Message("column {}.{} does not exist", relation->alias, field)
        .Position(PositionOf(location));
  }
  return Error(ErrorCode::kUndefinedColumn)
      .Message("could not identify column \"{}\" in record data type", field)
      .Position(PositionOf(location));
}
}  // namespace

Result<ExprPtr> SelectField(BindContext& context, ExprPtr operand, const std::string& field,
                            int location) {
  TypeRules& types = context.types();
  const auto is_field = [&](const std::string& name) {
    return context.SameName(NameKind::kColumn, field, name);
  };
  if (OpenRow(&operand)) {
    auto& row = As<expr::RowExpr>(*operand);
    for (size_t i = 0; i < row.field_names.size(); ++i) {
      if (is_field(row.field_names[i])) return std::move(row.children[i]);
    }
    return NoSuchField(context, row, field, location);
  }
  const Oid base = types.BaseType(operand->type.oid);
  if (const catalog::UserType* user = context.snapshot().FindUserType(base);
      user != nullptr && user->type_kind == catalog::UserType::TypeKind::kComposite) {
    uint32_t position = 0;
    for (const catalog::Column& column : user->fields) {
      if (column.dropped) continue;
      if (is_field(column.name)) {
        context.has_collate() |= HasOwnCollation(context.snapshot(), column);
        auto select = std::make_unique<expr::FieldSelectExpr>(column.type, position);
        select->location = location;
        select->children.push_back(std::move(operand));
        return WithDeclaredType(types.Typed(std::move(select)), column.declared_type);
      }
      ++position;
    }
    return Error(ErrorCode::kUndefinedColumn)
        .Message("column \"{}\" not found in data type {}", field, types.Name(base))
        .Position(PositionOf(location));
  }
  if (base == t::kRecord) {
    const RecordShapes::Fields* fields =
        context.columns().records().Of(*operand, context.subplans());
    for (uint32_t i = 0; fields != nullptr && i < fields->size(); ++i) {
      if (!is_field((*fields)[i].first)) continue;
      auto select = std::make_unique<expr::FieldSelectExpr>((*fields)[i].second, i);
      select->location = location;
      select->children.push_back(std::move(operand));
      return types.Typed(std::move(select));
    }
    return Error(ErrorCode::kUndefinedColumn)
        .Message("could not identify column \"{}\" in record data type", field)
        .Position(PositionOf(location));
  }
  return Error(ErrorCode::kWrongObjectType)
      .Message("column notation .{} applied to type {}, which is not a composite type", field,
               types.Name(operand->type.oid))
      .Position(PositionOf(location));
}

bool HasField(BindContext& context, const expr::Expr& operand, const std::string& field) {
  const auto is_field = [&](const std::string& name) {
    return context.SameName(NameKind::kColumn, field, name);
  };
  if (const expr::RowExpr* row = FindRow(operand)) {
    return std::ranges::any_of(row->field_names, is_field);
  }
  if (const RecordShapes::Fields* fields = FieldsOfRecord(context, operand)) {
    return std::ranges::any_of(*fields, is_field, [](const auto& one) { return one.first; });
  }
  const Oid base = context.types().BaseType(operand.type.oid);
  if (!context.types().IsComposite(base)) return false;
  const std::vector<std::string>& names = context.lookup().FindUserType(base)->field_names;
  return std::ranges::any_of(names, is_field);
}

Result<ExprPtr> CallByName(BindContext& context, QueryScope& scope, ExprPtr operand,
                           const std::string& name, int location) {
  ast::FunctionCall call;
  call.name = {name};
  call.location = location;
  call.args.push_back(std::make_unique<ast::ColumnRef>());
  Result<ExprPtr> value = CallBinder(context, call, scope).BindOn(std::move(operand));
  if (value.ok() || (!value.status().Is(ErrorCode::kUndefinedFunction) &&
                     !value.status().Is(ErrorCode::kAmbiguousFunction))) {
    return value;
  }
  return ExprPtr();
}

Result<ExprPtr> SelectFieldOrCall(BindContext& context, QueryScope& scope, ExprPtr operand,
                                  const std::string& name, int location, bool* is_call) {
  *is_call = false;
  if (!HasField(context, *operand, name)) {
    HELIOS_TRY(ExprPtr call, CallByName(context, scope, operand->Clone(), name, location));
    *is_call = call != nullptr;
    if (call != nullptr) return call;
  }
  return SelectField(context, std::move(operand), name, location);
}

ExprPtr GuardMissing(BindContext& context, const ScopeRelation& relation, ExprPtr value,
                     int location) {
  if (!relation.nullable || relation.present == kNoColumn) return value;
  auto guard = std::make_unique<expr::CaseExpr>(value->type);
  guard->location = location;
  auto missing = std::make_unique<expr::IsNullExpr>(false);
  missing->children.push_back(context.columns().Make(relation.present, location));
  Value null = Value::Null(value->type);
  null.SetPhysical(value->physical);
  guard->children.push_back(std::move(missing));
  guard->children.push_back(std::make_unique<expr::ConstantExpr>(std::move(null)));
  guard->children.push_back(std::move(value));
  return context.types().Typed(std::move(guard));
}

uint32_t AddPresent(BindContext& context, QueryScope& scope, NodePtr* side) {
  BoundColumns& columns = context.columns();
  const uint32_t present = columns.Add("(present)", {t::kBool, -1}, &scope);
  auto project = std::make_unique<plan::ProjectNode>();
  for (const uint32_t id : (*side)->ids) {
    project->ids.push_back(id);
    project->expressions.push_back(columns.Make(id));
  }
  project->ids.push_back(present);
  project->expressions.push_back(std::make_unique<expr::ConstantExpr>(Value::Bool(true)));
  project->children.push_back(std::move(*side));
  *side = std::move(project);
  return present;
}

void MarkPresent(BindContext& context, QueryScope& scope, size_t first, size_t end, NodePtr* side) {
  if (scope.select == nullptr) return;
  for (size_t i = first; i < end; ++i) {
    ScopeRelation& relation = *scope.relations[i];
    if (relation.present != kNoColumn || !relation.name_visible || relation.alias.empty() ||
        !NamesWholeRow(context.rules(), *scope.select, relation)) {
      continue;
    }
    relation.present = AddPresent(context, scope, side);
  }
}

}  // namespace helios::sql::binder
