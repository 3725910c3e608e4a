#include "query/engine/foreign/import_schema.h"

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/types/text.h"
#include "query/ddl/foreign_data/foreign_data.h"
#include "query/ddl/foreign_data/foreign_options.h"
#include "query/ddl/handlers.h"
#include "query/engine/foreign/session_links.h"
#include "query/session/access/name_resolution.h"
#include "query/sql/deparse/deparse.h"
#include "query/sql/parser/parser.h"

namespace helios::compute {

namespace {

using ImportStatement = sql::ast::ImportForeignSchemaStatement;
using ImportOptions = std::map<std::string, bool>;

// A row for each column, and one for a table without any.
constexpr char kRemoteColumnsSql[] =
    "SELECT c.relname, c.relispartition, a.attname, format_type(a.atttypid, a.atttypmod), "
    "a.attnotnull, a.attgenerated, pg_get_expr(d.adbin, d.adrelid), cn.nspname, co.collname "
    "FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace "
    "LEFT JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped "
    "LEFT JOIN pg_attrdef d ON d.adrelid = c.oid AND d.adnum = a.attnum "
    "LEFT JOIN pg_collation co ON co.oid = a.attcollation AND co.collname <> 'default' "
    "LEFT JOIN pg_namespace cn ON cn.oid = co.collnamespace "
    "WHERE c.relkind IN ('r', 'v', 'f', 'm', 'p') AND n.nspname = $1 ORDER BY c.relname, a.attnum";

enum ImportedField : uint8_t {
  kImportedTable,
  kImportedIsPartition,
  kImportedColumn,
  kImportedType,
  kImportedNotNull,
  kImportedGenerated,
  kImportedDefault,
  kImportedCollationSchema,
  kImportedCollation,
};

Result<ImportOptions> ReadImportOptions(const ImportStatement& statement) {
  ImportOptions options = {{"import_collate", true},
                           {"import_default", false},
                           {"import_generated", true},
                           {"import_not_null", true}};
  for (const sql::ast::Option& option : statement.options) {
    if (!options.contains(option.name)) {
      return ForeignError("HV00D").Message("invalid option \"{}\"", option.name);
    }
    const std::optional<bool> value = catalog::ReadFlag(option.text);
    if (!value.has_value()) {
      return Error(ErrorCode::kSyntaxError).Message("{} requires a Boolean value", option.name);
    }
    options[option.name] = *value;
  }
  return options;
}

std::string DefineColumn(const pgclient::Rows& rows, size_t row, const ImportOptions& options) {
  const auto text = [&](ImportedField field) { return rows.Text(row, field); };
  std::string sql =
      fmt::format("{} {} OPTIONS (column_name {})", QuoteIdentifier(text(kImportedColumn)),
                  text(kImportedType), sql::QuoteLiteral(text(kImportedColumn)));
  if (options.at("import_collate") && !text(kImportedCollation).empty()) {
    sql += fmt::format(" COLLATE {}.{}", QuoteIdentifier(text(kImportedCollationSchema)),
                       QuoteIdentifier(text(kImportedCollation)));
  }
  if (text(kImportedGenerated) == "s") {
    if (options.at("import_generated"))
      sql += fmt::format(" GENERATED ALWAYS AS ({}) STORED", text(kImportedDefault));
  } else if (options.at("import_default") && text(kImportedGenerated).empty() &&
             !text(kImportedDefault).empty()) {
    sql += fmt::format(" DEFAULT ({})", text(kImportedDefault));
  }
  return sql + (options.at("import_not_null") && text(kImportedNotNull) == "t" ? " NOT NULL" : "");
}

// Only columns are taken from the text, parts of which the other server has written.
Status ImportTable(QueryRunner& runner, const ImportStatement& statement, const std::string& name,
                   const std::string& columns) {
  const std::string text = fmt::format("CREATE FOREIGN TABLE t ({}) SERVER s", columns);
  HELIOS_TRY(ValidateUtf8(text));
  HELIOS_TRY(ValidateUtf8(name));
  HELIOS_TRY(const std::vector<sql::RawStatement> parsed, sql::Parse(text));
  if (parsed.size() != 1) {
    return Error(ErrorCode::kProtocolViolation)
        .Message("the server has sent an invalid definition");
  }
  sql::ast::CreateTableStatement create;
  create.columns =
      std::move(sql::ast::As<sql::ast::CreateTableStatement>(*parsed[0].statement).columns);
  create.relation.schema = statement.local_schema;
  create.relation.name = name;
  create.server = statement.server;
  create.foreign_options = {{.name = "schema_name", .text = statement.remote_schema},
                            {.name = "table_name", .text = name}};
  return RunCreateTable(runner, create);
}

Result<pgclient::Rows> AskForColumns(SessionCatalog& catalog, Oid server,
                                     const ImportStatement& statement) {
  auto& links = static_cast<SessionLinks&>(*catalog.state().foreign_links());
  HELIOS_TRY(const std::shared_ptr<Link> link, links.Acquire(server, catalog.role()));
  const pgclient::Parameter schema[] = {statement.remote_schema};
  HELIOS_TRY(const pgclient::Rows found,
             link->Query("SELECT 1 FROM pg_namespace WHERE nspname = $1", schema));
  if (found.row_count() > 0) return link->Query(kRemoteColumnsSql, schema);
  return ForeignError("HV00Q").Message("schema \"{}\" is not present on foreign server \"{}\"",
                                       statement.remote_schema, statement.server);
}

}  // namespace

Status RunImportForeignSchema(QueryRunner& runner, const ImportStatement& statement) {
  SessionCatalog& catalog = runner.catalog();
  HELIOS_TRY(const catalog::ForeignServer* server, TakeServer(catalog, statement.server));
  HELIOS_TRY(
      CreationSchema(catalog, std::vector<std::string>{statement.local_schema, ""}).status());
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  const catalog::WrapperCode handler = catalog::HandlerOf(*snapshot, server->oid);
  if (handler != catalog::WrapperCode::kPostgres) {
    const bool has_handler = handler != catalog::WrapperCode::kNone;
    return ForeignError(has_handler ? "HV00P" : "55000")
        .Message("foreign-data wrapper \"{}\" {}", snapshot->Find(server->wrapper)->name,
                 has_handler ? "does not support IMPORT FOREIGN SCHEMA" : "has no handler");
  }
  HELIOS_TRY(const ImportOptions options, ReadImportOptions(statement));
  HELIOS_TRY(const pgclient::Rows rows, AskForColumns(catalog, server->oid, statement));
  for (size_t row = 0; row < rows.row_count();) {
    const std::string name(rows.Text(row, kImportedTable));
    // Partitions come through the table that they are parts of, unless they are named.
    const bool is_named = std::ranges::count(statement.tables, name) > 0;
    const bool is_wanted =
        statement.is_limited ? is_named : !is_named && rows.Text(row, kImportedIsPartition) != "t";
    std::string columns;
    for (; row < rows.row_count() && rows.Text(row, kImportedTable) == name; ++row) {
      if (rows.IsNull(row, kImportedColumn)) continue;
      columns += (columns.empty() ? "" : ", ") + DefineColumn(rows, row, options);
    }
    Status status = is_wanted ? ImportTable(runner, statement, name, columns) : Status::Ok();
    if (status.ok()) continue;
    status.mutable_info().position = 0;
    if (ValidateUtf8(name).ok())
      status.mutable_info().context = fmt::format("importing foreign table \"{}\"", name);
    return status;
  }
  return Status::Ok();
}

}  // namespace helios::compute
