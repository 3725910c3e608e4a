#include "query/ddl/foreign_data/foreign_tables.h"

#include <string_view>
#include <utility>

#include "query/ddl/foreign_data/foreign_data.h"
#include "query/ddl/foreign_data/foreign_options.h"
#include "query/sql/stored/foreign_table.h"

namespace helios::compute {

namespace {

// They are about how rows are stored, or who sees them.
constexpr std::pair<sql::ast::AlterAction, std::string_view> kNotOfForeignTables[] = {
    {sql::ast::AlterAction::kSetCompression, "ALTER COLUMN ... SET COMPRESSION"},
    {sql::ast::AlterAction::kAlterConstraint, "ALTER CONSTRAINT"},
    {sql::ast::AlterAction::kClusterOn, "CLUSTER ON"},
    {sql::ast::AlterAction::kSetWithoutCluster, "SET WITHOUT CLUSTER"},
    {sql::ast::AlterAction::kSetLogged, "SET LOGGED"},
    {sql::ast::AlterAction::kSetUnlogged, "SET UNLOGGED"},
    {sql::ast::AlterAction::kSetAccessMethod, "SET ACCESS METHOD"},
    {sql::ast::AlterAction::kSetTablespace, "SET TABLESPACE"},
    {sql::ast::AlterAction::kSetOptions, "SET"},
    {sql::ast::AlterAction::kResetOptions, "RESET"},
    {sql::ast::AlterAction::kReplicaIdentity, "REPLICA IDENTITY"},
    {sql::ast::AlterAction::kEnableRowSecurity, "ENABLE ROW SECURITY"},
    {sql::ast::AlterAction::kDisableRowSecurity, "DISABLE ROW SECURITY"},
    {sql::ast::AlterAction::kForceRowSecurity, "FORCE ROW SECURITY"},
    {sql::ast::AlterAction::kNoForceRowSecurity, "NO FORCE ROW SECURITY"},
    {sql::ast::AlterAction::kAttachPartition, "ATTACH PARTITION"},
    {sql::ast::AlterAction::kDetachPartition, "DETACH PARTITION"},
};

}  // namespace

Status MakeForeign(SessionCatalog& catalog, const sql::ast::CreateTableStatement& statement,
                   catalog::Table* table) {
  table->table_kind = catalog::TableKind::kForeign;
  table->storage_id = 0;
  if (statement.partition_of != nullptr) return sql::RefuseForeign(table, "PARTITION OF");
  if (!statement.inherits.empty()) return sql::RefuseForeign(table, "inheritance");
  if (!statement.likes.empty()) return sql::RefuseForeign(table, "LIKE");
  HELIOS_TRY(const catalog::ForeignServer* server, TakeServer(catalog, statement.server));
  table->foreign_server = server->oid;
  return ChangeOptionsOfForeign(catalog, "", statement.foreign_options, table);
}

Status ChangeOptionsOfForeign(SessionCatalog& catalog, const std::string& column,
                              const std::vector<sql::ast::Option>& changes, catalog::Table* table) {
  if (!sql::IsForeign(table)) {
    return Error(ErrorCode::kWrongObjectType).Message("\"{}\" is not a foreign table", table->name);
  }
  const catalog::WrapperCode validator = ValidatorOf(*catalog.Current(), table->foreign_server);
  if (column.empty()) {
    return ChangeForeignOptions(catalog, validator, OptionsOf::kTable, changes,
                                &table->foreign_options);
  }
  const catalog::Column* const found = table->FindColumn(column);
  if (found == nullptr) {
    return Error(ErrorCode::kUndefinedColumn)
        .Message("column \"{}\" of relation \"{}\" does not exist", column, table->name);
  }
  return ChangeForeignOptions(catalog, validator, OptionsOf::kColumn, changes,
                              &table->columns[found->number - 1].foreign_options);
}

Status CheckForeignConstraint(const catalog::Table& table, const sql::ast::Constraint& constraint) {
  using Kind = sql::ast::ConstraintKind;
  const Kind kind = constraint.constraint;
  if (!sql::IsForeign(&table) || kind == Kind::kCheck) return Status::Ok();
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("{} constraints are not supported on foreign tables",
               kind == Kind::kPrimaryKey  ? "primary key"
               : kind == Kind::kUnique    ? "unique"
               : kind == Kind::kExclusion ? "exclusion"
                                          : "foreign key");
}

Status CheckForeignAlter(const sql::ast::AlterTableStatement& statement,
                         const catalog::Table& table) {
  for (const sql::ast::AlterCommand& command : statement.commands) {
    if (command.action == sql::ast::AlterAction::kInherit)
      return sql::RefuseForeign(&table, "inheritance");
    if (command.action == sql::ast::AlterAction::kAlterType && command.expr != nullptr) {
      return Error(ErrorCode::kWrongObjectType).Message("\"{}\" is not a table", table.name);
    }
    for (const auto& [action, words] : kNotOfForeignTables) {
      if (action != command.action) continue;
      return Error(ErrorCode::kWrongObjectType)
          .Message("ALTER action {} cannot be performed on relation \"{}\"", words, table.name)
          .Detail("This operation is not supported for foreign tables.");
    }
  }
  return Status::Ok();
}

}  // namespace helios::compute
