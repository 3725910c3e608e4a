// SQLSTATEs that error_codes.def does not list: those that no code of ours acts on, and those that
// users invent (RAISE ... USING ERRCODE).
#pragma once

#include <string_view>

#include "common/base/error_codes.h"
#include "common/base/status.h"

namespace helios {

// Whether the text has the form of a SQLSTATE: five digits or upper-case letters.
bool IsSqlState(std::string_view text);

// The code with this SQLSTATE: the first of error_codes.def, or else one that this process gives
// the state when it first comes up. Such codes work wherever codes do; they never leave the
// process, because another may number them otherwise. 54000 when the process has seen too many
// states. Requires: IsSqlState(sqlstate). Thread safety: any thread.
Result<ErrorCode> ErrorCodeOf(std::string_view sqlstate);

namespace internal {
// The SQLSTATE of a code that ErrorCodeOf made up; empty for any other.
std::string_view MadeUpSqlState(ErrorCode code);
}  // namespace internal

}  // namespace helios
