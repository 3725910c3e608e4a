#pragma once

#include <memory>

#include "storage/node/internal/scan_stream.h"
#include "storage/node/vectors/candidates.h"
#include "storage/node/vectors/vector_index.h"

namespace helios::storage {

// Of an index in memory.
std::unique_ptr<Candidates> MakeMemoryCandidates(const ScanEnvironment& environment,
                                                 std::shared_ptr<VectorIndex> index,
                                                 const hidb::ScanRequest& request);

}  // namespace helios::storage
