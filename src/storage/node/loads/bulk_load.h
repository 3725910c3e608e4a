#pragma once

#include <memory>

#include "storage/node/internal/staging.h"
#include "storage_api/bulk_load.h"

namespace helios::storage {

// Begins a load as BulkLoader::BeginBulkLoad says. Lifetime: shorter than that of `staging`.
// Requires: staging.loader() != nullptr, and no key of the space from the first one on.
Result<std::unique_ptr<hidb::BulkLoad>> BeginStoredLoad(Staging& staging,
                                                        const hidb::BulkLoadRequest& request);

}  // namespace helios::storage
