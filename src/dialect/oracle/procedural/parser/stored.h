// What runs stored routines and triggers of PL/SQL inside of statements. They are written out as
// PL/pgSQL there.
#pragma once

#include <cstdint>
#include <string_view>

#include "query/sql/dialect.h"

namespace helios::sql::dialect::plsql {

// The body of such a routine begins so, and goes on with its definition as comments.
inline constexpr std::string_view kRoutineMark = "--PL/SQL\n";

// What release 0.2.0 and its dumps have in place of catalog::Routine::declared_result: a function
// that returns a DATE has this name for its result.
inline constexpr std::string_view kDateResult = "(date result)";

// Reads PostgreSQL's text, and has Oracle's rules. Lifetime: for ever.
const Dialect& StoredDialect();

// DBMS_OUTPUT sends notices with these states: a part of a line, and the end of one.
inline constexpr std::string_view kOutputPartState = "00OP0", kOutputLineState = "00OP1";

// An exception that a program has declared is an error with this number. Its detail tells it from
// other such exceptions.
inline constexpr int32_t kUserException = 6510;
inline constexpr std::string_view kUserExceptionText = "PL/SQL: unhandled user-defined exception";

}  // namespace helios::sql::dialect::plsql
