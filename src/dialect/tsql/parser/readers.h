// The parts of T-SQL's parser. Each function requires that its Parser is a Reader.
#pragma once

#include <initializer_list>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "dialect/common/parser/expressions.h"
#include "dialect/common/parser/queries.h"
#include "dialect/tsql/procedural/batch.h"
#include "dialect/tsql/tsql.h"

namespace helios::sql::dialect::tsql {

// In front of the name of an item of a select list that assigns a variable.
inline constexpr std::string_view kAssignedMark = "(assigned)";

// A parser with what a batch has declared so far.
//
// Thread safety: none. Lifetime: the text outlives it.
struct Reader : Parser {
  Reader(std::string_view text_in, std::string_view database_in);

  const std::string_view text;
  std::string database;
  Program program;
  std::set<std::string> table_variables;
  size_t statement_count = 0;  // Those that have begun, blocks too.
  // The catalog keeps what is being read, so it has nothing of the session.
  bool is_stored = false;
  // Of the statement that is being read.
  size_t assignment_count = 0;
  size_t copy_count = 0;  // Of whole queries.
  bool uses_tables = false;
  bool inserts_results = false;  // An INSERT has been read up to its EXEC.
  // What hints have asked for. The SELECT that has their tables takes them.
  std::vector<ast::LockingClause> locks;
};
inline Reader& ReaderOf(Parser& parser) { return static_cast<Reader&>(parser); }

template <typename... Args>
ast::ExprPtr MakeOwn(std::string name, int location, Args... args) {
  return MakeCall({kFormulaSchema, std::move(name)}, location, std::move(args)...);
}

// --- words.cc
inline constexpr Lexis kLexis = {.name_begin = '[', .name_end = ']', .has_nested_comments = true};
const Syntax& SyntaxOf();
// Whether a reserved word stands here that words.def lacks, such as PRINT.
bool IsRareKeyword(const Parser& parser);
bool IsAnyOf(const Parser& parser, std::initializer_list<std::string_view> words);
bool IsAheadWord(Parser& parser, std::string_view word);
// The word that stands here, in lower case. It is passed.
std::string ReadLowerWord(Parser& parser);
// Refuses "`what` WORD" by the word that stands here.
void RefuseWord(Parser& parser, std::string_view what);
void FailWith(Parser& parser, int32_t number, std::string message, int location);
int64_t ReadSignedNumber(Parser& parser);
// Passes a parenthesis with all that it holds.
void SkipParenthesis(Parser& parser);
// A name of up to three parts. `catalog` stays only if it is tempdb or master.
ast::RelationName ReadObject(Parser& parser);
// The same for a table, or a variable that is one.
ast::RelationName ReadTableName(Parser& parser);
// What the engine calls the table of a variable.
ast::RelationName TableOfVariable(Parser& parser, const std::string& variable);
// A declared one, in lower case.
std::string ReadVariable(Parser& parser);
// `usual_length`: of a text without one.
DataType ReadDataType(Parser& parser, int usual_length);
// The name that the engine has for it.
std::string ReadCollationName(Parser& parser);

// --- expressions.cc
std::span<const Infix> Infixes();
std::span<const Prefix> Prefixes();
ast::ExprPtr ReadSpecial(Parser& parser);
ast::ExprPtr MakeVariable(Parser& parser, const std::string& name, int location);
ast::ExprPtr MakeConversion(ast::ExprPtr value, const DataType& type, int32_t bits = 0,
                            ast::ExprPtr style = nullptr);
// Whether = or += or the like stands behind the present token.
bool IsBeforeAssignment(Parser& parser);
// Reads such a sign and the value. `old`: what is assigned to.
ast::ExprPtr ReadAssigned(Parser& parser, ast::ExprPtr old);
// A constant, a variable, or a name that stands for its text: an argument of EXEC.
ast::ExprPtr ReadPlainValue(Parser& parser);

// --- calls.cc
ast::ExprPtr ReadFunctionCall(Parser& parser, ast::NameList name, int location);
// Puts the arguments in place of the tree's parameters. Requires: there is one for each.
ast::ExprPtr Substitute(Parser& parser, ast::ExprPtr tree, ast::ExprList arguments);

// --- catalog_calls.cc
// OBJECT_ID and its kin.
bool IsCatalogCall(std::string_view name);
// Null: none of them takes these arguments, and the arguments are still there.
ast::ExprPtr MakeCatalogCall(Parser& parser, std::string_view name, ast::ExprList* arguments,
                             int location);
// The query over the catalog as a table. A batch may have only so many.
std::unique_ptr<ast::FromSubquery> MakeCatalogTable(Parser& parser, const std::string& query,
                                                    std::string alias, int location);
// fn_listextendedproperty
ast::FromPtr MakePropertyList(Parser& parser, ast::ExprList arguments, int location);

// --- queries.cc
void AddQueryHooks(Hooks* hooks);
// Null: there is no TOP.
ast::ExprPtr ReadTop(Parser& parser);
// Whether an alias without AS stands here, and not the next statement.
bool IsBareAlias(Parser& parser);
// Null: there is none.
std::unique_ptr<ast::Alias> ReadAlias(Parser& parser);
// WITH (NOLOCK) and the like, if they are there. Some ask for locks on the rows, or on `table`.
std::optional<ast::LockingClause> ReadTableHints(Parser& parser, ast::RelationName* table = nullptr,
                                                 bool is_written = false);
// OPTION (...), if it is there.
int ReadQueryHints(Parser& parser);  // Gives MAXRECURSION; 0 for no limit.
// A query of one row.
ast::StatementPtr SelectValues(ast::ExprList values);

// --- writes.cc
// INSERT, UPDATE, DELETE or MERGE, at its word.
ast::StatementPtr ReadWrite(Parser& parser, std::unique_ptr<ast::WithClause> with);

// --- definitions.cc, routines.cc
// CREATE, ALTER, DROP, TRUNCATE, GRANT or REVOKE, at its word.
std::vector<Definition> ReadDefinitions(Parser& parser);
// The parenthesis of CREATE TABLE.
Definition ReadTableDefinition(Parser& parser, ast::RelationName name);
// At PROCEDURE or FUNCTION. `begin`: the byte at which the statement begins.
void ReadRoutine(Parser& parser, size_t begin, Definition* definition);
// Declares them.
void ReadParameters(Parser& parser);
// From the name of a procedure to the end of the text.
ast::RelationName ReadProcedureRest(Parser& parser);

// --- steps.cc, options.cc
// Reads statements up to the end of the text, and appends their steps.
void ReadSteps(Parser& parser);
// Takes the parameters that have been read since the last call.
Sql TakeSql(Parser& parser, ast::StatementPtr statement);
void DeclareVariable(Parser& parser, const std::string& name, const DataType& type);
// Behind SET. Options that only confirm how things are give no step.
std::vector<OptionStep> ReadOptions(Parser& parser);

// --- step_parts.cc. Each reader is called behind the first word of its statement.
// Requires: the query assigns variables.
AssignStep MakeAssignments(Parser& parser, ast::StatementPtr query);
CallStep ReadProcedureCall(Parser& parser);
CursorStep ReadCursorDeclaration(Parser& parser);
CursorStep ReadFetch(Parser& parser);
BulkStep ReadBulkInsert(Parser& parser);

}  // namespace helios::sql::dialect::tsql
