// What CREATE TABLE and ALTER TABLE share: columns, keys and options of tables.
//
// One statement of MySQL becomes several: the types of its enums, the table, its other indexes,
// comments. Defaults and conditions are translated, so that they mean the same to all clients.
#pragma once

#include <map>

#include "dialect/common/parser/statement_nodes.h"
#include "dialect/mysql/parser/readers.h"

namespace helios::sql::mysql {

using dialect::MakeAlter;
using dialect::MakeComment;
using dialect::TakeIfExists;
using dialect::TakeIfNotExists;

// The parts of a statement, in the order in which they run.
class Definition {
 public:
  explicit Definition(ast::RelationName table) : table_(std::move(table)) {}

  const ast::RelationName& table() const { return table_; }
  // In front of the statement itself: types.
  void AddBefore(ast::StatementPtr part) { before_.push_back(std::move(part)); }
  void AddAfter(ast::StatementPtr part) { after_.push_back(std::move(part)); }
  const std::vector<ast::StatementPtr>& after() const { return after_; }
  // A command of ALTER TABLE, in a statement of its own.
  ast::AlterCommand& AlterAfter(ast::AlterAction action, std::string name = "");
  // Tells the client of something that is accepted and does nothing.
  void Warn(const std::string& text);
  // `may_end_early`: where the statement itself does nothing, what is behind it does not run.
  ast::StatementPtr Take(ast::StatementPtr statement, bool may_end_early = false);
  ast::StatementPtr Take(std::vector<ast::StatementPtr> statements);

  // For a statement that is more than this.
  void MoveAfter(std::vector<ast::StatementPtr>* parts);
  bool is_alter = false;
  // Only the session sees the table, and nothing is committed for it.
  bool is_temporary = false;
  // Where the table's numbers go on; 0: nobody has said it.
  int64_t next_number = 0;
  // The table's new default for texts; empty: the statement names none.
  std::string collation;
  // Without a `name`, a key is called after its first column.
  ast::LocalName NameKey(const std::string& name, const std::string& column = "");

 private:
  const ast::RelationName table_;
  std::vector<ast::StatementPtr> before_, after_;
  std::map<std::string, int> named_keys_;  // How many have the name of the column.
};

// --- types (column_types.cc)
struct ColumnType {
  ast::TypeName type;
  ast::NameList collation;
  std::vector<std::string> labels;  // Of ENUM and SET.
  ast::ExprPtr check;    // Over the column, for UNSIGNED behind another number than an integer.
  bool is_text = false;  // It has a collation.
  bool is_number = false;
  bool is_day = false;
  // What rows get that are there when a NOT NULL column comes without a default.
  std::string implicit_default;
  std::string declared;  // For catalog::Column::declared_type: "point", "int(4) unsigned zerofill".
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
ast::ColumnDefinition FinishColumn(ColumnRead read);

// --- what goes into the catalog (translation.cc)
void TranslateValue(ast::Expr& expr);
void TranslateCondition(ast::ExprPtr& expr);
// With MySQL's rules, if it has operators or choices. Literals and calls need none.
ast::ExprPtr AsStoredDefault(ast::ExprPtr value);

// --- keys (keys.cc)
// A key or constraint of a table. False: none is here.
bool ReadKey(Parser& parser, std::vector<ast::Constraint>* constraints, Definition* definition);
// Takes the foreign keys out. They come last, with their indexes: the tables that they point to may
// not be there yet.
void AddForeignKeys(std::vector<ast::Constraint>* constraints, Definition* definition);
// CREATE INDEX, behind CREATE.
ast::StatementPtr ReadCreateIndex(Parser& parser);
void ReadReferences(Parser& parser, ast::Constraint* key);
// Behind CHECK: (a > 0) NOT ENFORCED
ast::Constraint ReadCheck(Parser& parser, std::string name);

// --- options (table_options.cc)
// ENGINE = InnoDB and others, as many as there are.
void ReadTableOptions(Parser& parser, Definition* definition);
// CHARACTER SET or COLLATE, as a default for texts. False: neither is here.
bool ReadDefaultCollation(Parser& parser, std::string* collation);
// The option that gives a table this default.
ast::Option MakeCollationOption(const std::string& collation);
// Those of a new table.
std::vector<ast::Option> MakeTableOptions(const Definition& definition);
// ALGORITHM = INPLACE and LOCK = NONE: how a change is made, which the server decides here.
void SkipAlgorithm(Parser& parser);

// Behind all else: the table gets another name, and perhaps another schema.
void AddTableRename(const ast::RelationName& table, const ast::RelationName& new_name,
                    Definition* definition);

}  // namespace helios::sql::mysql
