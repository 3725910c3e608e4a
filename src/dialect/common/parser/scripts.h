// A dialect says much of what it means in PostgreSQL's words. These functions turn such text into
// trees. Whoever writes the text quotes all that a client has written.
//
// Errors are the parser's: names may hold what PostgreSQL's do not.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "dialect/common/parser/parser.h"
#include "query/sql/ast/alter.h"

namespace helios::sql::dialect {

// Appends the statements of the script.
void AppendScript(Parser& parser, const std::string& script,
                  std::vector<ast::StatementPtr>* statements);
// DO with these declarations and statements.
std::string Block(std::string_view variables, std::string_view body);
// A query over the catalog as a table: see FromSubquery::of_server.
std::unique_ptr<ast::FromSubquery> MakeServerTable(Parser& parser, const std::string& sql,
                                                   std::string alias, int location);

// "a, b", each written by `quote`.
std::string ListOf(const ast::NameList& names, std::string (*quote)(std::string_view));
// With its schema if it has one, and without its database.
std::string QuoteRelation(const ast::RelationName& relation);

// An empty text takes the comment away.
ast::StatementPtr MakeComment(ast::ObjectType type, ast::NameList names, std::string text,
                              int location);

bool TakeIfExists(Parser& parser);
bool TakeIfNotExists(Parser& parser);

}  // namespace helios::sql::dialect
