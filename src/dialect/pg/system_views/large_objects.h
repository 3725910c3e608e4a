#pragma once

#include <memory>

#include "dialect/pg/system_views/row_builder.h"
#include "query/exec/executor.h"
#include "query/session/session_catalog.h"

namespace helios::compute {

// pg_largeobject, page by page as it is read: it may be larger than memory. `columns` are positions
// in the table.
Result<std::unique_ptr<exec::SystemTableStream>> OpenPgLargeobject(
    SessionCatalog& catalog, std::span<const uint32_t> columns, const SystemRowBuilder& wanted);

Status FillPgLargeobjectMetadata(SessionCatalog& catalog, SystemRowBuilder& rows);
// The rows of pg_description that are about large objects.
Status AddLargeObjectComments(SessionCatalog& catalog, SystemRowBuilder& rows);

}  // namespace helios::compute
