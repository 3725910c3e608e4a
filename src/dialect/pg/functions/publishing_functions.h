// Functions about publications, and those that read the changes behind a slot.
#pragma once

#include "dialect/pg/functions/session_call.h"
#include "query/engine/system_library.h"

namespace helios::compute {

void AddPublishingFunctions(SessionFunctionTable* table);
// Null: the OID is that of another function.
SetFunction FindPublishingFunction(Oid oid);

}  // namespace helios::compute
