#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/types/vector.h"

namespace helios {

struct EncodedRows {
  std::string bytes;
  std::vector<uint32_t> begins;  // Of each row, and behind the last one.

  std::string_view At(size_t row) const {
    return {bytes.data() + begins[row], begins[row + 1] - begins[row]};
  }
};

// Encodes rows with the column ids 1 … n as RowEncoder does, each behind the byte `mark`. False: a
// row is too large for this way.
bool EncodeRowsByColumn(const Chunk& rows, char mark, uint32_t writer, EncodedRows* out);

}  // namespace helios
