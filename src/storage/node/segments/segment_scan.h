#pragma once

#include <memory>
#include <vector>

#include "storage/node/internal/scan_stream.h"
#include "storage/node/segments/table_segment.h"

namespace helios::storage {

// Whether segments can answer the request at all: its rows, in the order of their keys, and
// nothing of how they are stored. Of rows with their keys they tell which ones match the filter.
bool CanReadSegments(const hidb::ScanRequest& request);
// Reads ranges for which there are segments from these, and the others from the rows. Both show the
// same snapshot: keys that changed since a segment was made are looked up among the rows.
// Requires: CanReadSegments(request).
std::unique_ptr<hidb::ScanStream> MakeSegmentScan(const ScanEnvironment& environment,
                                                  hidb::ScanRequest request,
                                                  std::shared_ptr<const SegmentList> segments);

}  // namespace helios::storage
