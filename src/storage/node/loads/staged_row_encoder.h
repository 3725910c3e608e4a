#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/types/codec/encoded_rows.h"
#include "common/types/codec/row_codec.h"
#include "common/types/vector.h"

namespace helios::storage {

// Turns rows into the stored values of staged versions.
//
// Thread safety: none.
class StagedRowEncoder {
 public:
  // `writer`: the transaction as rows name it.
  StagedRowEncoder(std::vector<ColumnId> columns, uint32_t writer);

  // Numerics may have any form.
  void Take(Chunk rows);
  // One of the rows that were taken last. Valid until the next call.
  std::string_view At(size_t row);

 private:
  const bool is_dense_;  // The ids of the columns are 1 … n.
  const uint32_t writer_;
  RowEncoder encoder_;
  bool is_encoded_ = false;  // Whether encoded_ has the rows. Else rows_ has.
  EncodedRows encoded_;
  Chunk rows_;
  std::string value_;
};

}  // namespace helios::storage
