// The columns that a scan gives.
#pragma once

#include <vector>

#include "common/types/type.h"
#include "storage_api/scan.h"
#include "storage_api/scan_steps.h"

namespace helios::hidb {

// Those that its filter and its first step look at, in their order: the columns of the request,
// then the row key, the version and the order key if they are asked for. Requires: the request's
// positions are those of its table.
std::vector<TypeForm> ColumnsOf(const ScanRequest& request);
// Those behind a step, whose input has the columns `input`.
std::vector<TypeForm> ColumnsBehind(const ScanStep& step, std::vector<TypeForm> input);
// Those of the stream: behind all steps.
std::vector<TypeForm> OutputOf(const ScanRequest& request);

}  // namespace helios::hidb
