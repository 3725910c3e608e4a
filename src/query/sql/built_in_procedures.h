#pragma once

#include "common/base/ids.h"

namespace helios::sql {

// Whether a function of the registry is one for CALL alone: it commits on its way. Such a call has
// no ProcedureCall::procedure.
inline bool IsBuiltInProcedure(Oid function) { return function >= 8950 && function <= 8953; }

}  // namespace helios::sql
