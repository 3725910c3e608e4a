#pragma once

#include <map>
#include <string>
#include <string_view>

namespace helios::sql::mysql {

// What stands for the names in braces, as text of SQL.
using ShowValues = std::map<std::string, std::string, std::less<>>;

// The query of a SHOW: "full tables", "create table". It is text of PostgreSQL's dialect, for
// ast::FromSubquery::of_server. Requires: there is such a query, and values for all its names that
// are no tables of schema_queries.h.
std::string ShowQuery(std::string_view name, const ShowValues& values);

}  // namespace helios::sql::mysql
