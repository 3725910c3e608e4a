#pragma once

#include "common/base/ids.h"

namespace helios::expr {

// Whether the function tells nothing of its arguments but by its result: neither errors nor notices
// depend on them. As PostgreSQL 15 says it (pg_proc.proleakproof) of the built-in function with
// this OID; false for all others.
bool IsLeakproof(Oid function);

}  // namespace helios::expr
