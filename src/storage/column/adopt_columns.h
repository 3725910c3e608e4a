#pragma once

#include <cstddef>
#include <span>

#include "common/base/status.h"
#include "storage/column/column_reader.h"
#include "storage/column/segment.h"
#include "storage/column/segment_writer.h"

namespace helios::column {

struct AdoptedColumn {
  size_t column = 0;  // Its position in the other segment.
  ColumnId id = 0;    // That it gets.
};

// Adds columns of another segment with the same rows, without decoding them. Afterwards the columns
// are in the order of their ids. XX001: they are damaged, or their rows are not as many; then the
// segment is of no use.
Status AdoptColumns(const Segment& from, BlockSource& blocks,
                    std::span<const AdoptedColumn> columns, EncodedSegment* segment);

}  // namespace helios::column
