#include "query/sql/definition/bind_text.h"

#include "common/catalog/object_kinds.h"
#include "common/catalog/routine.h"
#include "common/types/polymorphic_type.h"
#include "query/sql/definition/load.h"
#include "query/sql/parser/parser.h"
#include "query/sql/routines.h"
#include "query/sql/stored/policy.h"
#include "query/sql/stored/statements.h"
#include "query/sql/stored/view_rules.h"
#include "query/sql/stored/warehouse_tables.h"

namespace helios::sql {

namespace {

using Kind = catalog::DefinitionPlace::Kind;

Result<catalog::Definition> BindView(const std::string& text, const catalog::Table& view,
                                     PlannerContext& context) {
  HELIOS_TRY(const ast::StatementPtr query, LoadQuery({text}, context.snapshot));
  HELIOS_TRY(context.view_rules, RulesOfView(view));
  std::vector<std::string> names;
  names.reserve(view.columns.size());
  for (const catalog::Column& column : view.columns) names.push_back(column.name);
  HELIOS_TRY(ViewDefinition bound,
             AnalyzeView(*query, names, context, {.binds_late = BindsLate(view)}));
  return std::move(bound.sql);
}

Result<catalog::Definition> BindBody(const std::string& text, const catalog::Routine& routine,
                                     const PlannerContext& context) {
  HELIOS_TRY(const std::vector<RawStatement> statements, Parse(text));
  catalog::Definition body;
  for (const RawStatement& raw : statements) {
    BodyContext inside(routine, *raw.statement, context);
    HELIOS_TRY(const ViewDefinition bound, AnalyzeBodyStatement(*raw.statement, inside.planner()));
    AppendStatement(bound.sql, &body);
  }
  return body;
}

Result<catalog::Definition> BindExpression(const std::string& text,
                                           const catalog::DefinitionPlace& place,
                                           const catalog::Object& object, PlannerContext& context) {
  HELIOS_TRY(const ast::ExprPtr expr, ParseExpression(text));
  const auto* const table =
      dynamic_cast<const catalog::Table*>(OwnerOfDefinitions(*context.snapshot, object));
  if (place.kind == Kind::kPolicy) return BindPolicy(*expr, *table, context);
  std::vector<TableColumn> columns;
  if (place.kind == Kind::kDomainCheck) {
    columns = {{kDomainValueName, static_cast<const catalog::UserType&>(object).base}};
  } else if (table != nullptr) {
    columns = LiveColumnsOf(*table);
  }
  // What each purpose forbids was checked when the definition was made.
  const ExpressionPurpose purpose = place.kind == Kind::kTriggerWhen
                                        ? ExpressionPurpose::kTriggerWhen
                                        : ExpressionPurpose::kAlterUsing;
  HELIOS_TRY(BoundTableExpression bound,
             BindTableExpression(*expr, table == nullptr ? "" : table->name, columns, purpose,
                                 IsPolymorphicType(place.type.oid) ? SqlType() : place.type,
                                 std::string(place.name), context));
  return std::move(bound.sql);
}

}  // namespace

const catalog::Object* OwnerOfDefinitions(const catalog::Snapshot& snapshot,
                                          const catalog::Object& object) {
  const catalog::ObjectKind kind = object.kind();
  if (kind == catalog::ObjectKind::kTable || kind == catalog::ObjectKind::kRoutine) return &object;
  return snapshot.FindTable(catalog::TableOf(object));
}

Result<catalog::Definition> BindText(const std::string& text, const catalog::DefinitionPlace& place,
                                     const catalog::Object& object,
                                     const std::shared_ptr<const catalog::Snapshot>& snapshot) {
  // Earlier releases have left some names to the search path, such as those in a regclass.
  const catalog::CatalogTypeLookup lookup(snapshot, {object.schema, catalog::kPublicSchema});
  TextFormat format;
  format.lookup = &lookup;
  PlannerContext context;
  context.snapshot = snapshot;
  context.lookup = &lookup;
  context.format = &format;
  context.role = catalog::kBootstrapRole;
  context.variables = &NamesOfStoredText();
  if (place.kind == Kind::kView) {
    return BindView(text, static_cast<const catalog::Table&>(object), context);
  }
  if (place.kind == Kind::kRoutineBody) {
    return BindBody(text, static_cast<const catalog::Routine&>(object), context);
  }
  return BindExpression(text, place, object, context);
}

}  // namespace helios::sql
