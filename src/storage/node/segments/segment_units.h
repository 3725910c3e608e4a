#pragma once

#include <cstdint>
#include <vector>

#include "storage/kv/kv_store.h"
#include "storage/node/segments/table_segment.h"
#include "storage_api/layout.h"

namespace helios::storage {

// The units (storage_api/units.h) in a range of a table that has about `row_count` rows:
// - the full units of its segments;
// - full sorted segments as a whole, since a part of their keys has rows all over them;
// - where many rows have no segment, parts of these with about equally many bytes.
std::vector<hidb::KeyRange> ListUnits(kv::KvStore& store, hidb::SpaceId space, uint64_t row_count,
                                      const SegmentList& segments, const hidb::KeyRange& range);

}  // namespace helios::storage
