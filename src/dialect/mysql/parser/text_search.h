// FULLTEXT keys and MATCH … AGAINST, by PostgreSQL's text search with the configuration `simple`.
#pragma once

#include <string>
#include <string_view>

#include "common/expr/expr.h"
#include "query/sql/ast/expr.h"

namespace helios::sql::mysql {

// The words of the columns as a tsvector: what a FULLTEXT key indexes, and what MATCH asks.
ast::ExprPtr MakeSearchedWords(ast::ExprList columns, int location);

// The text behind AGAINST as to_tsquery reads it. Short and common words are left out, as InnoDB
// does.
std::string SearchQueryOf(std::string_view text, bool is_boolean);

// Whether the expression is a MATCH. Its first child is then the condition that an index can serve.
bool IsMatch(const expr::Expr& expr);

}  // namespace helios::sql::mysql
