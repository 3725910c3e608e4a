#pragma once

#include <string_view>
#include <vector>

#include "storage/node/segments/table_segment.h"

namespace helios::storage {

// Whether a range with this end lies below the key.
inline bool IsBefore(std::string_view end, std::string_view key) {
  return !end.empty() && end <= key;
}

// Whether the ranges have so many rows that reading them by column takes less time.
bool SpanManyRows(const SegmentList& segments, const std::vector<hidb::KeyRange>& ranges);

// Cuts a range where segments begin.
std::vector<hidb::KeyRange> SplitBySegments(const SegmentList& segments, hidb::KeyRange range);

}  // namespace helios::storage
