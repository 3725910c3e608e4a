#pragma once

#include <vector>

#include "storage/kv/kv_store.h"
#include "storage_api/storage_service.h"

namespace helios::storage {

// Cuts `range` of a space into about `part_count` ranges of similar size: adjacent, in order,
// together the whole range. Fewer when there is little data.
std::vector<hidb::KeyRange> SplitBySize(kv::KvStore& store, hidb::SpaceId space,
                                        const hidb::KeyRange& range, size_t part_count);

}  // namespace helios::storage
