#pragma once

#include <functional>
#include <memory>

#include "storage/node/internal/staging.h"
#include "storage_api/bulk_load.h"
#include "storage_api/scan.h"

namespace helios::storage {

// Reads the newest committed rows of the load's table: these columns, then the row key.
using ScanCommitted = std::function<Result<std::unique_ptr<hidb::ScanStream>>(
    const hidb::KeyRange&, std::vector<uint32_t> columns)>;

// Begins a load as BulkLoader::BeginBulkLoad says. Lifetime: shorter than that of `staging`.
// Requires, of an insert: no key of the space from the first one on. The others need `scan`.
Result<std::unique_ptr<hidb::BulkLoad>> BeginStoredLoad(Staging& staging,
                                                        const hidb::BulkLoadRequest& request,
                                                        ScanCommitted scan);

}  // namespace helios::storage
