#include "storage/column/segment.h"

#include <iterator>

#include "common/base/check.h"
#include "storage/column/internal/descriptor.h"

namespace helios::column {

std::string EncodingNames(uint8_t encodings) {
  constexpr std::string_view kNames[] = {
      "nulls",           "integers", "integer dictionary", "decimals", "wide",
      "wide dictionary", "strings",  "string dictionary"};
  std::string names;
  for (size_t encoding = 0; encoding < std::size(kNames); ++encoding) {
    if ((encodings >> encoding & 1) == 0) continue;
    if (!names.empty()) names += ", ";
    names += kNames[encoding];
  }
  return names;
}

Segment::Segment(SegmentContents contents)
    : contents_(std::move(contents)),
      is_checked_(std::make_unique<std::atomic<bool>[]>(column_count() * unit_count())) {}

Result<Segment> Segment::Open(std::string_view descriptor) {
  HELIOS_TRY(SegmentContents contents, DecodeDescriptor(descriptor));
  return Segment(std::move(contents));
}

std::optional<size_t> Segment::FindColumn(ColumnId id) const {
  for (size_t index = 0; index < column_count(); ++index) {
    if (column(index).spec.id == id) return index;
  }
  return std::nullopt;
}

Result<std::string_view> Segment::FindPage(size_t column, size_t unit,
                                           std::string_view block) const {
  HELIOS_CHECK(column < column_count());
  HELIOS_CHECK(unit < unit_count());
  const SegmentPage& place = page(column, unit);
  if (place.offset > block.size() || place.byte_count > block.size() - place.offset) {
    return Error(ErrorCode::kDataCorrupted).Message("block {} is too short", place.block);
  }
  const std::string_view bytes = block.substr(place.offset, place.byte_count);
  // Readers that race compare the same bytes twice, which does no harm.
  std::atomic<bool>& is_checked = is_checked_[column * unit_count() + unit];
  if (is_checked.load(std::memory_order_relaxed)) return bytes;
  if (PageChecksum(bytes) != place.checksum) {
    return Error(ErrorCode::kDataCorrupted).Message("wrong checksum in block {}", place.block);
  }
  is_checked.store(true, std::memory_order_relaxed);
  return bytes;
}

}  // namespace helios::column
