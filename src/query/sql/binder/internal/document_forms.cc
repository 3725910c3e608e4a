#include "query/sql/binder/internal/document_forms.h"

#include <algorithm>

#include "query/sql/binder/internal/from_binder.h"
#include "query/sql/binder/internal/target_list.h"
#include "query/sql/plan/node.h"

namespace helios::sql::binder {

Result<ExprPtr> FormBinder::CallWith(const std::string& function, std::vector<ExprPtr> arguments) {
  const Temporarily hidden(types_.shown_casts(), static_cast<ShownCasts*>(nullptr));
  return MakeFunction(context_, function, std::move(arguments), -1);
}

Result<ExprPtr> FormBinder::Convert(ExprPtr value, SqlType type, CastContext how) {
  const Temporarily hidden(types_.shown_casts(), static_cast<ShownCasts*>(nullptr));
  const Oid from = value->type.oid;
  const int location = value->location;
  HELIOS_TRY(value, types_.TryCoerce(std::move(value), type, how, -1));
  if (value != nullptr) return value;
  return Error(ErrorCode::kCannotCoerce)
      .Message("cannot cast type {} to {}", types_.Name(from), types_.Name(type))
      .Position(PositionOf(location));
}

Result<ExprPtr> FormBinder::BindPlain(const ast::Expr& value) {
  HELIOS_TRY(ExprPtr bound, BindExpr(context_, value, scope_));
  const Oid type = bound->type.oid;
  if (type == type_oid::kUnknown) return Convert(std::move(bound), {type_oid::kText});
  if (types_.IsDomain(type)) return Convert(std::move(bound), {types_.BaseType(type)});
  return bound;
}

ExprPtr DocumentTable::AddInput(BindContext& context, Oid type) {
  call.column_types.push_back({type});
  return context.columns().Make(ids.emplace_back(context.columns().Add("(item)", {type})));
}

bool IsDocumentTable(const ast::FromFunction& item) {
  const auto* json = ast::TryAs<ast::JsonCall>(item.functions[0].call.get());
  const auto* xml = ast::TryAs<ast::XmlCall>(item.functions[0].call.get());
  return (json != nullptr && json->form == ast::JsonForm::kTable) ||
         (xml != nullptr && xml->form == ast::XmlForm::kTable);
}

Result<NodePtr> BindDocumentTable(BindContext& context, const ast::FromFunction& item,
                                  QueryScope& scope) {
  const Temporarily lateral(scope.lateral_active, true);
  const Temporarily clause(scope.clause, Clause::kFromFunction);
  const Temporarily<const char*> sets(scope.no_sets, "table functions");
  const ast::Expr& call = *item.functions[0].call;
  HELIOS_TRY(DocumentTable table, call.kind == ast::ExprKind::kJsonCall
                                      ? BindJsonTable(context, ast::As<ast::JsonCall>(call), scope)
                                      : BindXmlTable(context, ast::As<ast::XmlCall>(call), scope));
  auto rows = std::make_unique<plan::TableFunctionNode>();
  rows->calls.push_back(std::move(table.call));
  rows->ids = table.ids;
  auto project = std::make_unique<plan::ProjectNode>();
  project->children.push_back(std::move(rows));
  ScopeRelation* relation = context.NewRelation();
  relation->alias = TargetName(call);
  for (auto& [name, value] : table.columns) {
    if (std::ranges::count(relation->columns, name, &ScopeColumn::name) > 0) {
      return Error(ErrorCode::kDuplicateAlias)
          .Message("column name \"{}\" is not unique", name)
          .Position(PositionOf(item.location));
    }
    project->ids.push_back(context.columns().Add(name, value->type));
    project->expressions.push_back(std::move(value));
    relation->columns.push_back({name, project->ids.back()});
  }
  HELIOS_TRY(ApplyAlias(item.alias.get(), relation, item.location));
  HELIOS_TRY(AddRelation(context, scope, relation));
  return project;
}

}  // namespace helios::sql::binder
