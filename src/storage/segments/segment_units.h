#pragma once

#include <cstdint>
#include <vector>

#include "hidb/layout.h"
#include "kv/kv_store.h"
#include "storage/segments/table_segment.h"

namespace helios::storage {

// The units (hidb/units.h) in a range of a table that has about `row_count` rows:
// - the full units of its segments;
// - full sorted segments as a whole, since a part of their keys has rows all over them;
// - where many rows have no segment, parts of these with about equally many bytes.
std::vector<hidb::KeyRange> ListUnits(kv::KvStore& store, hidb::SpaceId space, uint64_t row_count,
                                      const SegmentList& segments, const hidb::KeyRange& range);

}  // namespace helios::storage
