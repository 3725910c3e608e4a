#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "storage_api/storage_service.h"

namespace helios::storage {

// Reads rows by their keys, as Node::Get does.
using FetchRows = std::function<Status(const hidb::GetRequest&, Chunk*, std::vector<bool>*)>;
// Scans a table, as Node::Scan does.
using ScanRows = std::function<Result<std::unique_ptr<hidb::ScanStream>>(hidb::ScanRequest)>;

}  // namespace helios::storage
