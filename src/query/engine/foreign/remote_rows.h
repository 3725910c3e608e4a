// Values on their way to a foreign server and back. They travel as text.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <vector>

#include "query/engine/foreign/link.h"
#include "query/exec/executor.h"
#include "query/session/session_catalog.h"
#include "query/sql/plan/foreign_nodes.h"

namespace helios::compute {

Result<std::vector<pgclient::Parameter>> RemoteParameters(SessionCatalog& catalog,
                                                          std::span<const Value> values);

// Appends rows from `*next` on to the flat vectors of `out`, until it is full or they have some
// megabytes, and advances `*next`. `table` and `names` are for errors. Requires: `out` has room.
Status AppendRemoteRows(SessionCatalog& catalog, const pgclient::Rows& rows,
                        const std::string& table, std::span<const std::string> names, size_t* next,
                        Chunk* out);

// Runs the node's statement. `catalog` and `node` outlive the stream.
Result<std::unique_ptr<exec::SystemTableStream>> OpenRemoteRows(
    SessionCatalog& catalog, std::shared_ptr<Link> link, const sql::plan::ForeignScanNode& node,
    std::span<const Value> parameters);

}  // namespace helios::compute
