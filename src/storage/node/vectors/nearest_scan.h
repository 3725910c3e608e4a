#pragma once

#include <memory>

#include "storage/node/internal/scan_stream.h"
#include "storage/node/vectors/fetch_rows.h"
#include "storage/node/vectors/vector_index.h"
#include "storage_api/storage_service.h"

namespace helios::storage {

// The rows of a table from near to far, as the request's view shows them: those that are stored and
// the transaction's own. Rows that the filter refuses are passed over, and the search goes on.
// If it refuses many, and no kept columns help, one scan of the table finds those that pass.
Result<std::unique_ptr<hidb::ScanStream>> MakeNearestScan(const ScanEnvironment& environment,
                                                          std::shared_ptr<VectorIndex> index,
                                                          hidb::ScanRequest request,
                                                          FetchRows fetch_rows, ScanRows scan_rows);

}  // namespace helios::storage
