#pragma once

#include <map>
#include <string>
#include <string_view>

#include "common/catalog/type_lookup.h"
#include "dialect/common/parser/server_query.h"
#include "query/sql/ast/ast.h"

namespace helios::sql::mysql {

// What stands for the names in braces.
struct ShowValues {
  std::map<std::string, std::string, std::less<>> pieces;  // SQL of the server, with parameters
  dialect::QueryValues given;                              // for what the client has written.
};

// The query of a SHOW: "full tables", "create table". It is text of PostgreSQL's dialect, for
// ast::FromSubquery::of_server. Requires: there is such a query, and values for all its names that
// are no tables of schema_queries.h.
std::string ShowQuery(std::string_view name, const ShowValues& values);

// SHOW CREATE TABLE of a view has the columns of SHOW CREATE VIEW. Null: it is another query.
Result<ast::StatementPtr> ShowViewInstead(const ast::SelectStatement& select,
                                          const catalog::CatalogTypeLookup& lookup);

}  // namespace helios::sql::mysql
