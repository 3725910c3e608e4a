#pragma once

#include <functional>
#include <memory>

#include "storage_api/scan.h"

namespace helios::router {

// Whether followers have all that the scan needs.
bool MayReadFollowers(const hidb::ScanRequest& request);

using StartScan = std::function<Result<std::unique_ptr<hidb::ScanStream>>(hidb::ScanRequest request,
                                                                          bool at_followers)>;

// Scans at followers. If one of them fails before the first row, the leaders are asked instead.
// Null: as of StorageService::Scan.
Result<std::unique_ptr<hidb::ScanStream>> ScanFollowers(hidb::ScanRequest request, StartScan start);

}  // namespace helios::router
