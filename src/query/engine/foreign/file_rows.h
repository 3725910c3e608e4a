// The rows of a table of file_fdw, by COPY's reader.
#pragma once

#include <memory>

#include "query/exec/executor.h"
#include "query/session/session_catalog.h"
#include "query/sql/plan/foreign_nodes.h"

namespace helios::compute {

// Who has named the file had the right to read it; nobody is asked again. `catalog` and `node`
// outlive the stream.
Result<std::unique_ptr<exec::SystemTableStream>> OpenFileRows(
    SessionCatalog& catalog, const sql::plan::ForeignScanNode& node);

}  // namespace helios::compute
