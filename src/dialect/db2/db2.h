// DB2's dialect of SQL, and what a protocol needs to look into its texts.
//
// Thread safety: any thread. All that is returned by reference lives for ever.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "dialect/common/parser/syntax.h"
#include "query/sql/dialect.h"

namespace helios::sql {

// Has no modes. `?` are the parameters $1 and so on.
const Dialect& Db2();

namespace dialect::db2 {

// ORDERS is stored as orders.
inline constexpr Lexis kLexis = {.name_case = NameCase::kSwapped, .has_nested_comments = true};
// A varchar that may be longer is a CLOB.
inline constexpr int32_t kVarcharLengthMax = 32'767;
inline constexpr int32_t kDecimalDigitsMax = 31;

const Syntax& SyntaxOf();
const binder::Rules& RulesOf();

// DB2's 2024-02-29-13.14.15.5, 13.14.15 and 29.02.2024 as PostgreSQL reads them. Other texts stay.
std::string WithIsoTime(std::string_view text);

}  // namespace dialect::db2
}  // namespace helios::sql
