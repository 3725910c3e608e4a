// T-SQL, the dialect of SQL Server. Clients' texts are batches (batch.h), which dialect/tsql runs.
#pragma once

#include <string_view>

#include "query/sql/dialect.h"

namespace helios::sql {

// A session of this dialect gets the statements of a batch as trees. Texts that it reads itself are
// those that the dialect has written out: PostgreSQL's grammar, under T-SQL's rules.
const Dialect& TSql();

namespace dialect::tsql {

inline constexpr char kFormulaSchema[] = "pg_tsql";
// The schema that T-SQL calls dbo.
inline constexpr char kDboSchema[] = "public";
// Of texts, unless a column has another one. It ignores case and blanks at the end.
inline constexpr char kCollation[] = "sql_latin1_general_cp1_ci_as";

// In front of the options in which tables and views keep what only T-SQL knows.
inline constexpr std::string_view kOptionPrefix = "tsql_";
// Of a view: its definition as it was written. The view has T-SQL's rules.
inline constexpr char kViewOption[] = "tsql_view";
// Of a table: the unique constraint that is its primary key. Storage orders no rows by a collation.
inline constexpr char kPrimaryKeyOption[] = "tsql_primary_key";
// Begins the name of the check that keeps a tinyint within 0 and 255.
inline constexpr char kRangeCheckPrefix[] = "tinyint$";
// Begins the body of a routine. Comments with its definition follow, and it has T-SQL's rules.
inline constexpr std::string_view kRoutineMark = "--T-SQL\n";

// Of the table in an UPDATE or DELETE that is joined by ctid with the query that chooses its rows.
inline constexpr char kTargetAlias[] = "(target)";

// They live for ever.
const binder::Rules& RulesOf();

}  // namespace dialect::tsql
}  // namespace helios::sql
