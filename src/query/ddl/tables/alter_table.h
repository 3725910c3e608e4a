#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "query/ddl/ddl_editor.h"
#include "query/ddl/tables/table_builder.h"
#include "query/ddl/types/stored_composites.h"
#include "query/sql/ast/alter.h"

namespace helios::compute {

class QueryRunner;

// Does the commands of a statement to a table that is locked, and to its partitions and those that
// inherit from it. Who may do them has been checked.
Status AlterTable(QueryRunner& runner, Oid table, const sql::ast::AlterTableStatement& statement);

// Does commands to one table alone. Returns the table as it was.
Result<catalog::Table> AlterAlone(QueryRunner& runner, Oid table,
                                  const std::vector<sql::ast::AlterCommand>& commands);

// One ALTER TABLE on its way: every command works on one copy of the table; checks of existing
// rows, index builds and rewrites follow once the new definition is in the session's catalog.
class TableAlteration {
 public:
  // The table is locked against everybody else.
  TableAlteration(QueryRunner& runner, DdlEditor& editor, const catalog::Table& table);

  const catalog::Table& table() const { return *table_; }
  Status Apply(const sql::ast::AlterCommand& command);
  // Puts the table into the catalog and does what its rows need.
  Status Finish();

 private:
  // --- columns (alter_column.cc)
  Result<catalog::Column*> Column(const std::string& name, bool if_exists = false);
  Status AddColumn(const sql::ast::AlterCommand& command);
  Status FillNewColumn(catalog::Column& column);
  std::string DomainDefault(Oid type) const;
  Status DropColumn(const sql::ast::AlterCommand& command);
  Status SetDefault(const sql::ast::AlterCommand& command);
  Status SetNotNull(const sql::ast::AlterCommand& command);
  Status DropNotNull(const sql::ast::AlterCommand& command);
  Status SetExpression(const sql::ast::AlterCommand& command);
  Status DropExpression(const sql::ast::AlterCommand& command);
  Status SetStorage(const sql::ast::AlterCommand& command);
  Status SetUpdateTime(const sql::ast::AlterCommand& command);
  Status ResetColumn(const sql::ast::AlterCommand& command);
  Status MoveColumn(const sql::ast::AlterCommand& command);
  Status AddIdentity(const sql::ast::AlterCommand& command);
  Status DropIdentity(const sql::ast::AlterCommand& command);
  Status SetIdentity(const sql::ast::AlterCommand& command);
  // The views that read the column, and the functions whose stored bodies do.
  std::vector<const catalog::Object*> ReadersOf(const catalog::Column& column) const;
  // The generated column that is computed from this one, or null.
  const catalog::Column* GeneratedFrom(const catalog::Column& column) const;
  // Drops the indexes that have the column in a key, an expression or the predicate.
  Status DropIndexesOf(const catalog::Column& column, const std::string& what, bool cascade);

  // --- alter_column_options.cc
  Status SetColumnOptions(const sql::ast::AlterCommand& command);
  Status SetStatistics(const sql::ast::AlterCommand& command);
  Status SetLogged(bool is_logged);

  // --- what only other dialects say (alter_dialect_fields.cc)
  // 0A000 for any other command.
  Status ApplyDialectCommand(const sql::ast::AlterCommand& command);
  Status SwitchConstraint(const std::string& name, bool is_enforced);
  Status RenameIndex(const sql::ast::AlterCommand& command);
  Status ResetOption(const std::string& name);

  // --- the type of a column (alter_column_type.cc)
  Status AlterType(const sql::ast::AlterCommand& command);
  Status CheckReadersOf(const catalog::Column& column) const;
  Status ChangeIdentityType(const catalog::Column& column, const SqlType& type);
  Status ConvertDefault(const SqlType& type, catalog::Column* column);
  Status ChangeKeyTypes(const catalog::Column& column);
  Result<std::string> ConversionTo(const SqlType& type, const catalog::Column& column,
                                   const sql::ast::AlterCommand& command) const;
  std::vector<sql::TableColumn> OldColumns() const;

  // --- constraints (alter_constraint.cc)
  Status AddConstraint(const sql::ast::AlterCommand& command);
  Status FinishConstraints();
  Status DropConstraint(const sql::ast::AlterCommand& command);
  Status AlterConstraint(const sql::ast::AlterCommand& command);
  Status ValidateConstraint(const sql::ast::AlterCommand& command);
  // `what` is dropped and takes the index along.
  Status DropIndex(Oid oid, const std::string& what, bool cascade);
  // `what` is dropped and takes the constraint along: "constraint c on table t", "column a of ...".
  Status RemoveConstraint(const catalog::Constraint& constraint, const std::string& what,
                          bool cascade);
  Status RemoveReferences(Oid index, const std::string& what, bool cascade);
  void EraseConstraint(catalog::Table& table, const catalog::Constraint& removed);

  // A command that is about no column or constraint.
  Status ApplyToTable(const sql::ast::AlterCommand& command);
  Status ChangeOwner(const sql::ast::AlterCommand& command);
  Status ChangeOptions(const sql::ast::AlterCommand& command);
  Status MoveTo(const std::string& tablespace);
  Result<StoredComposites> StoredRows() const;
  bool ChangesShape() const;
  // Event triggers of table_rewrite, if PostgreSQL would write the rows anew.
  Status FireRewrite();
  Status MoveRows();
  Status KeepRows();

  QueryRunner& runner_;
  DdlEditor& editor_;
  const catalog::Table before_;
  std::shared_ptr<catalog::Table> table_;
  TableBuilder builder_;
  std::vector<int16_t> new_not_null_;
  std::vector<Oid> to_validate_;
  // Column number -> the SQL of its new value over the old row.
  std::map<int16_t, std::string> new_values_;
  bool rewrite_ = false;
  bool asks_for_shards_ = false;  // The statement says how many, or by which key.
  int32_t rewrite_reason_ = 0;    // As event triggers are told.
};

}  // namespace helios::compute
