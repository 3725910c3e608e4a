#include "query/ddl/indexes/index_build.h"

#include <algorithm>
#include <functional>

#include "common/base/error_reasons.h"
#include "common/catalog/collation.h"
#include "common/catalog/index_methods.h"
#include "common/catalog/names.h"
#include "common/catalog/partition_tree.h"
#include "common/catalog/row_security.h"
#include "common/catalog/trigger.h"
#include "common/catalog/vector_opclasses.h"
#include "common/expr/evaluator.h"
#include "common/types/text.h"
#include "query/ddl/ddl_editor.h"
#include "query/ddl/own_query.h"
#include "query/ddl/sharding/shard_moves.h"
#include "query/exec/backfill.h"
#include "query/exec/insert_stream.h"
#include "query/session/acting_as.h"
#include "query/session/session_parts.h"
#include "query/sql/deparse/deparse.h"
#include "query/sql/inverted_index.h"
#include "query/sql/parser/parser.h"
#include "query/sql/plan/walk.h"
#include "query/sql/plan/write_nodes.h"
#include "query/sql/vector_index.h"

namespace helios::compute {

namespace {

// As FROM names it for the rows that are the table's own.
std::string QualifiedTable(SessionCatalog& catalog, const catalog::Table& table) {
  const catalog::Schema* schema = catalog.Current()->FindSchema(table.schema);
  return (table.table_kind == catalog::TableKind::kTable ? "ONLY " : "") +
         QuoteIdentifier(schema->name) + "." + QuoteIdentifier(table.name);
}

Status ViolatedBySomeRow(const catalog::Table& table, const std::string& check) {
  return Error(ErrorCode::kCheckViolation)
      .Message("check constraint \"{}\" of relation \"{}\" is violated by some row", check,
               table.name)
      .Table(table.name)
      .Constraint(check);
}

Status ContainsNulls(const catalog::Table& table, const std::string& column) {
  return Error(ErrorCode::kNotNullViolation, ErrorReason::kNullInExistingRow)
      .Message("column \"{}\" of relation \"{}\" contains null values", column, table.name)
      .Table(table.name)
      .Column(column);
}

Status CheckExisting(QueryRunner& runner, const catalog::Table& table,
                     const catalog::Constraint& check) {
  HELIOS_TRY(const bool violated,
             AnyRow(runner, table, fmt::format("NOT ({})", check.check_sql.text)));
  if (!violated) return Status::Ok();
  return ViolatedBySomeRow(table, check.name);
}

// MATCH FULL: each row has values in all columns of the key, or in none.
Status CheckWholeKeys(QueryRunner& runner, const catalog::Table& table,
                      const catalog::Constraint& key) {
  std::string nulls, values;
  for (size_t part = 0; part < key.columns.size(); ++part) {
    const std::string column = QuoteIdentifier(table.FindColumn(key.columns[part])->name);
    nulls += fmt::format("{}{} IS NULL", part == 0 ? "" : " OR ", column);
    values += fmt::format("{}{} IS NOT NULL", part == 0 ? "" : " OR ", column);
  }
  HELIOS_TRY(const bool is_violated,
             AnyRow(runner, table, fmt::format("({}) AND ({})", nulls, values)));
  if (!is_violated) return Status::Ok();
  return Error(ErrorCode::kForeignKeyViolation)
      .Message("insert or update on table \"{}\" violates foreign key constraint \"{}\"",
               table.name, key.name)
      .Detail("MATCH FULL does not allow mixing of null and nonnull key values.")
      .Schema(runner.catalog().Current()->FindSchema(table.schema)->name)
      .Table(table.name)
      .Constraint(key.name);
}

Status CheckReferences(QueryRunner& runner, const catalog::Table& table,
                       const catalog::Constraint& key) {
  if (key.match_full) HELIOS_TRY(CheckWholeKeys(runner, table, key));
  const catalog::Table* parent = runner.catalog().Current()->FindTable(key.referenced_table);
  std::string columns, joined, not_null, names, shown;
  for (size_t part = 0; part < key.columns.size(); ++part) {
    const std::string child = QuoteIdentifier(table.FindColumn(key.columns[part])->name);
    const std::string other =
        QuoteIdentifier(parent->FindColumn(key.referenced_columns[part])->name);
    columns += fmt::format("{}c.{}::text", part == 0 ? "" : ", ", child);
    const bool is_period = key.has_period && part + 1 == key.columns.size();
    joined +=
        is_period
            ? fmt::format(
                  " HAVING pg_catalog.range_agg(p.{0}) @> c.{1} AND NOT pg_catalog.isempty(c.{1})",
                  other, child)
            : fmt::format("{}p.{} = c.{}", part == 0 ? "" : " AND ", other, child);
    // Columns of different collations are equal when their bytes are.
    const std::shared_ptr<const catalog::Snapshot> current = runner.catalog().Current();
    const Oid collation = catalog::CollationOf(*current, *table.FindColumn(key.columns[part]));
    const Oid parents =
        catalog::CollationOf(*current, *parent->FindColumn(key.referenced_columns[part]));
    if (collation != parents && collation != kInvalidOid) joined += " COLLATE \"C\"";
    not_null += fmt::format(" AND c.{} IS NOT NULL", child);
    names += (part == 0 ? "" : ", ") + table.FindColumn(key.columns[part])->name;
  }
  const Transaction::NewestScope newest(runner.state().txn());
  HELIOS_TRY(const Chunk rows,
             RunOwnQuery(runner,
                         fmt::format("SELECT {} FROM {} c WHERE NOT EXISTS (SELECT 1 FROM {} p "
                                     "WHERE {}){} LIMIT 1",
                                     columns, QualifiedTable(runner.catalog(), table),
                                     QualifiedTable(runner.catalog(), *parent), joined, not_null)));
  if (rows.row_count() == 0) return Status::Ok();
  std::string which = "Key";
  for (size_t part = 0; part < key.columns.size(); ++part) {
    shown += (part == 0 ? "" : ", ") + std::string(rows.column(part).View(0));
  }
  const std::shared_ptr<const catalog::Snapshot> snapshot = runner.catalog().Current();
  const bool may_read = !catalog::IsRestricted(*snapshot, table, runner.catalog().role());
  if (may_read) which = fmt::format("Key ({})=({})", names, shown);
  const catalog::Schema* schema = snapshot->FindSchema(table.schema);
  Status error =
      Error(ErrorCode::kForeignKeyViolation, ErrorReason::kParentRowMissing)
          .Message("insert or update on table \"{}\" violates foreign key constraint \"{}\"",
                   table.name, key.name)
          .Subject(parent->name)
          .Detail("{} is not present in table \"{}\".", which, parent->name)
          .Schema(schema->name)
          .Table(table.name)
          .Constraint(key.name);
  if (!may_read) return error;
  for (const int16_t column : key.columns) {
    error.mutable_info().subjects.push_back(table.FindColumn(column)->name);
  }
  return error;
}

// The error of a row that was there before, where the rewrite reports one of a new row.
Status ForExistingRow(Status status, const catalog::Table& table) {
  if (status.ok()) return status;
  const ErrorInfo& info = status.info();
  if (status.Is(ErrorCode::kCheckViolation) && table.FindConstraint(info.constraint) != nullptr) {
    return ViolatedBySomeRow(table, info.constraint);
  }
  if (status.Is(ErrorCode::kNotNullViolation) && table.FindColumn(info.column) != nullptr) {
    return ContainsNulls(table, info.column);
  }
  return status;
}

// Plans that only own a write target.
Result<std::pair<std::shared_ptr<const sql::plan::Plan>, const sql::plan::WriteTarget*>> MakeTarget(
    SessionCatalog& catalog, const catalog::Table& table) {
  auto plan = std::make_shared<sql::plan::Plan>();
  sql::PlannerContext context = catalog.MakePlannerContext();
  HELIOS_TRY(const sql::plan::WriteTarget* target, sql::BuildWriteTarget(table, *plan, context));
  plan->calls_routines = context.calls_routines;
  // What DDL writes is no change of rows.
  for (const auto& owned : plan->write_targets) owned->triggers.clear();
  return std::pair(std::shared_ptr<const sql::plan::Plan>(std::move(plan)), target);
}

// Reads a query and adds its rows to the table. With `convert`, they are those that it had before
// a rewrite, and so no changes for the log.
Result<uint64_t> FillTable(QueryRunner& runner, std::shared_ptr<const sql::plan::Plan> query,
                           std::vector<Value> parameters, const catalog::Table& table,
                           const std::function<Status(Chunk*)>& convert) {
  HELIOS_TRY(auto owned, MakeTarget(runner.catalog(), table));
  runner.state().txn().id();
  HELIOS_TRY(const std::unique_ptr<RowSource> rows, runner.Start(query, parameters));
  HELIOS_TRY(exec::ExecutionContext writing, runner.MakeExecutionContext({}));
  if (convert != nullptr) writing.changes = nullptr;
  HELIOS_TRY(std::unique_ptr<exec::InsertStream> writer,
             exec::InsertStream::Open(owned.first, *owned.second, std::move(writing)));
  while (true) {
    Chunk chunk;
    HELIOS_TRY(rows->Next(&chunk));
    if (chunk.row_count() > 0 && convert != nullptr) HELIOS_TRY(convert(&chunk));
    const ActingAs owner(runner.state(), table.owner, ActingAs::Kind::kRestricted);
    if (chunk.row_count() == 0) return writer->Finish();
    HELIOS_TRY(writer->Append(&chunk));
  }
}

// The graph of a vector index is built here, not by whoever searches first.
Status OpenVectorIndex(SessionCatalog& catalog, const sql::plan::IndexTarget& index,
                       IndexBuilds::Scope* progress) {
  if (!index.layout->vector.has_value()) return Status::Ok();
  progress->Begin("building index: loading tuples", 0);
  hidb::VectorIndexBuild build{.canceled = &catalog.state().canceled()};
  build.progress = [progress](uint64_t done_count, uint64_t) { progress->SetDone(done_count); };
  return catalog.state().storage().OpenVectorIndex(*index.layout, build);
}

// Tells the client when an index will not fit into memory.
Status CheckVectorMemory(SessionCatalog& catalog, const catalog::Table& table,
                         const sql::plan::IndexTarget& index) {
  if (!index.layout->vector.has_value() || index.layout->vector->is_on_disk ||
      index.predicate != nullptr)
    return Status::Ok();
  const uint64_t row_count = catalog.state().storage().Statistics(table.storage_id).row_count;
  Status fits = catalog.state().storage().CheckVectorMemory(*index.layout, row_count);
  if (!fits.Is(ErrorCode::kOutOfMemory)) return fits;
  catalog.state().SendNotice(Notice::Severity::kNotice, "00000",
                             fits.info().message + ": it is kept on disk");
  return Status::Ok();
}

}  // namespace

Result<const catalog::IndexMethod*> FindMethodByName(SessionCatalog& catalog,
                                                     const std::string& name) {
  const catalog::IndexMethod* const method = catalog::FindIndexMethod(name);
  if (method == nullptr || (!method->extension.empty() &&
                            catalog.Current()->FindExtension(method->extension) == nullptr)) {
    return Error(ErrorCode::kUndefinedObject).Message("access method \"{}\" does not exist", name);
  }
  return method;
}

Status CheckIndexKind(const catalog::Index& index, SessionCatalog& catalog) {
  if (const auto nulls = index.options.find(catalog::kPartialNullsDistinctOption);
      nulls != index.options.end() &&
      (!index.unique || (nulls->second != "on" && nulls->second != "off"))) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("parameter \"{}\" must be on or off, and needs a unique index", nulls->first);
  }
  const catalog::IndexMethod& method = catalog::MethodOf(index);
  if (method.kind == catalog::IndexKind::kInverted) {
    return sql::CheckInvertedIndex(index, catalog.Lookup());
  }
  if (!method.is_vector()) return Status::Ok();
  const SqlType type = sql::plan::WithoutDomains(index.keys[0].type, catalog.Lookup());
  return sql::VectorOptionsOf(index, type, &catalog.Lookup()).status();
}

Result<bool> AnyRow(QueryRunner& runner, const catalog::Table& table,
                    const std::string& condition) {
  const Transaction::NewestScope newest(runner.state().txn());
  HELIOS_TRY(const Chunk rows,
             RunOwnQuery(runner, fmt::format("SELECT 1 FROM {} WHERE {} LIMIT 1",
                                             QualifiedTable(runner.catalog(), table), condition)));
  return rows.row_count() > 0;
}

Status BuildIndexes(QueryRunner& runner, Oid table_oid, const std::vector<Oid>& indexes,
                    std::string_view command) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = runner.catalog().Current();
  const catalog::Table& table = *snapshot->FindTable(table_oid);
  if (table.storage_id == 0) return Status::Ok();  // A materialized view without rows.
  HELIOS_TRY(auto owned, MakeTarget(runner.catalog(), table));
  std::vector<size_t> positions;
  for (size_t position = 0; position < owned.second->indexes.size(); ++position) {
    const Oid oid = owned.second->indexes[position].oid;
    if (std::find(indexes.begin(), indexes.end(), oid) != indexes.end()) {
      positions.push_back(position);
    }
  }
  if (positions.empty()) return Status::Ok();
  HELIOS_TRY(MoveRemainingRows(runner, table, indexes));
  for (const size_t position : positions) {
    HELIOS_TRY(CheckVectorMemory(runner.catalog(), table, owned.second->indexes[position]));
  }
  runner.state().txn().id();
  const Transaction::NewestScope newest(runner.state().txn());
  IndexBuilds::Scope progress(runner.state().core().index_builds,
                              {.process_id = runner.state().process_id(),
                               .table = table_oid,
                               .index = owned.second->indexes[positions[0]].oid,
                               .command = command});
  progress.Begin("building index: scanning table",
                 runner.state().storage().Statistics(table.storage_id).row_count);
  const ActingAs owner(runner.state(), table.owner, ActingAs::Kind::kRestricted);
  HELIOS_TRY(exec::ExecutionContext context, runner.MakeExecutionContext({}));
  context.note_rows = [&progress](uint64_t row_count) { progress.SetDone(row_count); };
  HELIOS_TRY(exec::BackfillIndexes(owned.first, *owned.second, positions, std::move(context)));
  for (const size_t position : positions) {
    const sql::plan::IndexTarget& index = owned.second->indexes[position];
    if (!index.layout->vector.has_value()) continue;
    // The graph is made of what is stored.
    HELIOS_TRY(runner.state().storage().StageWrites(runner.state().txn().id(),
                                                    &runner.state().txn().writes()));
    HELIOS_TRY(OpenVectorIndex(runner.catalog(), index, &progress));
  }
  return Status::Ok();
}

// Why this needs no lock on rows: once every transaction has ended that wrote by a catalog without
// the index, writers keep up the entries of all rows that they touch. Entries of the others are
// added under the timestamp of their row's version, so that whatever a writer does to such an entry
// stands above it. See StorageService::FillIndex.
//
// The filling begins by deleting what writers have put into the index, version by version. Members
// of a group collect garbage each for itself, so until then `before` keeps them from collecting any
// there. Otherwise a follower would keep an old entry that the leader had collected, and lose the
// deletion above it.
Status BuildIndexOnline(SessionParts& session, TxnId guard, Oid table_oid, Oid index_oid,
                        std::unique_ptr<hidb::SnapshotLease> before, std::string_view command) {
  hidb::StorageService& storage = session.state().storage();
  const std::string name = session.catalog().Current()->FindTable(table_oid)->name;
  const auto await_writers = [&]() -> Status {
    hidb::LockOptions options;
    options.timeout_us = session.state().settings().run().lock_timeout_us;
    options.canceled = &session.state().canceled();
    options.relation = name;
    // Who writes through the tables above holds locks there.
    const std::shared_ptr<const catalog::Snapshot> snapshot = session.catalog().Current();
    for (const catalog::Table* above :
         catalog::PartitionAncestors(*snapshot, *snapshot->FindTable(table_oid))) {
      HELIOS_TRY(
          storage.AwaitTableHolders(guard, above->oid, hidb::TableLockMode::kShare, options));
    }
    return storage.AwaitTableHolders(guard, table_oid, hidb::TableLockMode::kShare, options);
  };
  IndexBuilds::Scope progress(session.state().core().index_builds,
                              {.process_id = session.state().process_id(),
                               .table = table_oid,
                               .index = index_oid,
                               .command = command});
  progress.Begin("waiting for writers before build", 0);
  HELIOS_TRY(await_writers());
  const catalog::Table* table = session.catalog().Current()->FindTable(table_oid);
  const catalog::Index* index = session.catalog().Current()->FindIndex(index_oid);
  HELIOS_CHECK(table != nullptr && index != nullptr);  // The guard is held.
  HELIOS_TRY(auto owned, MakeTarget(session.catalog(), *table));
  size_t position = 0;
  while (owned.second->indexes[position].oid != index_oid) ++position;
  const auto context_at =
      [&](const hidb::SnapshotLease& snapshot) -> Result<exec::ExecutionContext> {
    HELIOS_TRY(exec::ExecutionContext context, session.runner().MakeExecutionContext({}));
    context.snapshot = snapshot.timestamp();
    context.writes = nullptr;
    context.note_rows = [&progress](uint64_t row_count) { progress.SetDone(row_count); };
    return context;
  };
  const bool is_stored = table->storage_id != 0;  // Not so: a materialized view without rows.
  if (is_stored) {
    HELIOS_TRY(CheckVectorMemory(session.catalog(), *table, owned.second->indexes[position]));
    progress.Begin("building index: scanning table",
                   storage.Statistics(table->storage_id).row_count);
    HELIOS_TRY(const std::unique_ptr<hidb::SnapshotLease> snapshot, storage.AcquireSnapshot());
    const ActingAs owner(session.state(), table->owner, ActingAs::Kind::kRestricted);
    HELIOS_TRY(exec::ExecutionContext context, context_at(*snapshot));
    HELIOS_TRY(exec::FillIndexOnline(owned.first, *owned.second, position, std::move(context)));
  }
  before.reset();
  if (is_stored && index->unique) {
    // Those who looked for a key before all entries were there.
    progress.Begin("waiting for writers before validation", 0);
    HELIOS_TRY(await_writers());
    progress.Begin("index validation: scanning index", 0);
    HELIOS_TRY(const std::unique_ptr<hidb::SnapshotLease> snapshot, storage.AcquireSnapshot());
    const ActingAs owner(session.state(), table->owner, ActingAs::Kind::kRestricted);
    HELIOS_TRY(exec::ExecutionContext context, context_at(*snapshot));
    HELIOS_TRY(exec::CheckIndexUnique(owned.first, *owned.second, position, std::move(context)));
  }
  if (is_stored) {
    HELIOS_TRY(OpenVectorIndex(session.catalog(), owned.second->indexes[position], &progress));
  }
  DdlEditor editor(session.catalog());
  auto ready = editor.Copy<catalog::Index>(index_oid);
  ready->state = catalog::Index::State::kReady;
  editor.Put(std::move(ready));
  editor.Save();
  HELIOS_TRY(session.block().Commit());
  session.block().EnsureTransaction();
  return Status::Ok();
}

Status ValidateConstraints(QueryRunner& runner, Oid table_oid, const std::vector<Oid>& constraints,
                           const std::vector<int16_t>& not_null_columns) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = runner.catalog().Current();
  const catalog::Table& table = *snapshot->FindTable(table_oid);
  for (const int16_t number : not_null_columns) {
    const catalog::Column* column = table.FindColumn(number);
    HELIOS_TRY(const bool violated,
               AnyRow(runner, table, fmt::format("{} IS NULL", QuoteIdentifier(column->name))));
    if (violated) return ContainsNulls(table, column->name);
  }
  for (const catalog::Constraint& constraint : table.constraints) {
    if (!constraint.validated ||
        std::find(constraints.begin(), constraints.end(), constraint.oid) == constraints.end()) {
      continue;
    }
    if (constraint.kind == catalog::ConstraintKind::kCheck) {
      HELIOS_TRY(CheckExisting(runner, table, constraint));
    } else if (constraint.kind == catalog::ConstraintKind::kForeignKey) {
      // A subscription replays what its publisher has checked, and may lack the parent's rows yet.
      if (!runner.state().is_background()) HELIOS_TRY(CheckReferences(runner, table, constraint));
    }
  }
  return Status::Ok();
}

Result<uint64_t> FillTable(QueryRunner& runner, std::shared_ptr<const sql::plan::Plan> query,
                           std::vector<Value> parameters, const catalog::Table& table) {
  return FillTable(runner, std::move(query), std::move(parameters), table, nullptr);
}

Status RewriteRows(QueryRunner& runner, const catalog::Table& before, const catalog::Table& after,
                   const std::function<Status(Chunk*)>& convert, const std::string& order_by) {
  if (before.storage_id == 0) return Status::Ok();  // A materialized view without rows.
  std::string list;
  for (const catalog::Column& column : before.columns) {
    if (!column.dropped) list += (list.empty() ? "" : ", ") + QuoteIdentifier(column.name);
  }
  // The old rows are read through a catalog of their own, in which the table is still as it was.
  HELIOS_TRY(
      std::vector<sql::RawStatement> statements,
      sql::Parse(fmt::format("SELECT {} FROM {}{}{}", list, QualifiedTable(runner.catalog(), after),
                             order_by.empty() ? "" : " ORDER BY ", order_by)));
  catalog::Editor editor(runner.catalog().Current());
  auto old_table = std::make_shared<catalog::Table>(before);
  old_table->name = after.name;
  old_table->schema = after.schema;
  editor.Put(std::move(old_table));
  const std::shared_ptr<const catalog::Snapshot> old_catalog = editor.Finish(0);
  const catalog::CatalogTypeLookup old_lookup(old_catalog, runner.catalog().SearchPath());
  sql::PlannerContext context = runner.catalog().MakePlannerContext();
  context.snapshot = old_catalog;
  context.lookup = &old_lookup;
  context.role = catalog::kBootstrapRole;  // Policies hide no row from its table.
  context.variables = &sql::NamesOfStoredText();
  HELIOS_TRY(std::shared_ptr<const sql::plan::Plan> plan,
             sql::PlanStatement(*statements[0].statement, context));
  const Transaction::NewestScope newest(runner.state().txn());
  // Rows that are there may break a constraint that is NOT VALID.
  catalog::Table lenient = after;
  for (catalog::Column& column : lenient.columns) column.refuses_new_nulls = false;
  std::erase_if(lenient.constraints,
                [](const catalog::Constraint& constraint) { return !constraint.validated; });
  return ForExistingRow(FillTable(runner, std::move(plan), {}, lenient, convert).status(), after);
}

Status RewriteTable(QueryRunner& runner, const catalog::Table& before, const catalog::Table& after,
                    const std::vector<std::string>& values) {
  const std::vector<sql::TableColumn> columns = sql::LiveColumnsOf(before);
  sql::PlannerContext context = runner.catalog().MakePlannerContext();
  context.variables = &sql::NamesOfStoredText();
  // New values are assigned, as an INSERT would: a string that is too long is an error.
  std::vector<expr::ExprPtr> expressions;
  std::vector<std::unique_ptr<expr::Evaluator>> evaluators;
  expr::EvalContext evaluation = runner.MakeEvalContext();
  size_t position = 0;
  for (const catalog::Column& column : after.columns) {
    if (column.dropped) continue;
    HELIOS_TRY(sql::ast::ExprPtr tree, sql::ParseExpression(values[position++]));
    HELIOS_TRY(
        sql::BoundTableExpression bound,
        sql::BindTableExpression(*tree, before.name, columns, sql::ExpressionPurpose::kAlterUsing,
                                 column.type, column.name, context));
    expressions.push_back(std::move(bound.expr));
    evaluators.push_back(std::make_unique<expr::Evaluator>(*expressions.back(), evaluation));
  }
  const auto convert = [&evaluators](Chunk* rows) -> Status {
    Chunk converted;
    for (const auto& evaluator : evaluators) {
      Vector value;
      HELIOS_TRY(evaluator->Evaluate(*rows, &value));
      converted.AddColumn(std::move(value));
    }
    converted.SetRowCount(rows->row_count());
    *rows = std::move(converted);
    return Status::Ok();
  };
  return RewriteRows(runner, before, after, convert);
}

Status TableGuard::LockSettled(SessionParts& session, Oid table, const std::string& name) {
  while (true) {
    HELIOS_TRY(Lock(session.catalog(), table, name));
    if (!session.catalog().Current()->FindTable(table)->shard_move.is_under_way())
      return Status::Ok();
    storage_.ReleaseLocks(txn_, 0);
    HELIOS_TRY(FinishMove(session, table));
  }
}

}  // namespace helios::compute
