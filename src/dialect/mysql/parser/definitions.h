// What CREATE TABLE and ALTER TABLE share: columns, keys and options of tables.
//
// One statement of MySQL becomes several: the types of its enums, the table, its other indexes,
// comments. All text of the catalog is PostgreSQL's, so defaults and conditions are written out as
// PostgreSQL reads them.
#pragma once

#include <map>

#include "dialect/common/parser/scripts.h"
#include "dialect/mysql/parser/readers.h"

namespace helios::sql::mysql {

using dialect::AppendScript;
using dialect::MakeComment;
using dialect::TakeIfExists;
using dialect::TakeIfNotExists;

// With this one command, which the caller may complete.
std::unique_ptr<ast::AlterTableStatement> MakeAlter(const ast::RelationName& table,
                                                    ast::AlterAction action, std::string name = "");

// The parts of a statement, in the order in which they run.
class Definition {
 public:
  Definition(Parser& parser, ast::RelationName table) : parser_(parser), table_(std::move(table)) {}

  const ast::RelationName& table() const { return table_; }
  // In front of the statement itself: types.
  void AddBefore(ast::StatementPtr part) { before_.push_back(std::move(part)); }
  void AddBefore(const std::string& script) { AppendScript(parser_, script, &before_); }
  void AddAfter(ast::StatementPtr part) { after_.push_back(std::move(part)); }
  const std::vector<ast::StatementPtr>& after() const { return after_; }
  void AddAfter(const std::string& script) { AppendScript(parser_, script, &after_); }
  // A command of ALTER TABLE, in a statement of its own.
  ast::AlterCommand& AlterAfter(ast::AlterAction action, std::string name = "");
  // Tells the client of something that is accepted and does nothing.
  void Warn(const std::string& text);
  // `may_end_early`: where the statement itself does nothing, what is behind it does not run.
  ast::StatementPtr Take(ast::StatementPtr statement, bool may_end_early = false);
  ast::StatementPtr Take(std::vector<ast::StatementPtr> statements);

  // For a statement that is more than this.
  void MoveAfter(std::vector<ast::StatementPtr>* parts);
  // The table's name as text, for scripts.
  std::string QuotedTable() const;
  bool is_alter = false;
  // Only the session sees the table, and nothing is committed for it.
  bool is_temporary = false;
  // Where the table's numbers go on; 0: nobody has said it.
  int64_t next_number = 0;
  // Of texts that name none; empty: the server's own.
  ast::NameList collation;
  // Of a key that the statement does not name: after its first column, as MySQL does.
  std::string NameKey(const std::string& column);
  // Of ALTER TABLE, behind its last change: such keys get their names.
  void FinishKeys();

 private:
  Parser& parser_;
  const ast::RelationName table_;
  std::vector<ast::StatementPtr> before_, after_, last_;
  std::map<std::string, int> named_keys_;  // How many have the name of the column.
};

// --- types (column_types.cc)
struct ColumnType {
  ast::TypeName type;
  ast::NameList collation;
  ast::ExprPtr check;    // Over the column; null: none.
  bool is_text = false;  // It has a collation.
  bool is_number = false;
  bool is_day = false;
  // What rows get that are there when a NOT NULL column comes without a default.
  std::string implicit_default;
  bool is_serial = false;  // SERIAL: NOT NULL AUTO_INCREMENT UNIQUE
};
ColumnType ReadColumnType(Parser& parser, const std::string& column, Definition* definition);

// --- columns (columns.cc)
struct ColumnRead {
  ast::ColumnDefinition column;
  std::vector<ast::Constraint> constraints;  // Of the table.
  bool has_own_collation = true;
  bool is_not_null = false;
  bool counts = false;  // AUTO_INCREMENT
  ast::ExprPtr default_value;
  std::string implicit_default;  // As of ColumnType.
};
// The name and all that follows it, up to the comma.
ColumnRead ReadColumn(Parser& parser, Definition* definition);
// The parts as constraints of the column, as CREATE TABLE and ADD COLUMN take them.
ast::ColumnDefinition FinishColumn(ColumnRead read, const Definition& definition);

// --- what goes into the catalog (written_out.cc)
void TranslateValue(ast::Expr& expr);
void TranslateCondition(ast::ExprPtr& expr);

// --- keys (keys.cc)
// A key or constraint of a table. False: none is here.
bool ReadKey(Parser& parser, std::vector<ast::Constraint>* constraints, Definition* definition);
// Takes the foreign keys out. They come last, with their indexes: the tables that they point to may
// not be there yet.
void AddForeignKeys(std::vector<ast::Constraint>* constraints, Definition* definition);
// CREATE INDEX, behind CREATE.
ast::StatementPtr ReadCreateIndex(Parser& parser);
void ReadReferences(Parser& parser, ast::Constraint* key);
// What the key's index is called. Names of keys belong to their table in MySQL and to the schema
// here: `orders.by_day`.
std::string IndexNameOf(const ast::RelationName& table, std::string_view key);

// --- options (table_options.cc)
// ENGINE = InnoDB and others, as many as there are.
void ReadTableOptions(Parser& parser, Definition* definition);
// ALGORITHM = INPLACE and LOCK = NONE: how a change is made, which the server decides here.
void SkipAlgorithm(Parser& parser);

// Behind all else: the table gets another name, and perhaps another schema.
void AddTableRename(const ast::RelationName& table, const ast::RelationName& new_name,
                    Definition* definition);

}  // namespace helios::sql::mysql
