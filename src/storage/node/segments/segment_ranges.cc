#include "storage/node/segments/segment_ranges.h"

#include <algorithm>
#include <utility>

namespace helios::storage {

bool SpanManyRows(const SegmentList& segments, const std::vector<hidb::KeyRange>& ranges) {
  // More ranges than this are look-ups of keys.
  constexpr size_t kRangesMax = 16;
  if (ranges.size() > kRangesMax) return false;
  return std::ranges::any_of(ranges, [&](const hidb::KeyRange& range) {
    const auto segment = std::ranges::partition_point(segments, [&](const auto& candidate) {
      return IsBefore(candidate->range.end, range.begin);
    });
    if (segment == segments.end()) return false;
    // It reaches from one vector of the segment into another, or beyond the segment.
    const std::vector<std::string>& keys = (*segment)->first_keys;
    const auto next = std::ranges::upper_bound(keys, range.begin);
    if (next != keys.end()) return range.end.empty() || range.end > *next;
    return range.end.empty() ||
           (!(*segment)->range.end.empty() && range.end > (*segment)->range.end);
  });
}

std::vector<hidb::KeyRange> SplitBySegments(const SegmentList& segments, hidb::KeyRange range) {
  std::vector<hidb::KeyRange> parts;
  const auto cut_at = [&](const std::string& key) {
    if (key <= range.begin || (!range.end.empty() && key >= range.end)) return;
    parts.push_back({std::exchange(range.begin, key), key});
  };
  for (const std::shared_ptr<TableSegment>& segment : segments) {
    cut_at(segment->range.begin);
    cut_at(segment->range.end);
  }
  parts.push_back(std::move(range));
  return parts;
}

}  // namespace helios::storage
