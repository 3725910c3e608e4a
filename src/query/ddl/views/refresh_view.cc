// REFRESH MATERIALIZED VIEW.

#include <algorithm>

#include "common/base/error_reasons.h"
#include "common/types/text.h"
#include "query/ddl/ddl_editor.h"
#include "query/ddl/handlers.h"
#include "query/ddl/indexes/index_build.h"
#include "query/ddl/own_query.h"
#include "query/session/access/maintenance.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/privileges.h"
#include "query/session/acting_as.h"
#include "query/session/queries/query_runner.h"
#include "query/sql/ast/dml.h"
#include "query/sql/definition/load.h"

namespace helios::compute {

namespace {

// Whether the index tells every two rows of its table apart by their columns.
bool IdentifiesRows(const catalog::Index& index) {
  return index.unique && index.state == catalog::Index::State::kReady &&
         index.predicate_sql.empty() &&
         std::all_of(index.keys.begin(), index.keys.end(),
                     [](const catalog::IndexKey& key) { return key.column != 0; });
}

Status CheckConcurrently(SessionCatalog& catalog, const catalog::Table& view,
                         const ast::RefreshViewStatement& statement) {
  if (!statement.concurrently) return Status::Ok();
  if (view.storage_id == 0) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("CONCURRENTLY cannot be used when the materialized view is not populated");
  }
  if (!statement.with_data) {
    return Error(ErrorCode::kSyntaxError)
        .Message("CONCURRENTLY and WITH NO DATA options cannot be used together");
  }
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  for (const Oid oid : view.indexes) {
    if (IdentifiesRows(*snapshot->FindIndex(oid))) return Status::Ok();
  }
  return Error(ErrorCode::kObjectNotInPrerequisiteState)
      .Message("cannot refresh materialized view \"{}.{}\" concurrently",
               QuoteIdentifier(snapshot->FindSchema(view.schema)->name), QuoteIdentifier(view.name))
      .Hint(
          "Create a unique index with no WHERE clause on one or more columns of the materialized "
          "view.");
}

// What a duplicate key among the new rows is called.
Status ForNewRows(QueryRunner& runner, Status status, const catalog::Table& view,
                  bool concurrently) {
  if (!status.Is(ErrorCode::kUniqueViolation)) return status;
  if (!concurrently) {
    ErrorInfo& info = status.mutable_info();
    info.message = fmt::format("could not create unique index \"{}\"", info.constraint);
    info.reason = ErrorReason::kDuplicateKeyInNewIndex;
    const size_t end = info.detail.rfind(" already exists.");
    if (end != std::string::npos) info.detail.replace(end, std::string::npos, " is duplicated.");
    return status;
  }
  HELIOS_TRY(const Chunk twice,
             RunOwnQuery(runner,
                         fmt::format("SELECT q::text FROM ({}) q WHERE q IS NOT NULL "
                                     "GROUP BY 1 HAVING count(*) > 1 LIMIT 1",
                                     view.view_sql.text),
                         runner.catalog().role()));
  if (twice.row_count() == 0) return status;
  return Error(ErrorCode::kCardinalityViolation)
      .Message(
          "new data for materialized view \"{}\" contains duplicate rows without any null columns",
          view.name)
      .Detail("Row: {}", twice.column(0).View(0));
}

// The rows come anew into storage of their own, so that a rollback brings the old ones back.
Status GiveNewSpaces(QueryRunner& runner, DdlEditor& editor,
                     const ast::RefreshViewStatement& statement,
                     const std::shared_ptr<catalog::Table>& view) {
  if (view->storage_id != 0) runner.state().txn().dropped_spaces.push_back(view->storage_id);
  view->storage_id = 0;  // Not populated: readers get 55000.
  if (statement.with_data) {
    HELIOS_TRY(view->storage_id, runner.catalog().NewOid());
  }
  for (const Oid index_oid : view->indexes) {
    auto index = editor.Copy<catalog::Index>(index_oid);
    if (index->storage_id == 0) continue;
    runner.state().txn().dropped_spaces.push_back(index->storage_id);
    HELIOS_TRY(index->storage_id, runner.catalog().NewOid());
    editor.Put(std::move(index));
  }
  editor.Put(view);
  editor.Save();
  return Status::Ok();
}

// Readers go on seeing them by their snapshots. The planner is shown a table, since it lets nobody
// change a materialized view.
Status DeleteRows(QueryRunner& runner, const catalog::Table& view) {
  auto table = std::make_shared<catalog::Table>(view);
  table->table_kind = catalog::TableKind::kTable;
  table->view_sql.clear();
  table->unlogged = true;  // No publication has it.
  sql::PlannerContext context = runner.catalog().MakePlannerContext();
  catalog::Editor editor(context.snapshot);
  editor.Put(std::move(table));
  context.snapshot = editor.Finish(context.snapshot->version());
  context.role = catalog::kBootstrapRole;
  ast::DeleteStatement deletion;
  deletion.relation.schema = context.snapshot->FindSchema(view.schema)->name;
  deletion.relation.name = view.name;
  const ActingAs owner(runner.state(), view.owner, ActingAs::Kind::kRestricted);
  HELIOS_TRY(const QueryRunner::PlanPtr plan, runner.MakePlan(deletion, context));
  runner.state().txn().id();
  return runner.Start(plan, {}).status();
}

}  // namespace

Status RunRefreshView(QueryRunner& runner, const ast::RefreshViewStatement& statement) {
  HELIOS_TRY(const catalog::Table* found, FindTableOrView(runner.catalog(), statement.relation));
  if (found->table_kind == catalog::TableKind::kView) {
    return Error(ErrorCode::kWrongObjectType)
        .Message("\"{}\" is not a table or materialized view", found->name);
  }
  HELIOS_TRY(RequireMaintain(runner.catalog(), *found));
  if (found->table_kind != catalog::TableKind::kMaterializedView) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("\"{}\" is not a materialized view", found->name);
  }
  const Oid oid = found->oid;
  HELIOS_TRY(runner.catalog().LockRelation(oid,
                                           statement.concurrently
                                               ? hidb::TableLockMode::kExclusive
                                               : hidb::TableLockMode::kAccessExclusive,
                                           found->name));
  DdlEditor editor(runner.catalog());
  auto view = editor.Copy<catalog::Table>(oid);
  HELIOS_TRY(CheckConcurrently(runner.catalog(), *view, statement));
  HELIOS_TRY(statement.concurrently ? DeleteRows(runner, *view)
                                    : GiveNewSpaces(runner, editor, statement, view));
  if (!statement.with_data) return Status::Ok();
  HELIOS_TRY(const ast::StatementPtr query,
             sql::LoadQuery(view->view_sql, runner.catalog().Current()));
  // The view shows what its owner may see, whoever refreshes it.
  const ActingAs owner(runner.state(), view->owner, ActingAs::Kind::kRestricted);
  const auto make = [&] {
    sql::PlannerContext context = runner.catalog().MakePlannerContext();
    context.variables = &sql::NamesOfStoredText();
    return runner.MakePlan(*query, context);
  };
  HELIOS_TRY(std::shared_ptr<const sql::plan::Plan> plan, runner.PlanLocked(make));
  return ForNewRows(runner, FillTable(runner, std::move(plan), {}, *view).status(), *view,
                    statement.concurrently);
}

}  // namespace helios::compute
