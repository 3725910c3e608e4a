// The statements that Snowflake and Databricks share. Each reader takes both systems' spellings
// where they cannot be confused, and asks `System` where they can.
//
// A definition becomes trees of PostgreSQL's statements, which run as a series with the client's
// rights. Errors are the parser's.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "dialect/common/parser/server_query.h"
#include "dialect/common/parser/statement_nodes.h"
#include "query/sql/ast/utility.h"

namespace helios::sql::dialect::warehouse {

using dialect::MakeOption;
using dialect::NamesOf;

struct ColumnType {
  ast::TypeName type;
  std::string declared = {};  // For catalog::Column::declared_type.
};

struct System {
  bool is_snowflake = false;  // Else it is Databricks.
  ColumnType (*read_type)(Parser& parser) = nullptr;
  std::string_view dialect;       // As CatalogMarks has it.
  std::string_view rules_schema;  // Likewise.
};

// The parts of a definition, in the order in which they run. It commits what is open, and itself.
//
// Thread safety: none.
class Series {
 public:
  Series() = default;
  explicit Series(const Parser& parser) { series_->location = parser.location(); }

  void Add(ast::StatementPtr part) { series_->parts.push_back(std::move(part)); }
  // The part that names the series, and gets its parameters.
  void AddMain(ast::StatementPtr part) {
    series_->main = series_->parts.size();
    Add(std::move(part));
  }
  // Fails when it runs unless the table can be read.
  void RequireTable(ast::RelationName table);
  // 0A000 when it runs, unless the name is empty or that of the session's database.
  void RequireDatabase(const std::string& database);
  // Parts behind the main one run only if that has changed the catalog: IF [NOT] EXISTS.
  void set_may_end_early(bool may) { series_->may_end_early = may; }
  // IF NOT EXISTS, for statements of PostgreSQL that lack it.
  void set_skips_duplicate(bool skips) { series_->skips_duplicate = skips; }
  // Without parts it does nothing.
  ast::StatementPtr Take(bool commits = true);

 private:
  // A query that only has to find what it names.
  void AddCheck(std::unique_ptr<ast::SelectStatement> query);

  std::unique_ptr<ast::SeriesStatement> series_ = Make<ast::SeriesStatement>(-1);
};

// --- words and names (statement_words.cc)

// Takes the first word if the second one follows, and then that too. Both in lower case.
bool TakeWords(Parser& parser, std::string_view first, std::string_view second);
bool AtStatementEnd(const Parser& parser);
// A text in quotes.
std::string ReadString(Parser& parser);
int64_t ReadSignedNumber(Parser& parser);
// The value of an option: a text, a number or a word.
std::string ReadValue(Parser& parser);
// TRUE or FALSE.
bool ReadFlag(Parser& parser);
// Passes over the parenthesis here, and all up to the one that closes it.
void SkipParentheses(Parser& parser);
// Refuses `what` together with the word that stands here. Gives a node that means nothing.
ast::StatementPtr RefuseWord(Parser& parser, std::string_view what);
// The same for a statement, by its first word.
ast::StatementPtr RefuseStatement(Parser& parser);

struct SchemaName {
  std::string database;  // Empty: not given.
  std::string name;
};
// These give names as the catalog has them.
ast::RelationName ReadObjectName(Parser& parser, const System& system);
SchemaName ReadSchemaName(Parser& parser, const System& system);
std::string ReadDatabaseName(Parser& parser, const System& system);
bool IsSameName(const System& system, std::string_view a, std::string_view b);

// --- statements. Each is called at its first word.

ast::StatementPtr ReadInsert(Parser& parser, const System& system);
ast::StatementPtr ReadUpdate(Parser& parser, const System& system);
ast::StatementPtr ReadDelete(Parser& parser, const System& system);
ast::StatementPtr ReadMerge(Parser& parser, const System& system);
ast::StatementPtr ReadTruncate(Parser& parser, const System& system);
// BEGIN, START, COMMIT and ROLLBACK.
ast::StatementPtr ReadTransaction(Parser& parser);
ast::StatementPtr ReadCreate(Parser& parser, const System& system);
ast::StatementPtr ReadAlter(Parser& parser, const System& system);
ast::StatementPtr ReadDrop(Parser& parser, const System& system);
ast::StatementPtr ReadCommentOn(Parser& parser, const System& system);
// GRANT and REVOKE.
ast::StatementPtr ReadGrant(Parser& parser, const System& system);
// EXECUTE IMMEDIATE of a text that holds one statement.
ast::StatementPtr ReadExecute(Parser& parser);
ast::StatementPtr ReadExplain(Parser& parser);
// USE SCHEMA, behind its words.
ast::StatementPtr ReadUseSchema(Parser& parser, const System& system);
ast::StatementPtr MakeUseSchema(const SchemaName& schema);
// USE DATABASE, behind its words. Only a door can give a session another database.
ast::StatementPtr ReadUseDatabase(Parser& parser, const System& system);

// A reader above as a StatementRule.
template <ast::StatementPtr (*kRead)(Parser&, const System&), const System& kSystem>
ast::StatementPtr ReadFor(Parser& parser) {
  return kRead(parser, kSystem);
}

}  // namespace helios::sql::dialect::warehouse
