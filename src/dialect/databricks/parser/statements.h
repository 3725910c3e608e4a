// The statements of Databricks's dialect that are no queries, and what queries ask of them.
#pragma once

#include <span>
#include <string_view>

#include "dialect/common/parser/parser.h"
#include "dialect/common/parser/syntax.h"

namespace helios::sql::dialect::databricks {

// By their first words. A text that begins with none of them is a query. Lives for ever.
std::span<const StatementRule> Statements();

// The query that stands for a table of information_schema, without an alias. Null: it is none.
ast::FromPtr ReadSchemaView(Parser& parser, const ast::RelationName& relation);

// The call of a function that asks the session, behind its parenthesis. `name` is in lower case.
// Null: it is none of them, and nothing has been read.
ast::ExprPtr ReadSessionCall(Parser& parser, std::string_view name, int location);

}  // namespace helios::sql::dialect::databricks
