// Searches of an index on disk. Damaged files give XX002.
#pragma once

#include <memory>

#include "storage/node/internal/scan_stream.h"
#include "storage/node/search/disk_indexes.h"
#include "storage/node/vectors/candidates.h"

namespace helios::storage::search {

std::unique_ptr<Candidates> MakeDiskCandidates(const ScanEnvironment& environment,
                                               DiskIndexes& indexes,
                                               const hidb::ScanRequest& request);

// The answer to hidb::Nearest::wants_counts.
Result<std::unique_ptr<hidb::ScanStream>> ScanCorpusCounts(const ScanEnvironment& environment,
                                                           DiskIndexes& indexes,
                                                           const hidb::ScanRequest& request);

}  // namespace helios::storage::search
