#include "storage/node/loads/staged_row_encoder.h"

#include <utility>

#include "common/types/numeric/scaled.h"
#include "storage/node/internal/key_format.h"

namespace helios::storage {

StagedRowEncoder::StagedRowEncoder(std::vector<ColumnId> columns, uint32_t writer)
    : is_dense_(!columns.empty() && columns.back() == columns.size()),
      writer_(writer),
      encoder_(std::move(columns)) {
  encoder_.set_writer(writer);
}

void StagedRowEncoder::Take(Chunk rows) {
  for (Vector& column : rows.columns()) EncodeNumbers(rows.row_count(), &column);
  is_encoded_ =
      is_dense_ && rows.row_count() > 1 &&
      EncodeRowsByColumn(rows, VersionMark(/*present=*/true, Origin::kStage), writer_, &encoded_);
  rows_ = is_encoded_ ? Chunk() : std::move(rows);
}

std::string_view StagedRowEncoder::At(size_t row) {
  if (is_encoded_) return encoded_.At(row);
  value_.assign(1, VersionMark(/*present=*/true, Origin::kStage));
  encoder_.Encode(rows_, row, &value_);
  return value_;
}

}  // namespace helios::storage
