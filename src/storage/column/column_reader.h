#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>

#include "common/base/status.h"
#include "common/types/vector.h"
#include "storage/column/segment.h"

namespace helios::column {

// Bytes that stay where they are as long as somebody holds `owner`. Vectors hold it when they show
// strings of the block.
struct BlockBytes {
  std::string_view bytes;
  std::shared_ptr<const void> owner;
};

// Where the blocks of one segment come from: a store, or memory.
class BlockSource {
 public:
  virtual ~BlockSource() = default;
  // Requires: block < Segment::block_count().
  virtual Result<BlockBytes> Read(uint32_t block) = 0;
};

// Decodes one column of a segment. It keeps the page that it read last, so rows are best read in
// ascending order.
//
// Damaged bytes are XX001 with the column's id and the unit. They never lead outside of a buffer.
//
// Thread safety: none; readers of one segment may run side by side. Lifetime: the segment and the
// source must outlive the reader. The vectors that it gives need neither.
class ColumnReader {
 public:
  ColumnReader(const Segment& segment, size_t column, BlockSource& blocks);
  ~ColumnReader();
  ColumnReader(ColumnReader&&) noexcept;

  // Replaces `*out` by the rows from `first_row` on. Its form follows from the encoding:
  // - numerics of one scale are scaled (common/types/numeric/scaled.h);
  // - a column with few distinct strings shows entries (Vector::OfEntries), and all vectors of a
  //   unit that one reader gives show the same ones;
  // - equal values are a constant.
  // Requires: row_count > 0, and rows of the segment between two neighbouring multiples of
  // kVectorRowsMax.
  Status Read(uint32_t first_row, size_t row_count, Vector* out);

  // The same for chosen rows alone: row i of `*out` is row first_row + selection[i].
  // Requires: an ascending selection that is not empty, in the bounds above.
  Status Read(uint32_t first_row, const Selection& selection, Vector* out);

  // Writes the value of one row to `out_row` of a flat vector, which gets copies of strings.
  // Numerics come encoded, not scaled. Decodes no more than the encoding forces it to. To search
  // sorted rows, compare those at multiples of kVectorRowsMax, the cheapest ones, and then read the
  // vector that remains.
  // Requires: `*out` has the column's type and physical type.
  Status ReadRow(uint32_t row, size_t out_row, Vector* out);

 private:
  struct State;

  Status OpenPage(uint32_t unit);
  // Calls `use` with the page that holds `row`, and the row's place in it.
  template <typename Use>
  Status UsePage(uint32_t row, Use use);
  Status Explain(uint32_t unit, Status status) const;

  const Segment& segment_;
  const size_t column_;
  BlockSource& blocks_;
  std::unique_ptr<State> state_;
};

}  // namespace helios::column
