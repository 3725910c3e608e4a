// Oracle's dialect of SQL, and what a layer above the session needs to know of its statements.
//
// Thread safety: any thread. All that is returned by reference lives for ever.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "dialect/common/parser/syntax.h"
#include "query/sql/dialect.h"

namespace helios::sql {

// Has no modes. `:name` and `:1` are parameters, numbered by the first appearance of their name.
const Dialect& Oracle();

namespace dialect::oracle {

// ORDERS is stored as orders.
inline constexpr Lexis kLexis = {
    .name_case = NameCase::kSwapped, .has_number_suffixes = true, .has_oracle_tokens = true};

inline constexpr char kFormulaSchema[] = "pg_oracle";
// Of a view: its query as it was written. It says whose rules the view has.
inline constexpr char kViewOption[] = "oracle_query";
// The declared type of a column ends so if NULL stands for its default: DEFAULT ON NULL.
inline constexpr std::string_view kOnNullMark = "on null";
// That of a TIMESTAMP(0) begins so. Its values are stored as those of a DATE are.
inline constexpr std::string_view kWholeSeconds = "timestamp";

const Syntax& SyntaxOf();
const binder::Rules& RulesOf();

// The seconds of FOR UPDATE WAIT. Whoever runs the query sets lock_timeout meanwhile.
std::optional<int64_t> LockWaitSecondsOf(const ast::Statement& statement);
// Whether the tree is a query that stands for a write: INSERT ALL. Its one value counts the rows.
bool CountsWrittenRows(const ast::Statement& statement);

}  // namespace dialect::oracle
}  // namespace helios::sql
