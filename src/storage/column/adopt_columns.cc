#include "storage/column/adopt_columns.h"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "storage/column/internal/descriptor.h"

namespace helios::column {

Status AdoptColumns(const Segment& from, BlockSource& blocks,
                    std::span<const AdoptedColumn> columns, EncodedSegment* segment) {
  HELIOS_TRY(SegmentContents contents, DecodeDescriptor(segment->descriptor));
  if (contents.row_count != from.row_count() || contents.options.unit_rows != from.unit_rows()) {
    return Error(ErrorCode::kDataCorrupted).Message("a column segment differs from its rows");
  }
  std::map<ColumnId, std::pair<SegmentColumn, std::vector<SegmentPage>>> all;
  for (size_t index = 0; index < contents.columns.size(); ++index) {
    const ColumnId id = contents.columns[index].spec.id;
    all[id] = {std::move(contents.columns[index]), std::move(contents.pages[index])};
  }
  for (const AdoptedColumn& adopted : columns) {
    auto& [column, pages] = all[adopted.id];
    column = from.column(adopted.column);
    column.spec.id = adopted.id;
    // A block has neighbouring pages of one column.
    for (size_t unit = 0; unit < from.unit_count(); ++unit) {
      SegmentPage& page = pages.emplace_back(from.page(adopted.column, unit));
      if (unit == 0 || page.block != from.block_of(adopted.column, unit - 1)) {
        HELIOS_TRY(const BlockBytes block, blocks.Read(page.block));
        segment->blocks.emplace_back(block.bytes);
      }
      HELIOS_TRY(from.FindPage(adopted.column, unit, segment->blocks.back()).status());
      page.block = static_cast<uint32_t>(segment->blocks.size() - 1);
    }
  }
  contents.columns.clear();
  contents.pages.clear();
  for (auto& [id, column] : all) {
    contents.columns.push_back(std::move(column.first));
    contents.pages.push_back(std::move(column.second));
  }
  contents.block_count = static_cast<uint32_t>(segment->blocks.size());
  segment->descriptor = EncodeDescriptor(contents);
  return Status::Ok();
}

}  // namespace helios::column
