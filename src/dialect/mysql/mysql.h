#pragma once

#include "query/sql/dialect.h"

namespace helios::sql {

// MySQL 8's dialect. Its modes are those of sql_mode (mysql/modes.h). Statements of a text are read
// one after the other, so that those before an error run.
const Dialect& MySql();

namespace mysql {
// Among the options of a view: its query as it was written.
inline constexpr char kMySqlQueryOption[] = "mysql_query";
// The unique key that stands beside a primary key over prefixes. No key of MySQL ends in a blank.
inline constexpr char kPrimaryPrefixKey[] = "PRIMARY ";
// Begins the name of the domain that a SET column has.
inline constexpr char kSetPrefix[] = "set(";

// What clients are told, and the number by which texts ask for it: /*!80036 … */.
inline constexpr std::string_view kServerVersion = "8.0.36-HeliosDB";
inline constexpr int kServerVersionNumber = 80036;
}  // namespace mysql

}  // namespace helios::sql
