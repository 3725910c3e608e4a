// COPY: rows between a table or query and the client or a server file.

#include <algorithm>

#include "common/base/error_reasons.h"
#include "common/catalog/names.h"
#include "common/catalog/view_triggers.h"
#include "common/types/text.h"
#include "query/engine/copy/copy_loader.h"
#include "query/engine/copy/copy_output.h"
#include "query/engine/copy/copy_parquet.h"
#include "query/engine/copy/copy_writer.h"
#include "query/engine/copy/file_source.h"
#include "query/engine/statements/handlers.h"
#include "query/files/text_source.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/predefined_roles.h"
#include "query/session/access/privileges.h"
#include "query/session/access/row_security.h"
#include "query/session/access/server_files.h"
#include "query/session/monitoring/audit_events.h"
#include "query/session/queries/query_runner.h"
#include "query/sql/parser/parser.h"
#include "query/sql/plan/write_nodes.h"
#include "query/sql/stored/foreign_table.h"

namespace helios::compute {

namespace {

Status CheckFileAccess(SessionCatalog& catalog, const ast::CopyStatement& statement) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  if (statement.program) {
    if (!HasPredefinedRole(*snapshot, catalog.role(), kPgExecuteServerProgram)) {
      return Error(ErrorCode::kInsufficientPrivilege)
          .Message(
              "must be superuser or have privileges of the pg_execute_server_program role to COPY "
              "to or from an external program")
          .Hint(
              "Anyone can COPY to stdout or from stdin. psql's \\copy command also works for "
              "anyone.");
    }
    return Error(ErrorCode::kFeatureNotSupported).Message("COPY with PROGRAM is not supported");
  }
  if (statement.file.empty()) return Status::Ok();
  if (!HasPredefinedRole(*snapshot, catalog.role(),
                         statement.from ? kPgReadServerFiles : kPgWriteServerFiles)) {
    return Error(ErrorCode::kInsufficientPrivilege)
        .Message("must be superuser or have privileges of the {} role to COPY {} a file",
                 statement.from ? "pg_read_server_files" : "pg_write_server_files",
                 statement.from ? "from" : "to")
        .Hint(
            "Anyone can COPY to stdout or from stdin. psql's \\copy command also works for "
            "anyone.");
  }
  HELIOS_TRY(AuditFile(catalog.state(), statement.from ? "COPY FROM" : "COPY TO", statement.file));
  if (!statement.from && statement.file[0] != '/') {
    return Error(ErrorCode::kInvalidName).Message("relative path not allowed for COPY to file");
  }
  return Status::Ok();
}

Result<files::FilePath> LocateFile(SessionCatalog& catalog, const ast::CopyStatement& statement) {
  if (statement.program || !files::IsObjectUrl(statement.file)) {
    HELIOS_TRY(CheckFileAccess(catalog, statement));
    return files::FilePath{statement.file};
  }
  HELIOS_TRY(files::FilePath path, LocateObject(catalog.state(), *catalog.Current(), catalog.role(),
                                                statement.file, !statement.from));
  HELIOS_TRY(AuditFile(catalog.state(), statement.from ? "COPY FROM" : "COPY TO", statement.file));
  return path;
}

Status RefuseView(const catalog::Table& table, bool from) {
  if (table.table_kind == catalog::TableKind::kTable) return Status::Ok();
  if (from && sql::IsForeign(&table)) return Status::Ok();
  if (!from && table.table_kind == catalog::TableKind::kMaterializedView) {
    if (table.storage_id != 0) return Status::Ok();
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("cannot copy from unpopulated materialized view \"{}\"", table.name)
        .Hint("Use the REFRESH MATERIALIZED VIEW command.");
  }
  if (table.table_kind == catalog::TableKind::kPartitioned) {
    if (from) return Status::Ok();
    return Error(ErrorCode::kWrongObjectType)
        .Message("cannot copy from partitioned table \"{}\"", table.name)
        .Hint("Try the COPY (SELECT ...) TO variant.");
  }
  if (from && catalog::HasInsteadOf(table, catalog::Trigger::kInsert)) return Status::Ok();
  Status status =
      Error(ErrorCode::kWrongObjectType)
          .Message("cannot copy {} {} \"{}\"", from ? "to" : "from", KindName(table), table.name);
  if (!from) status.mutable_info().hint = "Try the COPY (SELECT ...) TO variant.";
  return status;
}

// The columns that take part: the named ones, or all that are not generated.
Result<std::vector<const catalog::Column*>> ChooseColumns(const catalog::Table& table,
                                                          const ast::NameList& names) {
  std::vector<const catalog::Column*> columns;
  if (names.empty()) {
    for (const catalog::Column& column : table.columns) {
      if (!column.dropped && !column.generated) columns.push_back(&column);
    }
    return columns;
  }
  for (const auto& name : names) {
    const catalog::Column* column = table.FindColumn(name);
    if (column == nullptr) {
      return Error(ErrorCode::kUndefinedColumn, ErrorReason::kUnknownColumnOfTable)
          .Message("column \"{}\" of relation \"{}\" does not exist", name, table.name);
    }
    if (column->generated) {
      return Error(ErrorCode::kInvalidColumnReference)
          .Message("column \"{}\" is a generated column", name)
          .Detail("Generated columns cannot be used in COPY.");
    }
    if (std::find(columns.begin(), columns.end(), column) != columns.end()) {
      return Error(ErrorCode::kDuplicateColumn, ErrorReason::kColumnListedTwice)
          .Message("column \"{}\" specified more than once", name);
    }
    columns.push_back(column);
  }
  return columns;
}

// One flag a column: whether `names` has it.
Result<std::vector<bool>> Flags(std::string_view option, const std::vector<std::string>& names,
                                const std::vector<std::string>& columns) {
  std::vector<bool> flags(columns.size());
  for (const std::string& name : names) {
    const auto found = std::find(columns.begin(), columns.end(), name);
    if (found == columns.end()) {
      return Error(ErrorCode::kInvalidColumnReference)
          .Message("{} column \"{}\" not referenced by COPY", option, name);
    }
    flags[static_cast<size_t>(found - columns.begin())] = true;
  }
  return flags;
}

// --- COPY FROM

// Bytes of the client's messages, or of a file.
Result<CopyReader::Source> OpenCopyInput(const files::FilePath& path, bool binary,
                                         size_t column_count, ResultSink& sink) {
  if (path.store != nullptr) {
    // Shared by the copies of the function.
    HELIOS_TRY(const std::shared_ptr<files::TextSource> bytes, files::TextSource::OpenBytes(path));
    return CopyReader::Source(
        [bytes](std::string* data) { return bytes->Read(CopyReader::kBatchBytes, data); });
  }
  if (!path.text.empty()) return OpenFileSource(path.text);
  HELIOS_TRY(sink.OnCopyIn({binary, static_cast<int16_t>(column_count)}));
  return CopyReader::Source([&sink](std::string* data) { return sink.ReadCopyData(data); });
}

Result<CopyTarget> MakeCopyTarget(SessionCatalog& catalog, const catalog::Table& table,
                                  const ast::CopyStatement& statement, const CopyOptions& options) {
  HELIOS_TRY(const auto chosen, ChooseColumns(table, statement.columns));
  CopyTarget out;
  auto plan = std::make_shared<sql::plan::Plan>();
  sql::PlannerContext context = catalog.MakePlannerContext();
  HELIOS_TRY(out.target, sql::BuildWriteTarget(table, *plan, context));
  sql::plan::PrivilegeNeed need{table.oid, catalog::Privilege::kInsert, kInvalidOid, {}};
  for (const catalog::Column* column : chosen) need.columns.push_back(column->number);
  plan->privileges.push_back(std::move(need));
  HELIOS_TRY(std::vector<expr::ExprPtr> defaults, sql::BindColumnDefaults(table, context));
  std::vector<std::string> names;
  names.reserve(chosen.size());
  for (const catalog::Column* column : chosen) names.push_back(column->name);
  HELIOS_TRY(const auto force_null, Flags("FORCE_NULL", options.force_null, names));
  HELIOS_TRY(const auto force_not_null, Flags("FORCE_NOT_NULL", options.force_not_null, names));
  // Layout columns are the live columns in attnum order.
  std::vector<sql::TableColumn> row;
  std::vector<const catalog::Column*> live;
  for (const catalog::Column& column : table.columns) {
    if (column.dropped) continue;
    live.push_back(&column);
    row.push_back({column.name, column.type, column.generated});
  }
  HELIOS_TRY(std::vector<expr::ExprPtr> checks, sql::BindDomainChecks(table, context));
  for (size_t i = 0; i < chosen.size(); ++i) {
    const auto position = std::find(live.begin(), live.end(), chosen[i]) - live.begin();
    if (checks[position] != nullptr) out.domain_checks.emplace_back(i, std::move(checks[position]));
    out.columns.push_back({chosen[i]->name, chosen[i]->type, static_cast<size_t>(position),
                           options.force_null_all || force_null[i],
                           options.force_not_null_all || force_not_null[i],
                           defaults[position] != nullptr});
    if (options.default_marker.has_value() && defaults[position] != nullptr) {
      out.marked_defaults.emplace_back(i, std::move(defaults[position]));
    }
  }
  for (size_t position = 0; position < live.size(); ++position) {
    if (std::find(chosen.begin(), chosen.end(), live[position]) != chosen.end()) continue;
    out.defaults.emplace_back(position,
                              live[position]->generated ? nullptr : std::move(defaults[position]));
  }
  if (statement.where != nullptr) {
    HELIOS_TRY(
        sql::BoundTableExpression bound,
        sql::BindTableExpression(*statement.where, table.name, row, sql::ExpressionPurpose::kCheck,
                                 {type_oid::kBool}, "", context));
    out.where = std::move(bound.expr);
  }
  plan->calls_routines = context.calls_routines;
  out.owner = std::move(plan);
  return out;
}

Status CopyFrom(QueryRunner& runner, const ast::CopyStatement& statement,
                const files::FilePath& path, const CopyOptions& options, ResultSink& sink,
                UtilityResult* result) {
  HELIOS_TRY(const catalog::Table* found, FindTableOrView(runner.catalog(), *statement.relation));
  HELIOS_TRY(RefuseView(*found, true));
  HELIOS_TRY(
      runner.catalog().LockTable(found->oid, hidb::TableLockMode::kRowExclusive, found->name));
  // The lock may have waited for DDL.
  HELIOS_TRY(found, FindTableOrView(runner.catalog(), *statement.relation));
  const std::shared_ptr<const catalog::Snapshot> kept = runner.catalog().Current();
  const catalog::Table& table = *found;
  if (sql::IsForeign(&table)) {
    HELIOS_TRY(sql::CheckForeignChange(*kept, table, sql::ForeignChange::kInsert));
  }
  HELIOS_TRY(const CopyTarget target, MakeCopyTarget(runner.catalog(), table, statement, options));
  for (const sql::plan::ReferenceTarget& reference : target.target->references) {
    HELIOS_TRY(runner.catalog().LockTable(reference.parent, hidb::TableLockMode::kRowShare,
                                          reference.parent_name));
    // A foreign key looks into the other table with the rights of its owner, who may have lost
    // them.
    const catalog::Table* parent = kept->FindTable(reference.parent);
    if (parent == nullptr) continue;
    using catalog::Privilege;
    HELIOS_TRY(
        runner.catalog().CheckPrivileges({{parent->oid, Privilege::kSelect, parent->owner, {0}},
                                          {parent->oid, Privilege::kUpdate, parent->owner, {0}}}));
  }
  HELIOS_TRY(runner.catalog().CheckPrivileges(target.owner->privileges));
  HELIOS_TRY(RefuseCopyTo(runner.catalog(), table));
  HELIOS_TRY(AuditLoad(runner.state(), *kept, table));
  HELIOS_TRY(const std::vector<files::FilePath> inputs,
             path.store != nullptr ? files::FindFiles(path) : std::vector{path});
  uint64_t row_count = 0;
  for (const files::FilePath& file : inputs) {
    HELIOS_TRY(CopyReader::Source input,
               OpenCopyInput(file, options.form == CopyForm::kBinary, target.columns.size(), sink));
    runner.catalog().Lookup();
    const TextFormat format = runner.state().settings().text_format();
    CopyReader reader(table.name, options, target.columns, format, std::move(input));
    Result<uint64_t> loaded = LoadRows(runner, target, reader);
    if (!loaded.ok()) {
      Status status = std::move(loaded).status();
      if (inputs.size() > 1)
        status.mutable_info().context += fmt::format("\nfile \"{}\"", file.text);
      return status;
    }
    row_count += *loaded;
    if (const std::optional<CopyAdvice>& advice = reader.advice()) {
      runner.state().SendNotice(Notice::Severity::kWarning, "01000", advice->message, advice->hint);
    }
  }
  result->facts.affected_rows = row_count;
  return Status::Ok();
}

// --- COPY TO

// The SELECT that gives the rows of COPY table TO. Locks the table, so that its columns stay.
Result<ast::StatementPtr> TableQuery(SessionCatalog& catalog, const ast::CopyStatement& statement) {
  HELIOS_TRY(const catalog::Table* table, FindTableOrView(catalog, *statement.relation));
  HELIOS_TRY(catalog.LockTable(table->oid, hidb::TableLockMode::kAccessShare, table->name));
  HELIOS_TRY(table, FindTableOrView(catalog, *statement.relation));
  HELIOS_TRY(RefuseView(*table, false));
  HELIOS_TRY(const auto columns, ChooseColumns(*table, statement.columns));
  std::string list;
  for (const catalog::Column* column : columns) {
    list += (list.empty() ? "" : ", ") + QuoteIdentifier(column->name);
  }
  const catalog::Schema* schema = catalog.Current()->FindSchema(table->schema);
  HELIOS_TRY(std::vector<sql::RawStatement> statements,
             sql::Parse(fmt::format("SELECT {} FROM ONLY {}.{}", list,
                                    QuoteIdentifier(schema->name), QuoteIdentifier(table->name))));
  return std::move(statements[0].statement);
}

Result<QueryRunner::PlanPtr> PlanRows(QueryRunner& runner, const ast::CopyStatement& statement) {
  ast::StatementPtr table_query;
  if (statement.query == nullptr) {
    HELIOS_TRY(table_query, TableQuery(runner.catalog(), statement));
  }
  const ast::Statement& query = table_query != nullptr ? *table_query : *statement.query;
  HELIOS_TRY(QueryRunner::PlanPtr plan, runner.PlanLocked(query));
  HELIOS_TRY(runner.CheckReadOnly(query, *plan));
  if (!plan->returns_rows) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("COPY query must have a RETURNING clause");
  }
  return plan;
}

Status CopyTo(QueryRunner& runner, const ast::CopyStatement& statement, const files::FilePath& path,
              const CopyOptions& options, ResultSink& sink, UtilityResult* result) {
  HELIOS_TRY(const QueryRunner::PlanPtr plan, PlanRows(runner, statement));
  std::vector<std::string> names;
  for (const sql::plan::OutputColumn& column : plan->output) names.push_back(column.name);
  HELIOS_TRY(const auto force_quote, Flags("FORCE_QUOTE", options.force_quote, names));
  HELIOS_TRY(const std::unique_ptr<CopyOutput> output,
             CopyOutput::Open(path, &runner.memory(), options.form == CopyForm::kBinary,
                              names.size(), sink));
  runner.catalog().Lookup();
  const TextFormat format = runner.state().settings().text_format();
  CopyWriter writer(options, names, force_quote, format,
                    [&output](std::string_view bytes) { return output->Append(bytes); });
  HELIOS_TRY(writer.Begin());
  HELIOS_TRY(const std::unique_ptr<RowSource> rows, runner.Start(plan, {}));
  while (true) {
    Chunk chunk;
    HELIOS_TRY(rows->Next(&chunk));
    if (chunk.row_count() == 0) break;
    HELIOS_TRY(writer.Write(chunk));
  }
  HELIOS_TRY(writer.End());
  HELIOS_TRY(output->Finish());
  result->facts.affected_rows = writer.row_count();
  return Status::Ok();
}

}  // namespace

Status RunCopy(QueryRunner& runner, const ast::CopyStatement& statement, ResultSink& sink,
               UtilityResult* result) {
  if (IsParquetCopy(statement)) {
    HELIOS_TRY(const files::FilePath path, LocateFile(runner.catalog(), statement));
    if (statement.from) return CopyFromParquet(runner, statement, path, result);
    HELIOS_TRY(const files::ParquetOptions options, ReadParquetOptions(statement));
    HELIOS_TRY(const QueryRunner::PlanPtr plan, PlanRows(runner, statement));
    return CopyToParquet(runner, path, plan, options, sink, result);
  }
  HELIOS_TRY(CopyOptions options, ReadCopyOptions(statement));
  // Binary data names no encoding: its texts are as in any other binary value.
  if (options.charset == nullptr || options.form == CopyForm::kBinary) {
    options.charset = Charset::Find(runner.state().settings().Raw("client_encoding"));
  }
  HELIOS_TRY(const files::FilePath path, LocateFile(runner.catalog(), statement));
  return statement.from ? CopyFrom(runner, statement, path, options, sink, result)
                        : CopyTo(runner, statement, path, options, sink, result);
}

}  // namespace helios::compute
