// The dialects of this build. With HELIOS_DIALECTS=OFF, no_dialects.cc takes the place of
// dialects.cc.
#pragma once

#include "query/engine/system_library.h"

namespace helios::sql {

// Once, at the start of the process.
void RegisterDialects();
// The system views and session functions of all dialects. Lifetime: for ever.
const compute::SystemLibrary& SystemLibraryOfDialects();

}  // namespace helios::sql
