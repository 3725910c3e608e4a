#include "storage/node/segments/segment_units.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <string>
#include <utility>

#include "storage/column/segment_writer.h"
#include "storage/node/internal/key_format.h"
#include "storage/node/internal/split.h"

namespace helios::storage {
namespace {

// Rows without a segment that would make fewer units are left in a gap.
constexpr uint64_t kRowUnitsMin = 16;
// Finding more cuts among them would take longer than reading the first units.
constexpr uint64_t kRowUnitsMax = 512;

void AddUnitsOf(const TableSegment& segment, std::vector<hidb::KeyRange>* units) {
  const size_t unit_rows =
      size_t{segment.columns.unit_rows()} * (segment.is_sorted ? column::kUnitCountMax : 1);
  const size_t step = unit_rows / kVectorRowsMax;
  const std::vector<std::string>& keys = segment.first_keys;
  for (size_t unit = 0; unit < segment.columns.row_count() / unit_rows; ++unit) {
    // Any number of rows may have come to an open end since.
    const bool is_first = unit == 0 && !segment.range.begin.empty();
    const size_t next = (unit + 1) * step;
    const std::string& end = next < keys.size() ? keys[next] : segment.range.end;
    if (!end.empty()) units->push_back({is_first ? segment.range.begin : keys[unit * step], end});
  }
}

// Of the ranges that no segment covers, the one with the most bytes.
std::optional<hidb::KeyRange> FindLargestGap(kv::KvStore& store, hidb::SpaceId space,
                                             const SegmentList& segments) {
  std::optional<hidb::KeyRange> largest;
  uint64_t largest_bytes = 0;
  const auto weigh = [&](hidb::KeyRange gap) {
    const std::string begin = SpacePrefix(space) + gap.begin;
    const std::string end = gap.end.empty() ? SpaceEnd(space) : SpacePrefix(space) + gap.end;
    const kv::KeyRangeView view{begin, end};
    const uint64_t bytes = store.ApproximateSizes(FamilyOf(space), {&view, 1})[0];
    if (bytes <= largest_bytes) return;
    largest_bytes = bytes;
    largest = std::move(gap);
  };
  std::string begin;
  for (const std::shared_ptr<TableSegment>& segment : segments) {
    if (begin < segment->range.begin) weigh({begin, segment->range.begin});
    begin = segment->range.end;
    if (begin.empty()) return largest;
  }
  weigh({begin, ""});
  return largest;
}

}  // namespace

std::vector<hidb::KeyRange> ListUnits(kv::KvStore& store, hidb::SpaceId space, uint64_t row_count,
                                      const SegmentList& segments, const hidb::KeyRange& range) {
  std::vector<hidb::KeyRange> units;
  for (const std::shared_ptr<TableSegment>& segment : segments) {
    AddUnitsOf(*segment, &units);
    row_count -= std::min<uint64_t>(row_count, segment->columns.row_count());
  }
  const uint64_t part_count = std::min(row_count / column::kUnitRowsDefault, kRowUnitsMax);
  const std::optional<hidb::KeyRange> gap =
      part_count >= kRowUnitsMin ? FindLargestGap(store, space, segments) : std::nullopt;
  if (gap.has_value()) {
    std::vector<hidb::KeyRange> parts = SplitBySize(store, space, *gap, part_count);
    parts.pop_back();  // It has what is left over.
    std::ranges::move(parts, std::back_inserter(units));
    std::ranges::sort(units, {}, &hidb::KeyRange::begin);
  }
  std::erase_if(units, [&range](const hidb::KeyRange& unit) {
    return unit.begin < range.begin || (!range.end.empty() && unit.end > range.end);
  });
  return units;
}

}  // namespace helios::storage
