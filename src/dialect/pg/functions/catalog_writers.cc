// Functions that change the catalog.
#include "dialect/pg/functions/server_functions.h"
#include "query/ddl/databases/extension_scripts.h"
#include "query/ddl/ddl_editor.h"

namespace helios::compute {

namespace {

Status DumpExtensionTable(SessionCall& call) {
  DdlEditor editor(call.catalog);
  const catalog::Extension* const installing = InstallingExtension(editor.current());
  if (installing == nullptr)
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("{}() can only be called from an SQL script executed by CREATE EXTENSION",
                 call.name);
  auto extension = editor.Copy<catalog::Extension>(installing->oid);
  extension->dumped_tables[call.AsOid(0)] = call.Text(1);
  editor.Put(std::move(extension));
  editor.Save();
  return call.ReturnVoid();
}

// UPDATE pg_constraint SET convalidated = false, for one row.
Status InvalidateConstraint(SessionCall& call) {
  if (!call.state.IsSuperuser())
    return Error(ErrorCode::kInsufficientPrivilege)
        .Message("permission denied for table pg_constraint");
  if (call.state.settings().Bool("transaction_read_only"))
    return Error(ErrorCode::kReadOnlySqlTransaction)
        .Message("cannot execute UPDATE in a read-only transaction");
  DdlEditor editor(call.catalog);
  for (const catalog::Object* owner : editor.current().UsersOf(call.AsOid(0))) {
    if (owner->kind() != catalog::ObjectKind::kTable) continue;
    auto table = editor.Copy<catalog::Table>(owner->oid);
    const auto found =
        std::ranges::find(table->constraints, call.AsOid(0), &catalog::Constraint::oid);
    if (found == table->constraints.end() || (found->kind != catalog::ConstraintKind::kCheck &&
                                              found->kind != catalog::ConstraintKind::kForeignKey))
      continue;
    found->validated = false;
    editor.Put(std::move(table));
    editor.Save();
    return call.ReturnBool(true);
  }
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("only checks and foreign keys of tables can be marked as not validated");
}

}  // namespace

void AddCatalogWriters(SessionFunctionTable* table) {
  table->insert({{"pg_extension_config_dump", DumpExtensionTable},
                 {"helios_invalidate_constraint", InvalidateConstraint}});
}

}  // namespace helios::compute
