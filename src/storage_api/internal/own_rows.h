#pragma once

#include <optional>
#include <string>
#include <vector>

#include "storage_api/storage_service.h"

namespace helios::hidb {

// The keys of all rows that a scan by index can meet, ascending. Only the own writes to those have
// to travel with the scan. None: they are many, or the writes are too few to be worth another call.
Result<std::optional<std::vector<std::string>>> FindReachedRows(StorageService& storage,
                                                                const ScanRequest& request);

}  // namespace helios::hidb
