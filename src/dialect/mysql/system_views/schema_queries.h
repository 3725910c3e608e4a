#pragma once

#include <string_view>

namespace helios::sql::mysql {

// The query that stands for a table of MySQL's information_schema, whatever the case of its name;
// empty: there is none. It is text of PostgreSQL's dialect, for ast::FromSubquery::of_server.
std::string_view FindSchemaTable(std::string_view name);

}  // namespace helios::sql::mysql
