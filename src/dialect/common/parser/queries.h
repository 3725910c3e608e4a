// SELECT with all its clauses, set operations, and what FROM holds.
#pragma once

#include "dialect/common/parser/parser.h"

namespace helios::sql::dialect {

// Whether a query begins here that is no parenthesis.
bool BeginsQuery(Parser& parser);
// A whole query: WITH, set operations, ORDER BY, and the dialect's LIMIT. Never null.
std::unique_ptr<ast::SelectStatement> ReadQuery(Parser& parser);
// The same for a statement, whose query may begin with a parenthesis.
ast::StatementPtr ReadQueryStatement(Parser& parser);
// What follows a query in parentheses and makes a larger one of it.
ast::StatementPtr ReadQueryRest(Parser& parser, ast::StatementPtr first);
// WITH, if it is there; else null.
std::unique_ptr<ast::WithClause> ReadWith(Parser& parser);

// Tables with commas and joins between them.
std::vector<ast::FromPtr> ReadFromList(Parser& parser);
ast::FromPtr ReadJoinedTable(Parser& parser);
// One table, sub-select or function, or what parentheses hold.
ast::FromPtr ReadFromItem(Parser& parser);
// Reads ON or USING. False: neither is there.
bool ReadJoinCondition(Parser& parser, ast::FromJoin* join);
// With AS or without; null: there is none.
std::unique_ptr<ast::Alias> ReadOptionalAlias(Parser& parser);

// VALUES and its rows.
std::unique_ptr<ast::SelectStatement> ReadRows(Parser& parser);
// A query whose rows are those of another one.
std::unique_ptr<ast::SelectStatement> SelectFrom(std::unique_ptr<ast::SelectStatement> inner);

// WINDOW, if it is there.
void ReadWindowClause(Parser& parser, ast::SelectStatement* select);
// ORDER BY, if it is there.
std::vector<ast::SortItem> ReadOptionalOrderBy(Parser& parser);

}  // namespace helios::sql::dialect
