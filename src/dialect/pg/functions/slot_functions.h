#pragma once

#include "dialect/pg/functions/session_call.h"

namespace helios::compute {

void AddSlotFunctions(SessionFunctionTable* table);

}  // namespace helios::compute
