#pragma once

#include <memory>

#include "storage/node/vectors/candidates.h"
#include "storage/node/vectors/fetch_rows.h"
#include "storage_api/storage_service.h"

namespace helios::storage {

using MakeCandidates = std::function<std::unique_ptr<Candidates>(const hidb::ScanRequest&)>;

// The rows of a table from near to far, as the request's view shows them: those that are stored and
// the transaction's own. Rows that the filter refuses are passed over, and the search goes on.
// If it refuses many, and no kept columns help, one scan of the table finds those that pass.
Result<std::unique_ptr<hidb::ScanStream>> MakeNearestScan(hidb::ScanRequest request,
                                                          const MakeCandidates& make_candidates,
                                                          FetchRows fetch_rows, ScanRows scan_rows);

}  // namespace helios::storage
