// CREATE VIEW.
#include <algorithm>
#include <optional>

#include "common/base/error_reasons.h"
#include "common/types/io.h"
#include "common/types/text.h"
#include "query/ddl/handlers.h"
#include "query/ddl/objects/replace.h"
#include "query/ddl/objects/temporary_uses.h"
#include "query/ddl/tables/table_builder.h"
#include "query/ddl/tables/table_options.h"
#include "query/ddl/types/stored_composites.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/privileges.h"
#include "query/session/access/schema_creation.h"
#include "query/session/access/schema_usage.h"
#include "query/session/session_parts.h"
#include "query/sql/ast/util.h"
#include "query/sql/deparse/deparse.h"
#include "query/sql/stored/dialect_marks.h"
#include "query/sql/stored/result_collations.h"
#include "query/sql/stored/view_rules.h"
#include "query/sql/stored/warehouse_tables.h"

namespace helios::compute {

namespace {

// OR REPLACE keeps the view's columns as they are, and may add some behind them.
Status CheckReplacement(SessionCatalog& catalog, const catalog::Table& view,
                        const sql::ViewDefinition& definition) {
  if (definition.columns.size() < view.columns.size()) {
    return Error(ErrorCode::kInvalidTableDefinition).Message("cannot drop columns from view");
  }
  for (size_t index = 0; index < view.columns.size(); ++index) {
    if (view.columns[index].name != definition.columns[index].name) {
      return Error(ErrorCode::kInvalidTableDefinition)
          .Message("cannot change name of view column \"{}\" to \"{}\"", view.columns[index].name,
                   definition.columns[index].name)
          .Hint("Use ALTER VIEW ... RENAME COLUMN ... to change name of view column instead.");
    }
    if (!(view.columns[index].type == definition.columns[index].type)) {
      return Error(ErrorCode::kInvalidTableDefinition)
          .Message("cannot change data type of view column \"{}\" from {} to {}",
                   view.columns[index].name,
                   FormatType(view.columns[index].type, &catalog.Lookup()),
                   FormatType(definition.columns[index].type, &catalog.Lookup()));
    }
  }
  for (size_t index = view.columns.size(); index < definition.columns.size(); ++index) {
    HELIOS_TRY(CheckMember(*catalog.Current(), catalog::RowTypeOf(view.oid), view.name,
                           definition.columns[index].type.oid));
  }
  return Status::Ok();
}

bool IsUsed(const catalog::Snapshot& snapshot, const catalog::Table& view) {
  return !snapshot.UsersOf(view.oid).empty() || !snapshot.DefinedWith(view.oid).empty() ||
         !snapshot.UsersOf(catalog::RowTypeOf(view.oid)).empty();
}

Result<std::vector<catalog::Column>> ColumnsOfView(const sql::ViewDefinition& definition,
                                                   const std::vector<Oid>& collations) {
  std::vector<catalog::Column> columns;
  for (const sql::plan::OutputColumn& output : definition.columns) {
    if (std::ranges::count(columns, output.name, &catalog::Column::name) > 0) {
      return Error(ErrorCode::kDuplicateColumn, ErrorReason::kColumnListedTwice)
          .Message("column \"{}\" specified more than once", output.name);
    }
    catalog::Column column;
    column.number = static_cast<int16_t>(columns.size() + 1);
    if (!collations.empty()) column.collation = collations[columns.size()];
    column.name = output.name;
    column.type = output.type;
    column.declared_type = output.declared_type;
    columns.push_back(std::move(column));
  }
  return columns;
}

// Keeps the tables and views that a view reads as they are in `seen`. 40001 when one of them has
// changed since, after which the statement begins anew.
Status LockRead(SessionCatalog& catalog, const catalog::Snapshot& seen,
                const std::vector<Oid>& read) {
  for (const Oid oid : read) {
    const catalog::Table* table = seen.FindTable(oid);
    if (table == nullptr) continue;
    HELIOS_TRY(catalog.LockTable(oid, hidb::TableLockMode::kAccessShare, table->name));
  }
  HELIOS_TRY(catalog.Rebase());
  const std::shared_ptr<const catalog::Snapshot> now = catalog.Current();
  for (const Oid oid : read) {
    const catalog::Object* object = seen.Find(oid);
    if (object == nullptr || now->Find(oid) == object) continue;
    return Error(ErrorCode::kSerializationFailure)
        .Message("could not serialize access due to concurrent change of \"{}\"", object->name);
  }
  return Status::Ok();
}

Result<std::shared_ptr<catalog::Table>> NewView(SessionCatalog& catalog, Oid schema,
                                                const std::string& name) {
  HELIOS_TRY(RequireFreeTableName(*catalog.Current(), schema, name));
  auto view = std::make_shared<catalog::Table>();
  HELIOS_TRY(view->oid, catalog.NewOid());
  view->name = name;
  view->schema = schema;
  HELIOS_TRY(view->owner, OwnerOfNew(catalog));
  view->table_kind = catalog::TableKind::kView;
  view->temporary = schema == catalog.temporary_schema();
  ApplyDefaultPrivileges(catalog, view.get());
  return view;
}

}  // namespace

Status RunCreateView(SessionCatalog& catalog, const ast::CreateViewStatement& statement) {
  HELIOS_TRY(Oid schema, CreationSchema(catalog, statement.relation));
  HELIOS_TRY(catalog.LockName(schema, statement.relation.name));
  const std::shared_ptr<const catalog::Snapshot> seen = catalog.Current();
  sql::PlannerContext context = catalog.MakePlannerContext();
  catalog::Table with_options;
  with_options.table_kind = catalog::TableKind::kView;
  HELIOS_TRY(SetOptions(statement.options, &with_options));
  sql::SetViewDialect(&with_options);
  HELIOS_TRY(context.view_rules, sql::RulesOfView(with_options));
  HELIOS_TRY(sql::ViewDefinition definition,
             sql::AnalyzeView(*statement.query, statement.columns, context,
                              {.binds_late = sql::BindsLate(with_options)}));
  HELIOS_TRY(LockRead(catalog, *seen, definition.depends_on));
  if (schema != catalog.temporary_schema() && ReadsTemporary(catalog, definition.depends_on)) {
    catalog.state().SendNotice(
        Notice::Severity::kNotice, "00000",
        fmt::format("view \"{}\" will be a temporary view", statement.relation.name));
    ast::RelationName temporary = statement.relation;
    temporary.persistence = ast::Persistence::kTemporary;
    HELIOS_TRY(schema, CreationSchema(catalog, temporary));
  }
  HELIOS_TRY(CheckSchemas(catalog, definition.privileges));
  DdlEditor editor(catalog);
  const catalog::Object* existing = editor.current().FindRelation(schema, statement.relation.name);
  std::shared_ptr<catalog::Table> view;
  if (existing != nullptr) {
    if (!statement.or_replace) {
      return RequireFreeName(editor.current(), schema, statement.relation.name);
    }
    if (KindName(*existing) != "view") {
      return Error(ErrorCode::kWrongObjectType).Message("\"{}\" is not a view", existing->name);
    }
    HELIOS_TRY(RequireOwner(catalog, *existing));
    HELIOS_TRY(
        catalog.LockRelation(existing->oid, hidb::TableLockMode::kAccessExclusive, existing->name));
    view = editor.Copy<catalog::Table>(existing->oid);
    if (Status fits = CheckReplacement(catalog, *view, definition); !fits.ok()) {
      if (!statement.may_change_columns || IsUsed(editor.current(), *view)) return fits;
      std::erase_if(view->comments, [](const auto& comment) { return comment.first != 0; });
    }
  } else {
    HELIOS_TRY(view, NewView(catalog, schema, statement.relation.name));
  }
  HELIOS_TRY(const std::vector<Oid> collations,
             sql::ResultCollations(*statement.query, /*is_view=*/true, context));
  HELIOS_TRY(view->columns, ColumnsOfView(definition, collations));
  view->view_sql = std::move(definition.sql);
  view->depends_on = std::move(definition.depends_on);
  view->options = std::move(with_options.options);
  sql::SetViewDialect(view.get());
  if (const catalog::Table* const old = editor.current().FindTable(view->oid)) {
    KeepColumnGrants(*old, view.get());
    if (sql::BindsLate(*view)) KeepViewSecurity(*old, view.get());
  }
  if (sql::BindsLate(*view)) {
    std::erase_if(view->depends_on, [&seen](Oid oid) { return seen->FindTable(oid) != nullptr; });
  }
  if (statement.check != ast::ViewCheck::kNone) {
    view->options["check_option"] =
        statement.check == ast::ViewCheck::kLocal ? "local" : "cascaded";
  }
  editor.Put(std::move(view));
  editor.Save();
  return Status::Ok();
}

}  // namespace helios::compute
