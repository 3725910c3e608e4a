#pragma once

#include "dialect/pg/functions/session_call.h"

// What administrators do with a server. EXECUTE on these functions is not for everybody
// (catalog::IsClosedFunction).
namespace helios::compute {

// pg_read_file, pg_ls_dir and their kind.
void AddServerFileFunctions(SessionFunctionTable* table);
// pg_stat_reset and its kind.
void AddCounterFunctions(SessionFunctionTable* table);
void AddForeignFunctions(SessionFunctionTable* table);
void AddTypeFunctions(SessionFunctionTable* table);
void AddCatalogWriters(SessionFunctionTable* table);

}  // namespace helios::compute
