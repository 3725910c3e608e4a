// What CREATE and ALTER share: columns, keys and options. Errors are the parser's.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "dialect/common/statements/statements.h"

namespace helios::sql::dialect::warehouse {

// The words between CREATE and the kind of object.
struct CreateWords {
  bool or_replace = false;
  bool is_temporary = false;
  bool is_transient = false;
  bool is_secure = false;
};

// --- columns and keys (columns.cc)

// A primary, unique or foreign key, which neither system enforces.
struct DeclaredKey {
  std::string kind;  // "PRIMARY KEY", "UNIQUE", "FOREIGN KEY"
  std::string name;  // Empty: not given.
  ast::NameList columns;
  ast::RelationName parent;
  ast::NameList parent_columns;  // Empty: those of the parent's primary key.

  bool is_primary() const { return kind == "PRIMARY KEY"; }
};

// What is said of a column that PostgreSQL's definitions have no place for.
struct ColumnNote {
  std::string column;
  std::string declared_type;
  std::optional<std::string> comment;
};

struct TableParts {
  std::vector<ast::ColumnDefinition> columns;  // Without a type where a query gives it.
  std::vector<ColumnNote> notes;
  std::vector<DeclaredKey> keys;
  std::vector<ast::Constraint> checks;
};

void ReadColumn(Parser& parser, const System& system, TableParts* parts);
// A constraint of the table. False: none is here.
bool ReadTableConstraint(Parser& parser, const System& system, TableParts* parts);
// COLLATE 'en-ci', if it is there.
ast::NameList ReadColumnCollation(Parser& parser);
// The key as a check that every row passes. It names the columns, so it follows when they are
// renamed and goes when they are dropped. catalog_queries.cc reads it back.
ast::Constraint MakeKeyCheck(const DeclaredKey& key, const std::string& table);
// The statements that store the notes.
void AddNotes(const std::vector<ColumnNote>& notes, const ast::RelationName& table, Series* series);

// START and INCREMENT, of identities and sequences.
struct Numbering {
  int64_t start = 1;
  int64_t increment = 1;
};
// One option. False: none is here.
bool ReadNumberingOption(Parser& parser, Numbering* numbering);
std::vector<ast::Option> OptionsOf(const Numbering& numbering);

// --- options (object_options.cc)

struct ObjectOptions {
  std::optional<std::string> comment;
  std::vector<ast::Option> properties;
  bool copies_grants = false;
};
// One option of a table, view, schema or database. False: none is here.
bool ReadObjectOption(Parser& parser, ObjectOptions* options);
// Whether the word here names a parameter that changes no result: CHANGE_TRACKING.
bool IsHintParameter(const Parser& parser);
// The list of TBLPROPERTIES, as options of a table.
std::vector<ast::Option> ReadProperties(Parser& parser, bool has_values);
// Nothing is added without a comment.
void AddComment(ast::ObjectType type, ast::ObjectName object,
                const std::optional<std::string>& comment, Series* series);

// --- tables and views (create_table.cc, alter_table.cc). Each is called behind TABLE or VIEW.

ast::StatementPtr ReadCreateTable(Parser& parser, const System& system, const CreateWords& words);
ast::StatementPtr ReadCreateView(Parser& parser, const System& system, const CreateWords& words);
// Behind AS: the query that replaces the view's.
ast::StatementPtr ReadNewViewQuery(Parser& parser, const System& system,
                                   const ast::RelationName& view);
// `kind`: kTable or kView.
ast::StatementPtr ReadAlterRelation(Parser& parser, const System& system, ast::ObjectType kind);
// The name that a table has while another one still has its own.
ast::RelationName InterimNameOf(const ast::RelationName& table);
// Behind RENAME TO, of a table, a view or a sequence.
ast::StatementPtr ReadRename(Parser& parser, const System& system, ast::ObjectType kind,
                             const ast::RelationName& old_name, bool if_exists);

// --- functions (sql_functions.cc), called behind FUNCTION

ast::StatementPtr ReadCreateFunction(Parser& parser, const System& system,
                                     const CreateWords& words);
// `f(NUMBER)` or `f`.
ast::ObjectName ReadFunctionName(Parser& parser, const System& system, Series* series);

// --- users and roles (roles.cc)

// 42939 for a name that no role may have.
std::string ReadNewRoleName(Parser& parser);
// These are called at USER or ROLE.
ast::StatementPtr ReadCreateRole(Parser& parser, const CreateWords& words);
ast::StatementPtr ReadAlterRole(Parser& parser);

}  // namespace helios::sql::dialect::warehouse
