// Functions about publications, and those that read the changes behind a slot.
#pragma once

#include "compute/system_library.h"
#include "dialect/pg/functions/session_call.h"

namespace helios::compute {

void AddPublishingFunctions(SessionFunctionTable* table);
// Null: the OID is that of another function.
SetFunction FindPublishingFunction(Oid oid);

}  // namespace helios::compute
